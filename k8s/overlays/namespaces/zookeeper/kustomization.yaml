# The namespace `zookeeper`, which is for ensembles only.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: zookeeper
resources:
  - namespace.yaml
  - ../../../rights
  - ../../../rights/finalizer-binding
patches:
  # The namespace of the daemon.
  - target: {kind: RoleBinding, name: "ensembled(-finalizer)?"}
    patch: |-
      - {op: add, path: /subjects/0/namespace, value: ensembled-system}
  # Every Secret, so that an ensemble of any name works at once: the namespace is for ensembles only. In one with other workloads,
  # remove the second rule, and list in the first one the Secrets of its ensembles (docs/kubernetes.md, "Rights"). Overlays over this
  # one may patch the rules by their places.
  - target: {kind: Role, name: ensembled}
    patch: |-
      - op: add
        path: /rules/12
        value:
          apiGroups: [""]
          resources: [secrets]
          resourceNames:
            - dev-super
            - production-super
          verbs: [get, patch]
      - op: add
        path: /rules/14
        value:
          apiGroups: [""]
          resources: [secrets]
          resourceNames: []
          verbs: [get, patch]
