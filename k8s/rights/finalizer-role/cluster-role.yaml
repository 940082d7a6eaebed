# What the daemon needs to remove its finalizers from a namespace that is being deleted. A Role would be deleted with the namespace.
# Only RoleBindings refer to this ClusterRole, so it grants nothing outside their namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ensembled-finalizer
  labels: {app.kubernetes.io/name: ensembled}
rules:
  - apiGroups: [ensembled.dev]
    resources: [zookeeperensembles]
    verbs: [get, list, watch, patch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # The RoleBinding has the finalizer for as long as any resource in its namespace has it.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [ensembled-finalizer]
    verbs: [get, patch]
