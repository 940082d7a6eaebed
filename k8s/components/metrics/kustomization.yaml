# Metrics for Prometheus (docs/monitoring.md), alerts (docs/runbooks) and a dashboard for Grafana. Needs the definitions of the
# Prometheus Operator (ServiceMonitor, PodMonitor and PrometheusRule). Label the namespace of Prometheus, whose pods may then
# connect to the daemon:
#
#   kubectl label namespace monitoring ensembled.dev/metrics=allowed --field-manager=ensembled-cli
#
# Prometheus reads only what its serviceMonitorSelector, podMonitorSelector and ruleSelector select, and the sidecar of Grafana
# only the namespaces that it watches: if they want a label such as release, add it to these resources with a patch in your
# overlay.
#
# Port 8080 also serves the page and the API. The daemon answers other machines there with nothing but the metrics and the
# outcome of its probes, unless ENSEMBLED_WEB_NETWORK is true (docs/security.md, "Expose the web UI and API").
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service-monitor.yaml
  - pod-monitor.yaml
  - prometheus-rule.yaml
configMapGenerator:
  - name: ensembled
    behavior: merge
    literals: [ENSEMBLED_METRICS_NETWORK=true]
  - name: ensembled-dashboard
    namespace: ensembled-system
    files: [dashboard.json]
    options:
      disableNameSuffixHash: true
      labels: {app.kubernetes.io/name: ensembled, grafana_dashboard: "1"}
patches:
  - target: {kind: NetworkPolicy, name: ensembled}
    patch: |-
      - op: add
        path: /spec/ingress/-
        value:
          from:
            - namespaceSelector: {matchLabels: {ensembled.dev/metrics: allowed}}
          ports:
            - {port: 8080, protocol: TCP}
