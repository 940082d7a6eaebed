# Three servers: any one of them may fail, or restart for a change, while the other two serve.
apiVersion: ensembled.dev/v1beta1
kind: ZooKeeperEnsemble
metadata:
  name: production
  namespace: zookeeper
spec:
  version: 3.9.5
  voters: 3

  # Settings of zoo.cfg, under ZooKeeper's own names. A change here restarts the servers, one at a time.
  config:
    tickTime: 2000
    initLimit: 10
    syncLimit: 5
    maxClientCnxns: 60

  # Small, so that it fits on a laptop. For real production use, start from production.yaml.example instead of this file.
  jvm:
    heap: 256Mi

  # A volume can grow later. Another class or a smaller size needs `replacement: Rolling`.
  storage:
    size: 10Gi

  placement:
    spreadBy: [kubernetes.io/hostname, topology.kubernetes.io/zone]

  # At most one server is unavailable because of a voluntary disruption at any time, including drains.
  budget:
    maxUnavailable: 1

  rollout:
    settle: 5s # how long all members must have been healthy before the next one is restarted
    progressDeadline: 5m # a member that has not come back by then stalls the rollout
