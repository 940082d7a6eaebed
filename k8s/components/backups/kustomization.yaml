# Destinations of backups. Your overlay adds the ConfigMap ensembled-backups, and the Secret ensembled-backup-default with the access key for
# the destination default, as docs/backups.md shows. Allows the daemon to run commands in pods, through which the data reaches it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: ensembled
    behavior: merge
    literals: [ENSEMBLED_BACKUPS=/etc/ensembled/backups.d/destinations.yaml]
patches:
  - target: {kind: Deployment, name: ensembled}
    patch: |-
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: backups, configMap: {name: ensembled-backups}}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: backups, mountPath: /etc/ensembled/backups.d, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: backup-default, secret: {secretName: ensembled-backup-default, optional: true, defaultMode: 0440}}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: backup-default, mountPath: /etc/ensembled/backups/default, readOnly: true}
  - target: {kind: "(Cluster)?Role", name: ensembled}
    patch: |-
      - op: add
        path: /rules/-
        value:
          apiGroups: [""]
          resources: [pods/exec]
          verbs: [get, create]
