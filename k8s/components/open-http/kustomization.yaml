# Opens the daemon's web UI, health and fetch hint at port 8080 to all pods of the namespaces that you label, such
# as the namespace of your monitoring or ingress controller:
#
#   kubectl label namespace monitoring ensembled.dev/http=allowed --field-manager=ensembled-cli
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: NetworkPolicy, name: ensembled}
    patch: |-
      - op: add
        path: /spec/ingress/-
        value:
          from:
            - namespaceSelector: {matchLabels: {ensembled.dev/http: allowed}}
          ports:
            - {port: 8080, protocol: TCP}
  # Without it the daemon answers them only with the outcome of its probes.
  - target: {kind: Deployment, name: ensembled}
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: ensembled
      spec:
        template:
          spec:
            containers:
              - name: ensembled
                env: [{name: ENSEMBLED_WEB_NETWORK, value: "true"}]
