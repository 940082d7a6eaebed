# Receives webhooks of forges at port 8081, which has a Service of its own: an Ingress or a load balancer in front of it
# reaches neither the page nor health. The secret of the webhooks is the key webhook-secret of the Secret ensembled-git; see
# docs/webhooks.md. Label the namespaces whose pods may connect, such as that of your ingress controller:
#
#   kubectl label namespace ingress-nginx ensembled.dev/webhooks=allowed --field-manager=ensembled-cli
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
configMapGenerator:
  - name: ensembled
    behavior: merge
    literals: [ENSEMBLED_WEBHOOK_PORT=8081]
patches:
  - target: {kind: NetworkPolicy, name: ensembled}
    patch: |-
      - op: add
        path: /spec/ingress/-
        value:
          from:
            - namespaceSelector: {matchLabels: {ensembled.dev/webhooks: allowed}}
          ports:
            - {port: 8081, protocol: TCP}
  - target: {kind: Deployment, name: ensembled}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: webhooks, containerPort: 8081}
