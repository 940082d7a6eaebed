# The daemon finds this RoleBinding by its name. The overlay sets the namespace of the service account.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ensembled-finalizer
  labels: {app.kubernetes.io/name: ensembled}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: ensembled-finalizer
subjects:
  - kind: ServiceAccount
    name: ensembled
