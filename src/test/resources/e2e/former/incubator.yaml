# As the chart of the former "incubator" repository creates ZooKeeper in the release "hbase".
# The label app differs from that of clickhouse.yaml, whose budget would cover these pods too.
apiVersion: v1
kind: Service
metadata: {name: hbase-zookeeper-headless, labels: {app: hbase-zookeeper, release: hbase}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: hbase-zookeeper, release: hbase}
  ports:
    - {name: client, port: 2181, targetPort: client}
    - {name: election, port: 3888, targetPort: election}
    - {name: server, port: 2888, targetPort: server}
---
apiVersion: v1
kind: Service
metadata: {name: hbase-zookeeper, labels: {app: hbase-zookeeper, release: hbase}}
spec:
  selector: {app: hbase-zookeeper, release: hbase}
  ports: [{name: client, port: 2181, targetPort: client}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: hbase-zookeeper, labels: {app: hbase-zookeeper, release: hbase, component: server}}
spec:
  selector: {matchLabels: {app: hbase-zookeeper, release: hbase, component: server}}
  maxUnavailable: 1
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: hbase-zookeeper, labels: {app: hbase-zookeeper, release: hbase, component: server}}
spec:
  serviceName: hbase-zookeeper-headless
  replicas: 3
  updateStrategy: {type: RollingUpdate}
  selector: {matchLabels: {app: hbase-zookeeper, release: hbase, component: server}}
  template:
    metadata: {labels: {app: hbase-zookeeper, release: hbase, component: server}}
    spec:
      terminationGracePeriodSeconds: 1800
      securityContext: {fsGroup: 1000, runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zookeeper
          image: docker.io/library/zookeeper:3.9.5
          command: [bash, -c, START, /config-scripts/run, /data, /data/log, "*", hbase-zookeeper-headless, "3"]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {memory: 256Mi, cpu: 100m}}
          env:
            - {name: ZK_REPLICAS, value: "3"}
            - {name: ZK_HEAP_SIZE, value: 160M}
            - {name: ZK_TICK_TIME, value: "2000"}
          ports:
            - {name: client, containerPort: 2181}
            - {name: election, containerPort: 3888}
            - {name: server, containerPort: 2888}
          readinessProbe:
            exec: {command: [bash, -c, '[ "$(echo ruok | nc -w 2 127.0.0.1 2181)" = imok ]']}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
