# Lets the deletion of a namespace finish. An overlay includes this once for each namespace other than the daemon's own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - role-binding.yaml
