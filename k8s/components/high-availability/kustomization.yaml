# Two replicas, of which one leads, by a Lease (docs/install.md, "High availability"). The other serves the page, the probes and
# plans, and leads as soon as the leader releases the Lease, or has not renewed it for 15 seconds.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - lease.yaml
  - disruption-budget.yaml
configMapGenerator:
  - name: ensembled
    behavior: merge
    literals: [ENSEMBLED_LEASE_NAME=ensembled-leader]
patches:
  - target: {kind: Deployment, name: ensembled}
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: ensembled
      spec:
        replicas: 2
        strategy:
          type: RollingUpdate
          rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
        template:
          spec:
            topologySpreadConstraints:
              - topologyKey: kubernetes.io/hostname
                maxSkew: 1
                whenUnsatisfiable: ScheduleAnyway
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: ensembled, app.kubernetes.io/component: daemon}
              - topologyKey: topology.kubernetes.io/zone
                maxSkew: 1
                whenUnsatisfiable: ScheduleAnyway
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: ensembled, app.kubernetes.io/component: daemon}
            containers:
              - name: ensembled
                env:
                  - name: POD_NAME
                    valueFrom: {fieldRef: {fieldPath: metadata.name}}
                  - name: POD_UID
                    valueFrom: {fieldRef: {fieldPath: metadata.uid}}
                  # A container that is started again in the same pod leads again at once: the one before has ended.
                  - name: ENSEMBLED_LEASE_IDENTITY
                    value: $(POD_NAME)_$(POD_UID)
