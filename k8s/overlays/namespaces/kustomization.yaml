# The recommended installation: the daemon in a namespace of its own, ensembled-system, with rights only in the namespaces
# that are listed here. Copy the whole directory k8s/, and change this one; for each namespace with ensembles, copy the directory
# `zookeeper`, and set its name in that directory, below `resources`, and in the two variables below. (Only the
# CustomResourceDefinition, the Namespaces and one ClusterRole are cluster-wide: installing needs rights for those, running does not.)
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - ../../rights/finalizer-role
  - zookeeper
configMapGenerator:
  - name: ensembled
    namespace: ensembled-system
    behavior: merge
    literals:
      # The repository; ../../base/configuration.env has the other settings. Empty: the resources are applied in another way.
      - ENSEMBLED_GIT_URI=
      # Separated by commas. /q/health/well reports those in which the daemon has no Role.
      - ENSEMBLED_NAMESPACES=zookeeper
      # For files in Git without a namespace.
      - ENSEMBLED_DEFAULT_NAMESPACE=zookeeper
# The image, with the registry from which your nodes pull it.
images:
  - name: docker.io/library/ensembled
    newName: docker.io/library/ensembled
    newTag: dev
