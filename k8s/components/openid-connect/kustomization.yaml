# The login at the page with the OpenID provider that the API server trusts; see docs/web-ui.md. Your overlay sets its address, the
# client, and what the API server reads besides openid: give it a configMapGenerator named ensembled with `behavior: merge` and
#
#   ENSEMBLED_OIDC_ISSUER=https://login.example.com
#   ENSEMBLED_OIDC_CLIENT_ID=kubernetes
#   ENSEMBLED_OIDC_SCOPES=email,groups
#
# A client that has a secret also needs the Secret:
#
#   kubectl create secret generic ensembled-openid-connect --namespace ensembled-system --from-literal client-secret=...
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: ensembled
    behavior: merge
    literals: [ENSEMBLED_OIDC_ENABLED=true]
patches:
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
                env:
                  - name: ENSEMBLED_OIDC_CLIENT_SECRET
                    valueFrom: {secretKeyRef: {name: ensembled-openid-connect, key: client-secret, optional: true}}
