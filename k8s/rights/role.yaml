# What the daemon may do with the ensembles of one namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ensembled
rules:
  # The ensembles: written by the Git source, removed if the spec has `deletionPolicy: Delete`.
  - apiGroups: [ensembled.dev]
    resources: [zookeeperensembles]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [ensembled.dev]
    resources: [zookeeperensembles/status]
    verbs: [get, patch]
  # The objects of an ensemble: server-side apply is a patch that may also create.
  - apiGroups: [""]
    resources: [configmaps, services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  # Written only for specs with `networkPolicy`, and always watched.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  # A server that may be serving leaves by eviction, which respects budgets; a pod is deleted only if its server does not
  # serve. A start permit for a server without data is an annotation of its pod, which is a patch.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, patch, delete]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # The daemon creates a pod and its PVCs when an error at a lower ordinal blocks the StatefulSet controller, as while a log volume is
  # added. Before an eviction, a dry run shows whether a quota or a policy would reject the next pod. Backups and restores run in pods too.
  - apiGroups: [""]
    resources: [pods, persistentvolumeclaims]
    verbs: [create]
  # Whether two revisions of a StatefulSet with different names have the same pod template.
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get]
  # The log of a late server shows whether it still moves data; ZooKeeper does not report that.
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  # Volumes are read and expanded. For `storage.deletionPolicy: Delete`, add the component delete-volumes; without
  # it the daemon cannot delete a volume.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, patch]
  # The super user's password, NAME-super. Kubernetes cannot limit `create` to names. Reading and changing such Secrets
  # needs a rule of its own, for the whole namespace or with their names (docs/kubernetes.md, "Rights").
  # Never list, watch or delete: the daemon does not learn of other Secrets, and cannot delete one.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # fabric8 reads an Event before it increases its count. The reason why a pod does not start may be only in its Events: list.
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, create, patch]
  # Whether this namespace is being deleted; a Role grants no access to other namespaces.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
