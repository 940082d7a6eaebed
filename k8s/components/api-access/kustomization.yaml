# Lets people use the daemon's API with a token: the daemon asks the API server to whom a token belongs, and what that user
# may do. Bind a person or a service account, such as that of a CI system, to ensembled-view in the namespace of the
# ensembles for `ensembled plan`, and to ensembled-edit for `ensembled pause`, `approve` and `reconcile`:
#
#   kubectl -n zookeeper create rolebinding plans --clusterrole ensembled-view --serviceaccount ci:runner
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - cluster-roles.yaml
  - auth-delegator.yaml
