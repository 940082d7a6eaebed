# Generated from the Java class ZooKeeperEnsemble; a test rewrites it (see CONTRIBUTING).
---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "zookeeperensembles.ensembled.dev"
spec:
  group: "ensembled.dev"
  names:
    kind: "ZooKeeperEnsemble"
    categories:
    - "all"
    plural: "zookeeperensembles"
    shortNames:
    - "zke"
    singular: "zookeeperensemble"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.observers"
      name: "Observers"
      priority: 1
      type: "integer"
    - jsonPath: ".spec.version"
      name: "Version"
      type: "string"
    - jsonPath: ".spec.voters"
      name: "Voters"
      type: "integer"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.leader"
      name: "Leader"
      type: "integer"
    - jsonPath: ".status.rollout.gate"
      name: "Gate"
      type: "string"
    - jsonPath: ".status.rollout.reason"
      name: "Rollout"
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    name: "v1beta1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              adopt:
                description: "Layout of an existing StatefulSet with the name of this\
                  \ resource, which ensembled adopts. Written by \"ensembled adopt\"\
                  ; cannot be changed."
                properties:
                  budget:
                    description: "Name of the PodDisruptionBudget, if there is one."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  clientService:
                    description: "Name of the Service that clients use."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  data:
                    description: "Where the snapshots are."
                    properties:
                      claimTemplate:
                        description: "Name of the claim template of the StatefulSet."
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                        type: "string"
                      path:
                        default: ""
                        description: "Path of the directory in the volume, without\
                          \ a leading slash. Defaults to the whole volume."
                        maxLength: 255
                        pattern: "^([A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*)?$"
                        type: "string"
                    required:
                    - "claimTemplate"
                    type: "object"
                  firstId:
                    default: 1
                    description: "Id (myid) of the server in the first pod. The id\
                      \ increases by 1 with each pod."
                    maximum: 200.0
                    minimum: 0.0
                    type: "integer"
                  headlessService:
                    description: "Name of the headless Service, spec.serviceName of\
                      \ the StatefulSet."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  log:
                    description: "Where the transaction log is, if it is not in the\
                      \ directory of the snapshots."
                    properties:
                      claimTemplate:
                        description: "Name of the claim template of the StatefulSet."
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                        type: "string"
                      path:
                        default: ""
                        description: "Path of the directory in the volume, without\
                          \ a leading slash. Defaults to the whole volume."
                        maxLength: 255
                        pattern: "^([A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*)?$"
                        type: "string"
                    required:
                    - "claimTemplate"
                    type: "object"
                  observers:
                    default: 0
                    description: "Number of observers when the ensemble was adopted."
                    maximum: 49.0
                    minimum: 0.0
                    type: "integer"
                  ports:
                    default:
                      client: 2181
                      quorum: 2888
                      election: 3888
                    description: "Ports of the servers, if they are not ZooKeeper's\
                      \ usual ports."
                    properties:
                      client:
                        default: 2181
                        description: "Port for clients without TLS."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                      election:
                        default: 3888
                        description: "Port for leader elections."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                      quorum:
                        default: 2888
                        description: "Port of the leader, for the other servers."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "must be different from each other, and not 2182, which\
                        \ the server uses itself"
                      rule: "self.client != self.quorum && self.client != self.election\
                        \ && self.quorum != self.election && !(2182 in [self.client,\
                        \ self.quorum, self.election])"
                  selector:
                    additionalProperties:
                      type: "string"
                    description: "Labels by which the StatefulSet selects its pods."
                    maxProperties: 16
                    minProperties: 1
                    type: "object"
                  voters:
                    description: "Number of voters when the ensemble was adopted."
                    maximum: 49.0
                    minimum: 1.0
                    type: "integer"
                  votes:
                    description: "Groups and weights of the voters when the ensemble\
                      \ was adopted, as in group.1=1:2:3 and weight.1=2."
                    items:
                      maxLength: 256
                      pattern: "^(group|weight)\\.[0-9]{1,9}=[0-9]{1,7}(:[0-9]{1,4})*$"
                      type: "string"
                    maxItems: 100
                    type: "array"
                required:
                - "clientService"
                - "data"
                - "headlessService"
                - "selector"
                - "voters"
                type: "object"
                x-kubernetes-validations:
                - message: "is immutable: clients and volumes depend on it"
                  rule: "self == oldSelf"
              allow:
                default:
                  evenVoters: false
                  manyVoters: false
                  downgrade: false
                description: "Settings that are refused unless allowed here."
                properties:
                  downgrade:
                    default: false
                    description: "Allows an older minor version of ZooKeeper after\
                      \ all servers have run a newer one."
                    type: "boolean"
                  evenVoters:
                    default: false
                    description: "Allows an even number of voters, which tolerates\
                      \ no more failures than one voter less."
                    type: "boolean"
                  manyVoters:
                    default: false
                    description: "Allows more than 7 voters. Each write waits for\
                      \ a majority of them."
                    type: "boolean"
                type: "object"
              backup:
                description: "Backups of the data, each of which a server has started\
                  \ from; {} is enough. There are none if this is not set."
                properties:
                  cron:
                    default: "0 3 * * *"
                    description: "Schedule on which a backup begins, in cron format\
                      \ with five fields. Defaults to once a day, at 3:00."
                    maxLength: 128
                    type: "string"
                  destination:
                    default: "default"
                    description: "Destination of the backups, by the name that the\
                      \ installation of ensembled gives it."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  keep:
                    default:
                      last: 3
                      daily: 7
                      weekly: 4
                    description: "Backups that are kept; the newest one always is."
                    properties:
                      daily:
                        default: 7
                        description: "Number of days of which the newest backup is\
                          \ kept."
                        maximum: 31.0
                        minimum: 0.0
                        type: "integer"
                      last:
                        default: 3
                        description: "Number of the newest backups that are kept."
                        maximum: 50.0
                        minimum: 1.0
                        type: "integer"
                      weekly:
                        default: 4
                        description: "Number of weeks of which the newest backup is\
                          \ kept."
                        maximum: 53.0
                        minimum: 0.0
                        type: "integer"
                    type: "object"
                  timeZone:
                    default: "UTC"
                    description: "IANA time zone of the schedule, such as Europe/Berlin.\
                      \ Defaults to UTC."
                    maxLength: 64
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".cron"
                  message: "cron must have five fields: minute, hour, day of the month,\
                    \ month and day of the week"
                  rule: "self.cron.matches('^\\\\s*\\\\S+(\\\\s+\\\\S+){4}\\\\s*$')"
              budget:
                default:
                  maxUnavailable: 1
                description: "PodDisruptionBudget of the ensemble."
                properties:
                  maxUnavailable:
                    default: 1
                    description: "Maximum number of servers that may be unavailable\
                      \ because of voluntary disruptions. 0 allows no restarts."
                    maximum: 24.0
                    minimum: 0.0
                    type: "integer"
                type: "object"
              chroots:
                description: "Znodes that clients use as their chroot, such as /solr.\
                  \ Each is created once, with the ACL of its parent, and never deleted."
                items:
                  maxLength: 255
                  type: "string"
                maxItems: 64
                type: "array"
              config:
                additionalProperties:
                  maxItems: 0
                  maxLength: 4096
                  maxProperties: 0
                  x-kubernetes-preserve-unknown-fields: true
                description: "Settings of zoo.cfg, by the names that ZooKeeper documents.\
                  \ Values are strings, numbers or booleans. Keys that ensembled owns\
                  \ must have its value. group.N and weight.N set the groups and weights\
                  \ of the voters."
                maxProperties: 256
                type: "object"
              credentials:
                default:
                  rotation: 0
                  users: false
                description: "The super user, which only ensembled uses, and the users\
                  \ of clients."
                properties:
                  rotation:
                    default: 0
                    description: "Increase to generate a new password, which restarts\
                      \ the servers. A decrease has no effect."
                    minimum: 0.0
                    type: "integer"
                  users:
                    default: false
                    description: "Whether clients can log in by SASL (DIGEST-MD5).\
                      \ Requires the Secret <name>-users, whose keys are the names\
                      \ of the users, and whose values are their passwords."
                    type: "boolean"
                type: "object"
              deletionPolicy:
                description: "Whether the ensemble keeps running (Orphan) or is deleted\
                  \ (Delete) when its file is removed from the repository. Volumes\
                  \ are deleted only if storage.deletionPolicy is also Delete."
                enum:
                - "Delete"
                - "Orphan"
                type: "string"
              image:
                description: "Container image of the servers. Defaults to docker.io/library/zookeeper:<version>."
                maxLength: 512
                pattern: "^([A-Za-z0-9.-]+(:[0-9]+)?/)?[a-z0-9]+([._/-]+[a-z0-9]+)*(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?(@sha256:[0-9a-f]{64})?$"
                type: "string"
              jvm:
                default:
                  heap: "512Mi"
                  options: []
                description: "Settings of the Java virtual machine of the servers."
                properties:
                  heap:
                    default: "512Mi"
                    description: "Initial and maximum size of the heap, such as 1Gi."
                    maxLength: 20
                    pattern: "^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$"
                    type: "string"
                  options:
                    description: "Additional options of the JVM, each beginning with\
                      \ a dash. Must not set the heap size."
                    items:
                      maxLength: 1024
                      pattern: "^-[^\\s]+$"
                      type: "string"
                    maxItems: 64
                    type: "array"
                type: "object"
              metrics:
                description: "ZooKeeper's own metrics for Prometheus. The servers\
                  \ export them if this is set; {} is enough."
                properties:
                  port:
                    default: 7000
                    description: "Port of the metrics, which are answered at /metrics\
                      \ over HTTP."
                    maximum: 65535.0
                    minimum: 1024.0
                    type: "integer"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".port"
                  message: "must not be 2181, 2888 or 3888, which the server uses\
                    \ itself"
                  rule: "!(self.port in [2181, 2888, 3888])"
              networkPolicy:
                description: "NetworkPolicy of the ensemble, which limits who may\
                  \ connect to the servers; {} is enough. There is none if this is\
                  \ not set."
                properties:
                  clients:
                    description: "Peers that may connect to the ports for clients.\
                      \ Everything may, if it is empty."
                    items:
                      properties:
                        ipBlock:
                          description: "Addresses outside of the cluster."
                          properties:
                            cidr:
                              description: "Range of addresses, such as 192.0.2.0/24."
                              maxLength: 49
                              pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                              type: "string"
                            except:
                              description: "Ranges within it that are left out."
                              items:
                                maxLength: 49
                                pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                                type: "string"
                              maxItems: 64
                              type: "array"
                          required:
                          - "cidr"
                          type: "object"
                        namespaceSelector:
                          description: "Selects namespaces by their labels; {} selects\
                            \ all."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                        podSelector:
                          description: "Selects pods by their labels: in the namespace\
                            \ of the ensemble, or in the namespaces that namespaceSelector\
                            \ selects."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "must have podSelector, namespaceSelector or both;\
                          \ or else ipBlock"
                        rule: "has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))"
                    maxItems: 64
                    type: "array"
                  metrics:
                    description: "Peers that may read spec.metrics. Everything may,\
                      \ if it is empty."
                    items:
                      properties:
                        ipBlock:
                          description: "Addresses outside of the cluster."
                          properties:
                            cidr:
                              description: "Range of addresses, such as 192.0.2.0/24."
                              maxLength: 49
                              pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                              type: "string"
                            except:
                              description: "Ranges within it that are left out."
                              items:
                                maxLength: 49
                                pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                                type: "string"
                              maxItems: 64
                              type: "array"
                          required:
                          - "cidr"
                          type: "object"
                        namespaceSelector:
                          description: "Selects namespaces by their labels; {} selects\
                            \ all."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                        podSelector:
                          description: "Selects pods by their labels: in the namespace\
                            \ of the ensemble, or in the namespaces that namespaceSelector\
                            \ selects."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "must have podSelector, namespaceSelector or both;\
                          \ or else ipBlock"
                        rule: "has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))"
                    maxItems: 64
                    type: "array"
                type: "object"
              observers:
                default: 0
                description: "Number of observers: servers that serve clients and\
                  \ do not vote."
                maximum: 49.0
                minimum: 0.0
                type: "integer"
              placement:
                default:
                  spreadBy:
                  - "kubernetes.io/hostname"
                  - "topology.kubernetes.io/zone"
                  required: false
                description: "How the servers are spread over nodes and zones."
                properties:
                  rebalance:
                    description: "Whether a follower is evicted when the loss of one\
                      \ node or zone would cost the quorum, and it can run elsewhere.\
                      \ Defaults to true."
                    type: "boolean"
                  required:
                    default: false
                    description: "Whether spreading is required: a server that cannot\
                      \ be spread stays pending."
                    type: "boolean"
                  spreadBy:
                    description: "Keys of node labels over whose values the servers\
                      \ are spread. Defaults to kubernetes.io/hostname and topology.kubernetes.io/zone."
                    items:
                      maxLength: 317
                      pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                      type: "string"
                    maxItems: 8
                    type: "array"
                type: "object"
              podTemplate:
                description: "PodTemplateSpec that is merged over the generated one,\
                  \ for labels, affinity, tolerations, sidecars and resources."
                type: "object"
                x-kubernetes-preserve-unknown-fields: true
              podTemplateUnset:
                description: "Paths of defaults to remove from the generated pod template,\
                  \ such as spec.securityContext.runAsUser. In a file, a null in podTemplate\
                  \ has the same effect."
                items:
                  maxLength: 128
                  type: "string"
                maxItems: 32
                type: "array"
              restore:
                description: "Backup from which the ensemble begins, instead of empty.\
                  \ Has no meaning once it has served."
                properties:
                  backup:
                    default: "latest"
                    description: "Backup to begin with: latest, or a time such as\
                      \ 2026-12-24T03:00:00Z, of which the newest backup until then\
                      \ is taken."
                    maxLength: 32
                    pattern: "^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2}))$"
                    type: "string"
                  destination:
                    default: "default"
                    description: "Destination in which the backup is, by the name\
                      \ that the installation of ensembled gives it."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  ensemble:
                    description: "Ensemble whose backup it is, as namespace/name.\
                      \ Defaults to the namespace and the name of this one."
                    maxLength: 317
                    pattern: "^[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}$"
                    type: "string"
                type: "object"
              rollout:
                default:
                  paused: false
                  settle: "5s"
                  soak: "1m"
                  windows: []
                  approval: "None"
                  handOffLeader: false
                description: "How changes are rolled out to the servers."
                properties:
                  approval:
                    default: "None"
                    description: "Restarts that require the approval of a person:\
                      \ None, Leader (restarts of the leader) or Always."
                    enum:
                    - "Always"
                    - "Leader"
                    - "None"
                    type: "string"
                  handOffLeader:
                    default: false
                    description: "Whether another server is made the leader before\
                      \ the leader is restarted."
                    type: "boolean"
                  paused:
                    default: false
                    description: "Whether the rollout is paused. While it is paused,\
                      \ no server is restarted."
                    type: "boolean"
                  progressDeadline:
                    description: "Time after which a member that has not come back\
                      \ stalls the rollout, such as 5m."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                  settle:
                    default: "5s"
                    description: "Settle period: time for which all members must have\
                      \ been healthy before the next member is restarted, such as\
                      \ 5s."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                  soak:
                    default: "1m"
                    description: "Soak period: time for which the first member of\
                      \ another ZooKeeper version must have served before the second\
                      \ one follows, such as 1m."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                  windows:
                    description: "Maintenance windows in which healthy members may\
                      \ be restarted and the membership may change. Without windows,\
                      \ this is allowed at any time."
                    items:
                      properties:
                        cron:
                          description: "Schedule on which the window opens, in cron\
                            \ format with five fields, such as 0 2 * * 1-5."
                          maxLength: 128
                          type: "string"
                        duration:
                          description: "Time for which the window stays open, such\
                            \ as 2h. At most 168h (7 days)."
                          maxLength: 28
                          minLength: 2
                          pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                          type: "string"
                        timeZone:
                          default: "UTC"
                          description: "IANA time zone of the schedule, such as Europe/Berlin.\
                            \ Defaults to UTC."
                          maxLength: 64
                          type: "string"
                      required:
                      - "cron"
                      - "duration"
                      type: "object"
                      x-kubernetes-validations:
                      - fieldPath: ".cron"
                        message: "cron must have five fields: minute, hour, day of\
                          \ the month, month and day of the week"
                        rule: "self.cron.matches('^\\\\s*\\\\S+(\\\\s+\\\\S+){4}\\\
                          \\s*$')"
                      - fieldPath: ".duration"
                        message: "duration must be longer than 0 and at most 168h\
                          \ (7 days)"
                        rule: "duration(self.duration) > duration('0s') && duration(self.duration)\
                          \ <= duration('168h')"
                    maxItems: 32
                    type: "array"
                  memberTimeout:
                    description: "Former name of progressDeadline, read where that\
                      \ is not set."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".progressDeadline"
                  message: "progressDeadline must be longer than settle"
                  rule: "!has(self.progressDeadline) || duration(self.progressDeadline)\
                    \ > duration(self.settle)"
              service:
                description: "The Service for clients."
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Additional annotations of the Service."
                    maxProperties: 32
                    type: "object"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Additional labels of the Service."
                    maxProperties: 32
                    type: "object"
                  loadBalancerSourceRanges:
                    description: "Address ranges that may connect through the load\
                      \ balancer, such as 192.0.2.0/24. All may, if it is empty."
                    items:
                      maxLength: 49
                      pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                      type: "string"
                    maxItems: 64
                    type: "array"
                  type:
                    default: "ClusterIP"
                    description: "Type of the Service. NodePort and LoadBalancer expose\
                      \ the ensemble outside the cluster, which the installation must\
                      \ allow."
                    enum:
                    - "ClusterIP"
                    - "LoadBalancer"
                    - "NodePort"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".loadBalancerSourceRanges"
                  message: "requires the type LoadBalancer"
                  rule: "!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges)\
                    \ == 0 || self.type == 'LoadBalancer'"
              stopped:
                description: "Whether all servers are stopped, which is an outage.\
                  \ Volumes, Services and the membership are kept. Remove the field\
                  \ to start the servers again."
                type: "boolean"
              storage:
                default:
                  size: "10Gi"
                  replacement: "None"
                description: "Persistent storage of each server."
                properties:
                  deletionPolicy:
                    description: "Whether volumes are kept (Orphan) or deleted (Delete)\
                      \ when their members are removed by a scale down, or when the\
                      \ ensemble is deleted according to spec.deletionPolicy."
                    enum:
                    - "Delete"
                    - "Orphan"
                    type: "string"
                  log:
                    description: "Separate volume for the transaction log. Can be\
                      \ added and removed."
                    properties:
                      size:
                        description: "Size of the volume. Can be increased; decreased\
                          \ only with replacement: Rolling."
                        maxLength: 20
                        pattern: "^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$"
                        type: "string"
                      storageClassName:
                        description: "Name of the StorageClass. Can be changed while\
                          \ no volume exists, and with replacement: Rolling. Defaults\
                          \ to the default StorageClass of the cluster."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                        type: "string"
                    required:
                    - "size"
                    type: "object"
                  replacement:
                    default: "None"
                    description: "Whether servers get other volumes, one server at\
                      \ a time, where a volume cannot become what the spec asks for\
                      \ (Rolling), or such a change is refused (None)."
                    enum:
                    - "None"
                    - "Rolling"
                    type: "string"
                  size:
                    default: "10Gi"
                    description: "Size of the volume for snapshots, and for the transaction\
                      \ log unless log is set. Can be increased; decreased only with\
                      \ replacement: Rolling."
                    maxLength: 20
                    pattern: "^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$"
                    type: "string"
                  storageClassName:
                    description: "Name of the StorageClass. Can be changed while no\
                      \ volume exists, and with replacement: Rolling. Defaults to\
                      \ the default StorageClass of the cluster."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  deletion:
                    description: "Former name of deletionPolicy, read where that is\
                      \ not set."
                    enum:
                    - "Delete"
                    - "Orphan"
                    type: "string"
                type: "object"
              tls:
                default:
                  quorum: false
                description: "Encrypted connections."
                properties:
                  client:
                    description: "Port for encrypted connections of clients; {} is\
                      \ enough. Requires the Secret <name>-client-tls with tls.crt\
                      \ and tls.key."
                    properties:
                      authentication:
                        default: "None"
                        description: "Whether clients identify themselves by a certificate:\
                          \ not at all (None), if they have one (Want), or always\
                          \ (Need). ca.crt in the Secret has the CAs whose certificates\
                          \ are accepted."
                        enum:
                        - "Need"
                        - "None"
                        - "Want"
                        type: "string"
                      port:
                        default: 2281
                        description: "Port of the servers and of the Services."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                      required:
                        default: false
                        description: "Whether clients have to use this port. Port\
                          \ 2181 is then closed, as soon as no client is connected\
                          \ to it."
                        type: "boolean"
                    type: "object"
                    x-kubernetes-validations:
                    - fieldPath: ".port"
                      message: "must not be 2181, 2182, 2888 or 3888, which the server\
                        \ uses itself"
                      rule: "!(self.port in [2181, 2182, 2888, 3888])"
                  quorum:
                    default: false
                    description: "Whether the servers encrypt their connections to\
                      \ each other. Requires the Secret <name>-quorum-tls with tls.crt,\
                      \ tls.key and ca.crt. The servers are restarted three times."
                    type: "boolean"
                type: "object"
              version:
                description: "Version of ZooKeeper, such as 3.9.5. Determines how\
                  \ the spec is validated, and the default image."
                maxLength: 32
                pattern: "^[0-9]{1,3}\\.[0-9]{1,3}\\.[0-9]{1,3}(-[A-Za-z0-9.]{1,20})?$"
                type: "string"
              voters:
                description: "Number of voters: 1 (for development), 3, 5 or 7. Other\
                  \ numbers require allow.evenVoters or allow.manyVoters."
                maximum: 49.0
                minimum: 1.0
                type: "integer"
              deletion:
                description: "Former name of deletionPolicy, read where that is not\
                  \ set."
                enum:
                - "Delete"
                - "Orphan"
                type: "string"
            required:
            - "version"
            - "voters"
            type: "object"
            x-kubernetes-validations:
            - fieldPath: ".version"
              message: "3.9.3 can lose data (ZOOKEEPER-4925): use 3.9.4 or later"
              rule: "self.version != '3.9.3'"
            - fieldPath: ".voters"
              message: "must be odd: with 2 voters, the ensemble stops serving when\
                \ either of them fails; allow.evenVoters allows it"
              rule: "self.voters != 2 || self.allow.evenVoters"
            - fieldPath: ".voters"
              message: "must be odd: an even number of voters tolerates no more failures\
                \ than one voter less; allow.evenVoters allows it"
              rule: "self.voters % 2 == 1 || self.voters == 2 || self.allow.evenVoters"
            - fieldPath: ".voters"
              message: "must be at most 7: each write waits for a majority of the\
                \ voters, and observers serve reads without slowing down writes; allow.manyVoters\
                \ allows more"
              rule: "self.voters <= 7 || self.allow.manyVoters"
            - fieldPath: ".observers"
              message: "voters and observers together must be at most 50"
              rule: "self.voters + self.observers <= 50"
            - fieldPath: ".budget.maxUnavailable"
              message: "must leave a quorum of the voters available"
              rule: "self.budget.maxUnavailable <= (self.voters > 3 ? (self.voters\
                \ - 1) / 2 : 1)"
            - fieldPath: ".adopt"
              message: "cannot be added or removed after creation: clients and volumes\
                \ depend on the layout"
              rule: "has(self.adopt) == has(oldSelf.adopt)"
          status:
            properties:
              backup:
                description: "Backups of the ensemble. Absent if the spec asks for\
                  \ none."
                properties:
                  backups:
                    description: "Backups in the destination, the newest one last."
                    items:
                      properties:
                        bytes:
                          description: "Size in the destination, in bytes."
                          type: "integer"
                        rollback:
                          description: "Time of the backup to which the ensemble was\
                            \ about to be rolled back."
                          type: "string"
                        seconds:
                          description: "Seconds that it took."
                          type: "integer"
                        stop:
                          description: "Generation of the spec that was about to stop\
                            \ the ensemble."
                          type: "integer"
                        time:
                          description: "Time at which the backup began, by which it\
                            \ is named."
                          type: "string"
                        upgrade:
                          description: "Version of ZooKeeper before whose upgrade\
                            \ the backup was made."
                          type: "string"
                        version:
                          description: "Version of ZooKeeper that wrote the backup."
                          type: "string"
                        znodes:
                          description: "Number of znodes."
                          type: "integer"
                        zxid:
                          description: "Id of the last transaction (zxid) in the backup,\
                            \ in hexadecimal."
                          type: "string"
                      required:
                      - "time"
                      type: "object"
                    type: "array"
                  failed:
                    description: "The last attempt, if it failed."
                    properties:
                      attempts:
                        description: "Number of attempts that failed in a row."
                        type: "integer"
                      message:
                        description: "Why, and what to do."
                        type: "string"
                      time:
                        description: "Time at which the attempt failed."
                        type: "string"
                    type: "object"
                  handledRequest:
                    description: "Value of the last request for a backup that was\
                      \ handled."
                    type: "string"
                  running:
                    description: "Time since which a backup is being made. Absent\
                      \ if none is."
                    type: "string"
                type: "object"
              bootstrapped:
                description: "Whether the ensemble has served at least once."
                type: "boolean"
              conditions:
                description: "Conditions Ready, Reconciling, Stalled (as defined by\
                  \ kstatus) and Available."
                items:
                  properties:
                    lastTransitionTime:
                      type: "string"
                    message:
                      type: "string"
                    observedGeneration:
                      type: "integer"
                    reason:
                      type: "string"
                    status:
                      type: "string"
                    type:
                      type: "string"
                  required:
                  - "status"
                  - "type"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "type"
                x-kubernetes-list-type: "map"
              configVersion:
                description: "Version of the committed configuration, in hexadecimal."
                type: "string"
              connection:
                description: "Connection strings for clients. Absent until a server\
                  \ has served."
                properties:
                  servers:
                    description: "Host and port of each server, comma-separated. Absent\
                      \ if clients must use TLS."
                    type: "string"
                  service:
                    description: "Host and port of the Service. Absent if clients\
                      \ must use TLS."
                    type: "string"
                  tlsServers:
                    description: "Host and TLS port of each server, comma-separated.\
                      \ Absent without client TLS."
                    type: "string"
                  tlsService:
                    description: "Host and TLS port of the Service. Absent without\
                      \ client TLS."
                    type: "string"
                type: "object"
              driftRepairs:
                description: "Number of times that an object was restored after another\
                  \ manager had changed it."
                type: "integer"
              leader:
                description: "Id of the leader."
                type: "integer"
              members:
                description: "Status of each member."
                items:
                  properties:
                    drift:
                      description: "Differences between the running server and the\
                        \ spec that its revision does not explain."
                      type: "string"
                    driftOf:
                      description: "UID of the instance in which this difference was\
                        \ first observed."
                      type: "string"
                    id:
                      description: "Id of the server (myid)."
                      type: "integer"
                    name:
                      description: "Name of the pod or process."
                      type: "string"
                    node:
                      description: "Node on which the pod is scheduled."
                      type: "string"
                    ready:
                      description: "Whether the instance is ready to receive clients."
                      type: "boolean"
                    revision:
                      description: "Revision of the pod template of the instance."
                      type: "string"
                    role:
                      description: "Role that the server reports, or its state if\
                        \ it is not serving."
                      type: "string"
                    since:
                      description: "Time at which the member entered this role or\
                        \ state."
                      type: "string"
                    zxid:
                      description: "Id of the last transaction (zxid) that the server\
                        \ reported, in hexadecimal."
                      type: "string"
                  required:
                  - "id"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "id"
                x-kubernetes-list-type: "map"
              memory:
                description: "State of the rollout that cannot be observed."
                properties:
                  bootstrapObservers:
                    description: "Number of observers of the bootstrap."
                    type: "integer"
                  bootstrapVoters:
                    description: "Number of voters of the bootstrap."
                    type: "integer"
                  chroots:
                    description: "Chroots of the spec that were created, or found\
                      \ to exist."
                    items:
                      type: "string"
                    type: "array"
                  failedSanityTest:
                    description: "The failing sanity test. Absent if the last one\
                      \ passed."
                    properties:
                      fingerprint:
                        description: "Fingerprint of the servers that the sanity test\
                          \ covers."
                        type: "string"
                      member:
                        description: "Id of the server through which the sanity test\
                          \ last failed."
                        type: "integer"
                      refused:
                        description: "Whether the server refused the request, as opposed\
                          \ to giving no answer."
                        type: "boolean"
                      since:
                        description: "Time of the first failure for these servers."
                        type: "string"
                    type: "object"
                  handledRequest:
                    description: "Value of the last request to reconcile now that\
                      \ was handled."
                    type: "string"
                  handledRestore:
                    description: "Value of the last request to restore a backup that\
                      \ was handled."
                    type: "string"
                  lostVolumes:
                    description: "PVCs whose nodes were deleted since the voters were\
                      \ last spread."
                    items:
                      properties:
                        claim:
                          description: "Name of the PVC."
                          type: "string"
                        node:
                          description: "Name of the deleted node."
                          type: "string"
                      required:
                      - "claim"
                      - "node"
                      type: "object"
                    type: "array"
                  pendingTemplate:
                    description: "Digest of the pod template that waits for its release.\
                      \ Absent if none does."
                    type: "string"
                  rebalance:
                    description: "The placement that is not rebalanced again. Absent\
                      \ once it has improved."
                    properties:
                      crowding:
                        description: "How crowded the voters were before; 0 is fault\
                          \ tolerant."
                        type: "integer"
                      fingerprint:
                        description: "Fingerprint of the other pods, the spec and\
                          \ the last request to reconcile."
                        type: "string"
                      instance:
                        description: "UID of the evicted pod."
                        type: "string"
                      member:
                        description: "Id of the evicted server. Absent if the placement\
                          \ is older than this daemon version."
                        type: "integer"
                    type: "object"
                  recovering:
                    description: "Recovery from a surviving member that is in progress.\
                      \ Absent if none is."
                    properties:
                      copy:
                        description: "Id of a member that has this data already. Absent\
                          \ until all others have it."
                        type: "integer"
                      survivor:
                        description: "Id of the member whose data the ensemble gets."
                        type: "integer"
                    required:
                    - "survivor"
                    type: "object"
                  restoring:
                    description: "Backup that is being restored. Absent if none is."
                    properties:
                      backup:
                        default: "latest"
                        description: "Backup to begin with: latest, or a time such\
                          \ as 2026-12-24T03:00:00Z, of which the newest backup until\
                          \ then is taken."
                        maxLength: 32
                        pattern: "^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2}))$"
                        type: "string"
                      destination:
                        default: "default"
                        description: "Destination in which the backup is, by the name\
                          \ that the installation of ensembled gives it."
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      ensemble:
                        description: "Ensemble whose backup it is, as namespace/name.\
                          \ Defaults to the namespace and the name of this one."
                        maxLength: 317
                        pattern: "^[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}$"
                        type: "string"
                    type: "object"
                  rollback:
                    description: "The last rollback to a backup."
                    properties:
                      done:
                        description: "Whether the volumes have the backup."
                        type: "boolean"
                      failure:
                        description: "Why the rollback was rejected or cancelled.\
                          \ No data was changed then."
                        type: "string"
                      request:
                        description: "Value of the request."
                        type: "string"
                      since:
                        description: "Time at which the daemon read the request."
                        type: "string"
                      to:
                        description: "Backup to roll back to. Absent if the request\
                          \ was rejected."
                        properties:
                          backup:
                            default: "latest"
                            description: "Backup to begin with: latest, or a time\
                              \ such as 2026-12-24T03:00:00Z, of which the newest\
                              \ backup until then is taken."
                            maxLength: 32
                            pattern: "^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2}))$"
                            type: "string"
                          destination:
                            default: "default"
                            description: "Destination in which the backup is, by the\
                              \ name that the installation of ensembled gives it."
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                            type: "string"
                          ensemble:
                            description: "Ensemble whose backup it is, as namespace/name.\
                              \ Defaults to the namespace and the name of this one."
                            maxLength: 317
                            pattern: "^[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}$"
                            type: "string"
                        type: "object"
                      undo:
                        description: "Time of the backup of the data before the rollback,\
                          \ which undoes it."
                        type: "string"
                    type: "object"
                  sanityTestedRevision:
                    description: "Last revision at which the whole ensemble passed\
                      \ a sanity test."
                    type: "string"
                  snapshotFor:
                    description: "Version of ZooKeeper before whose upgrade the last\
                      \ snapshot was taken."
                    type: "string"
                  stopped:
                    description: "True while the servers are kept stopped for spec.stopped."
                    type: "boolean"
                  untouched:
                    description: "True while the restore has written no volume, and\
                      \ can be cancelled."
                    type: "boolean"
                  version:
                    description: "Version of ZooKeeper that every server ran when\
                      \ the last rollout was done."
                    type: "string"
                type: "object"
              observedGeneration:
                description: "Generation of the spec that this status was computed\
                  \ for."
                type: "integer"
              observers:
                description: "Ids of the observers in the committed configuration."
                items:
                  type: "integer"
                type: "array"
              rollout:
                description: "Status of the rollout: the current step, or the closed\
                  \ gate."
                properties:
                  gate:
                    description: "Name of the closed gate."
                    type: "string"
                  outdated:
                    description: "Number of members that do not run the wanted revision\
                      \ yet."
                    type: "integer"
                  reason:
                    description: "Reason of the step, or why the gate is closed."
                    type: "string"
                  since:
                    description: "Time at which this step began or this gate closed."
                    type: "string"
                  step:
                    description: "Step that is in progress."
                    type: "string"
                type: "object"
              sanityTested:
                description: "Fingerprint of the servers that the last successful\
                  \ sanity test covered."
                type: "string"
              source:
                description: "Source of the accepted spec."
                properties:
                  commit:
                    description: "Commit from which the spec was accepted."
                    type: "string"
                  installation:
                    description: "Installation, and source, that accepted the spec."
                    type: "string"
                  message:
                    description: "Why the state is not Synced, and what to do. Absent\
                      \ if it is Synced."
                    type: "string"
                  origin:
                    description: "Repository, directory and branch."
                    type: "string"
                  path:
                    description: "Path of the file in the repository."
                    type: "string"
                  removal:
                    description: "Removal that waits for a confirmation. Absent if\
                      \ none does."
                    properties:
                      commit:
                        description: "Commit that removes the ensemble; a confirmation\
                          \ names it."
                        type: "string"
                      deletes:
                        description: "Whether the ensemble is deleted once the removal\
                          \ is confirmed; if not, it is orphaned and keeps running."
                        type: "boolean"
                      ensembles:
                        description: "Number of ensembles that the commit removes."
                        type: "integer"
                    type: "object"
                  state:
                    description: "Synced, Held (the file is invalid or cannot be read),\
                      \ RemovalPending (the file was removed, and the removal waits\
                      \ for a confirmation), Orphaned (the file was removed) or Removed\
                      \ (the file was removed, and the ensemble is being deleted)."
                    type: "string"
                type: "object"
              volumes:
                description: "Sizes of the smallest volumes that servers use. Storage\
                  \ sizes cannot be decreased below them."
                properties:
                  data:
                    description: "Size of the smallest volume for snapshots."
                    maxLength: 20
                    type: "string"
                  log:
                    description: "Size of the smallest volume for the transaction\
                      \ log, if it is separate."
                    maxLength: 20
                    type: "string"
                type: "object"
              voters:
                description: "Ids of the voters in the committed configuration."
                items:
                  type: "integer"
                type: "array"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name must be a DNS label that begins with a letter, has at\
            \ most 52 characters and does not end in -headless: names of Services\
            \ and labels of pods contain it"
          rule: "self.metadata.name.size() <= 52 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')\
            \ && !self.metadata.name.endsWith('-headless')"
        - fieldPath: ".spec.storage.size"
          message: "must not be less than before: volumes cannot shrink, and only\
            \ storage.replacement: Rolling replaces them"
          rule: "quantity(self.spec.storage.size).compareTo(quantity(oldSelf.spec.storage.size))\
            \ >= 0 || self.spec.storage.replacement == 'Rolling' || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.data) || quantity(self.spec.storage.size).compareTo(quantity(self.status.volumes.data))\
            \ >= 0"
        - fieldPath: ".spec.storage.log.size"
          message: "must not be less than before: volumes cannot shrink, and only\
            \ storage.replacement: Rolling replaces them"
          rule: "!has(self.spec.storage.log) || !has(oldSelf.spec.storage.log) ||\
            \ quantity(self.spec.storage.log.size).compareTo(quantity(oldSelf.spec.storage.log.size))\
            \ >= 0 || self.spec.storage.replacement == 'Rolling' || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.log) || quantity(self.spec.storage.log.size).compareTo(quantity(self.status.volumes.log))\
            \ >= 0"
        - fieldPath: ".spec.storage.storageClassName"
          message: "storageClassName cannot change while the volumes exist: replacement:\
            \ Rolling gives the servers other volumes"
          rule: "has(self.spec.storage.storageClassName) == has(oldSelf.spec.storage.storageClassName)\
            \ && (!has(self.spec.storage.storageClassName) || self.spec.storage.storageClassName\
            \ == oldSelf.spec.storage.storageClassName) || (has(self.spec.storage.storageClassName)\
            \ && self.spec.storage.replacement == 'Rolling') || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.data)"
        - fieldPath: ".spec.storage.log.storageClassName"
          message: "storageClassName cannot change while the volumes exist: replacement:\
            \ Rolling gives the servers other volumes"
          rule: "!has(self.spec.storage.log) || !has(oldSelf.spec.storage.log) ||\
            \ has(self.spec.storage.log.storageClassName) == has(oldSelf.spec.storage.log.storageClassName)\
            \ && (!has(self.spec.storage.log.storageClassName) || self.spec.storage.log.storageClassName\
            \ == oldSelf.spec.storage.log.storageClassName) || (has(self.spec.storage.log.storageClassName)\
            \ && self.spec.storage.replacement == 'Rolling') || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.log)"
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: ".spec.observers"
      name: "Observers"
      priority: 1
      type: "integer"
    - jsonPath: ".spec.version"
      name: "Version"
      type: "string"
    - jsonPath: ".spec.voters"
      name: "Voters"
      type: "integer"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.leader"
      name: "Leader"
      type: "integer"
    - jsonPath: ".status.rollout.gate"
      name: "Gate"
      type: "string"
    - jsonPath: ".status.rollout.reason"
      name: "Rollout"
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              adopt:
                description: "Layout of an existing StatefulSet with the name of this\
                  \ resource, which ensembled adopts. Written by \"ensembled adopt\"\
                  ; cannot be changed."
                properties:
                  budget:
                    description: "Name of the PodDisruptionBudget, if there is one."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  clientService:
                    description: "Name of the Service that clients use."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  data:
                    description: "Where the snapshots are."
                    properties:
                      claimTemplate:
                        description: "Name of the claim template of the StatefulSet."
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                        type: "string"
                      path:
                        default: ""
                        description: "Path of the directory in the volume, without\
                          \ a leading slash. Defaults to the whole volume."
                        maxLength: 255
                        pattern: "^([A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*)?$"
                        type: "string"
                    required:
                    - "claimTemplate"
                    type: "object"
                  firstId:
                    default: 1
                    description: "Id (myid) of the server in the first pod. The id\
                      \ increases by 1 with each pod."
                    maximum: 200.0
                    minimum: 0.0
                    type: "integer"
                  headlessService:
                    description: "Name of the headless Service, spec.serviceName of\
                      \ the StatefulSet."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  log:
                    description: "Where the transaction log is, if it is not in the\
                      \ directory of the snapshots."
                    properties:
                      claimTemplate:
                        description: "Name of the claim template of the StatefulSet."
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                        type: "string"
                      path:
                        default: ""
                        description: "Path of the directory in the volume, without\
                          \ a leading slash. Defaults to the whole volume."
                        maxLength: 255
                        pattern: "^([A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*)?$"
                        type: "string"
                    required:
                    - "claimTemplate"
                    type: "object"
                  observers:
                    default: 0
                    description: "Number of observers when the ensemble was adopted."
                    maximum: 49.0
                    minimum: 0.0
                    type: "integer"
                  ports:
                    default:
                      client: 2181
                      quorum: 2888
                      election: 3888
                    description: "Ports of the servers, if they are not ZooKeeper's\
                      \ usual ports."
                    properties:
                      client:
                        default: 2181
                        description: "Port for clients without TLS."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                      election:
                        default: 3888
                        description: "Port for leader elections."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                      quorum:
                        default: 2888
                        description: "Port of the leader, for the other servers."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "must be different from each other, and not 2182, which\
                        \ the server uses itself"
                      rule: "self.client != self.quorum && self.client != self.election\
                        \ && self.quorum != self.election && !(2182 in [self.client,\
                        \ self.quorum, self.election])"
                  selector:
                    additionalProperties:
                      type: "string"
                    description: "Labels by which the StatefulSet selects its pods."
                    maxProperties: 16
                    minProperties: 1
                    type: "object"
                  voters:
                    description: "Number of voters when the ensemble was adopted."
                    maximum: 49.0
                    minimum: 1.0
                    type: "integer"
                  votes:
                    description: "Groups and weights of the voters when the ensemble\
                      \ was adopted, as in group.1=1:2:3 and weight.1=2."
                    items:
                      maxLength: 256
                      pattern: "^(group|weight)\\.[0-9]{1,9}=[0-9]{1,7}(:[0-9]{1,4})*$"
                      type: "string"
                    maxItems: 100
                    type: "array"
                required:
                - "clientService"
                - "data"
                - "headlessService"
                - "selector"
                - "voters"
                type: "object"
                x-kubernetes-validations:
                - message: "is immutable: clients and volumes depend on it"
                  rule: "self == oldSelf"
              allow:
                default:
                  evenVoters: false
                  manyVoters: false
                  downgrade: false
                description: "Settings that are refused unless allowed here."
                properties:
                  downgrade:
                    default: false
                    description: "Allows an older minor version of ZooKeeper after\
                      \ all servers have run a newer one."
                    type: "boolean"
                  evenVoters:
                    default: false
                    description: "Allows an even number of voters, which tolerates\
                      \ no more failures than one voter less."
                    type: "boolean"
                  manyVoters:
                    default: false
                    description: "Allows more than 7 voters. Each write waits for\
                      \ a majority of them."
                    type: "boolean"
                type: "object"
              backup:
                description: "Backups of the data, each of which a server has started\
                  \ from; {} is enough. There are none if this is not set."
                properties:
                  cron:
                    default: "0 3 * * *"
                    description: "Schedule on which a backup begins, in cron format\
                      \ with five fields. Defaults to once a day, at 3:00."
                    maxLength: 128
                    type: "string"
                  destination:
                    default: "default"
                    description: "Destination of the backups, by the name that the\
                      \ installation of ensembled gives it."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  keep:
                    default:
                      last: 3
                      daily: 7
                      weekly: 4
                    description: "Backups that are kept; the newest one always is."
                    properties:
                      daily:
                        default: 7
                        description: "Number of days of which the newest backup is\
                          \ kept."
                        maximum: 31.0
                        minimum: 0.0
                        type: "integer"
                      last:
                        default: 3
                        description: "Number of the newest backups that are kept."
                        maximum: 50.0
                        minimum: 1.0
                        type: "integer"
                      weekly:
                        default: 4
                        description: "Number of weeks of which the newest backup is\
                          \ kept."
                        maximum: 53.0
                        minimum: 0.0
                        type: "integer"
                    type: "object"
                  timeZone:
                    default: "UTC"
                    description: "IANA time zone of the schedule, such as Europe/Berlin.\
                      \ Defaults to UTC."
                    maxLength: 64
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".cron"
                  message: "cron must have five fields: minute, hour, day of the month,\
                    \ month and day of the week"
                  rule: "self.cron.matches('^\\\\s*\\\\S+(\\\\s+\\\\S+){4}\\\\s*$')"
              budget:
                default:
                  maxUnavailable: 1
                description: "PodDisruptionBudget of the ensemble."
                properties:
                  maxUnavailable:
                    default: 1
                    description: "Maximum number of servers that may be unavailable\
                      \ because of voluntary disruptions. 0 allows no restarts."
                    maximum: 24.0
                    minimum: 0.0
                    type: "integer"
                type: "object"
              chroots:
                description: "Znodes that clients use as their chroot, such as /solr.\
                  \ Each is created once, with the ACL of its parent, and never deleted."
                items:
                  maxLength: 255
                  type: "string"
                maxItems: 64
                type: "array"
              config:
                additionalProperties:
                  maxItems: 0
                  maxLength: 4096
                  maxProperties: 0
                  x-kubernetes-preserve-unknown-fields: true
                description: "Settings of zoo.cfg, by the names that ZooKeeper documents.\
                  \ Values are strings, numbers or booleans. Keys that ensembled owns\
                  \ must have its value. group.N and weight.N set the groups and weights\
                  \ of the voters."
                maxProperties: 256
                type: "object"
              credentials:
                default:
                  rotation: 0
                  users: false
                description: "The super user, which only ensembled uses, and the users\
                  \ of clients."
                properties:
                  rotation:
                    default: 0
                    description: "Increase to generate a new password, which restarts\
                      \ the servers. A decrease has no effect."
                    minimum: 0.0
                    type: "integer"
                  users:
                    default: false
                    description: "Whether clients can log in by SASL (DIGEST-MD5).\
                      \ Requires the Secret <name>-users, whose keys are the names\
                      \ of the users, and whose values are their passwords."
                    type: "boolean"
                type: "object"
              deletionPolicy:
                description: "Whether the ensemble keeps running (Orphan) or is deleted\
                  \ (Delete) when its file is removed from the repository. Volumes\
                  \ are deleted only if storage.deletionPolicy is also Delete."
                enum:
                - "Delete"
                - "Orphan"
                type: "string"
              image:
                description: "Container image of the servers. Defaults to docker.io/library/zookeeper:<version>."
                maxLength: 512
                pattern: "^([A-Za-z0-9.-]+(:[0-9]+)?/)?[a-z0-9]+([._/-]+[a-z0-9]+)*(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?(@sha256:[0-9a-f]{64})?$"
                type: "string"
              jvm:
                default:
                  heap: "512Mi"
                  options: []
                description: "Settings of the Java virtual machine of the servers."
                properties:
                  heap:
                    default: "512Mi"
                    description: "Initial and maximum size of the heap, such as 1Gi."
                    maxLength: 20
                    pattern: "^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$"
                    type: "string"
                  options:
                    description: "Additional options of the JVM, each beginning with\
                      \ a dash. Must not set the heap size."
                    items:
                      maxLength: 1024
                      pattern: "^-[^\\s]+$"
                      type: "string"
                    maxItems: 64
                    type: "array"
                type: "object"
              metrics:
                description: "ZooKeeper's own metrics for Prometheus. The servers\
                  \ export them if this is set; {} is enough."
                properties:
                  port:
                    default: 7000
                    description: "Port of the metrics, which are answered at /metrics\
                      \ over HTTP."
                    maximum: 65535.0
                    minimum: 1024.0
                    type: "integer"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".port"
                  message: "must not be 2181, 2888 or 3888, which the server uses\
                    \ itself"
                  rule: "!(self.port in [2181, 2888, 3888])"
              networkPolicy:
                description: "NetworkPolicy of the ensemble, which limits who may\
                  \ connect to the servers; {} is enough. There is none if this is\
                  \ not set."
                properties:
                  clients:
                    description: "Peers that may connect to the ports for clients.\
                      \ Everything may, if it is empty."
                    items:
                      properties:
                        ipBlock:
                          description: "Addresses outside of the cluster."
                          properties:
                            cidr:
                              description: "Range of addresses, such as 192.0.2.0/24."
                              maxLength: 49
                              pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                              type: "string"
                            except:
                              description: "Ranges within it that are left out."
                              items:
                                maxLength: 49
                                pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                                type: "string"
                              maxItems: 64
                              type: "array"
                          required:
                          - "cidr"
                          type: "object"
                        namespaceSelector:
                          description: "Selects namespaces by their labels; {} selects\
                            \ all."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                        podSelector:
                          description: "Selects pods by their labels: in the namespace\
                            \ of the ensemble, or in the namespaces that namespaceSelector\
                            \ selects."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "must have podSelector, namespaceSelector or both;\
                          \ or else ipBlock"
                        rule: "has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))"
                    maxItems: 64
                    type: "array"
                  metrics:
                    description: "Peers that may read spec.metrics. Everything may,\
                      \ if it is empty."
                    items:
                      properties:
                        ipBlock:
                          description: "Addresses outside of the cluster."
                          properties:
                            cidr:
                              description: "Range of addresses, such as 192.0.2.0/24."
                              maxLength: 49
                              pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                              type: "string"
                            except:
                              description: "Ranges within it that are left out."
                              items:
                                maxLength: 49
                                pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                                type: "string"
                              maxItems: 64
                              type: "array"
                          required:
                          - "cidr"
                          type: "object"
                        namespaceSelector:
                          description: "Selects namespaces by their labels; {} selects\
                            \ all."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                        podSelector:
                          description: "Selects pods by their labels: in the namespace\
                            \ of the ensemble, or in the namespaces that namespaceSelector\
                            \ selects."
                          properties:
                            matchExpressions:
                              description: "Conditions that the labels of an object\
                                \ must meet."
                              items:
                                properties:
                                  key:
                                    description: "Key of the label."
                                    maxLength: 317
                                    pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                                    type: "string"
                                  operator:
                                    description: "Whether the label has one of the\
                                      \ values (In) or none of them (NotIn), or exists\
                                      \ with any value (Exists) or not at all (DoesNotExist)."
                                    enum:
                                    - "DoesNotExist"
                                    - "Exists"
                                    - "In"
                                    - "NotIn"
                                    type: "string"
                                  values:
                                    description: "Values for In and NotIn."
                                    items:
                                      maxLength: 63
                                      type: "string"
                                    maxItems: 64
                                    type: "array"
                                required:
                                - "key"
                                - "operator"
                                type: "object"
                              maxItems: 32
                              type: "array"
                            matchLabels:
                              additionalProperties:
                                type: "string"
                              description: "Labels that an object must have."
                              maxProperties: 32
                              type: "object"
                          type: "object"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "must have podSelector, namespaceSelector or both;\
                          \ or else ipBlock"
                        rule: "has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))"
                    maxItems: 64
                    type: "array"
                type: "object"
              observers:
                default: 0
                description: "Number of observers: servers that serve clients and\
                  \ do not vote."
                maximum: 49.0
                minimum: 0.0
                type: "integer"
              placement:
                default:
                  spreadBy:
                  - "kubernetes.io/hostname"
                  - "topology.kubernetes.io/zone"
                  required: false
                description: "How the servers are spread over nodes and zones."
                properties:
                  rebalance:
                    description: "Whether a follower is evicted when the loss of one\
                      \ node or zone would cost the quorum, and it can run elsewhere.\
                      \ Defaults to true."
                    type: "boolean"
                  required:
                    default: false
                    description: "Whether spreading is required: a server that cannot\
                      \ be spread stays pending."
                    type: "boolean"
                  spreadBy:
                    description: "Keys of node labels over whose values the servers\
                      \ are spread. Defaults to kubernetes.io/hostname and topology.kubernetes.io/zone."
                    items:
                      maxLength: 317
                      pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$"
                      type: "string"
                    maxItems: 8
                    type: "array"
                type: "object"
              podTemplate:
                description: "PodTemplateSpec that is merged over the generated one,\
                  \ for labels, affinity, tolerations, sidecars and resources."
                type: "object"
                x-kubernetes-preserve-unknown-fields: true
              podTemplateUnset:
                description: "Paths of defaults to remove from the generated pod template,\
                  \ such as spec.securityContext.runAsUser. In a file, a null in podTemplate\
                  \ has the same effect."
                items:
                  maxLength: 128
                  type: "string"
                maxItems: 32
                type: "array"
              restore:
                description: "Backup from which the ensemble begins, instead of empty.\
                  \ Has no meaning once it has served."
                properties:
                  backup:
                    default: "latest"
                    description: "Backup to begin with: latest, or a time such as\
                      \ 2026-12-24T03:00:00Z, of which the newest backup until then\
                      \ is taken."
                    maxLength: 32
                    pattern: "^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2}))$"
                    type: "string"
                  destination:
                    default: "default"
                    description: "Destination in which the backup is, by the name\
                      \ that the installation of ensembled gives it."
                    maxLength: 63
                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  ensemble:
                    description: "Ensemble whose backup it is, as namespace/name.\
                      \ Defaults to the namespace and the name of this one."
                    maxLength: 317
                    pattern: "^[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}$"
                    type: "string"
                type: "object"
              rollout:
                default:
                  paused: false
                  settle: "5s"
                  soak: "1m"
                  windows: []
                  approval: "None"
                  handOffLeader: false
                description: "How changes are rolled out to the servers."
                properties:
                  approval:
                    default: "None"
                    description: "Restarts that require the approval of a person:\
                      \ None, Leader (restarts of the leader) or Always."
                    enum:
                    - "Always"
                    - "Leader"
                    - "None"
                    type: "string"
                  handOffLeader:
                    default: false
                    description: "Whether another server is made the leader before\
                      \ the leader is restarted."
                    type: "boolean"
                  paused:
                    default: false
                    description: "Whether the rollout is paused. While it is paused,\
                      \ no server is restarted."
                    type: "boolean"
                  progressDeadline:
                    description: "Time after which a member that has not come back\
                      \ stalls the rollout, such as 5m."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                  settle:
                    default: "5s"
                    description: "Settle period: time for which all members must have\
                      \ been healthy before the next member is restarted, such as\
                      \ 5s."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                  soak:
                    default: "1m"
                    description: "Soak period: time for which the first member of\
                      \ another ZooKeeper version must have served before the second\
                      \ one follows, such as 1m."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                  windows:
                    description: "Maintenance windows in which healthy members may\
                      \ be restarted and the membership may change. Without windows,\
                      \ this is allowed at any time."
                    items:
                      properties:
                        cron:
                          description: "Schedule on which the window opens, in cron\
                            \ format with five fields, such as 0 2 * * 1-5."
                          maxLength: 128
                          type: "string"
                        duration:
                          description: "Time for which the window stays open, such\
                            \ as 2h. At most 168h (7 days)."
                          maxLength: 28
                          minLength: 2
                          pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                          type: "string"
                        timeZone:
                          default: "UTC"
                          description: "IANA time zone of the schedule, such as Europe/Berlin.\
                            \ Defaults to UTC."
                          maxLength: 64
                          type: "string"
                      required:
                      - "cron"
                      - "duration"
                      type: "object"
                      x-kubernetes-validations:
                      - fieldPath: ".cron"
                        message: "cron must have five fields: minute, hour, day of\
                          \ the month, month and day of the week"
                        rule: "self.cron.matches('^\\\\s*\\\\S+(\\\\s+\\\\S+){4}\\\
                          \\s*$')"
                      - fieldPath: ".duration"
                        message: "duration must be longer than 0 and at most 168h\
                          \ (7 days)"
                        rule: "duration(self.duration) > duration('0s') && duration(self.duration)\
                          \ <= duration('168h')"
                    maxItems: 32
                    type: "array"
                  memberTimeout:
                    description: "Former name of progressDeadline, read where that\
                      \ is not set."
                    maxLength: 28
                    minLength: 2
                    pattern: "^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?([0-9]{1,6}ms)?$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".progressDeadline"
                  message: "progressDeadline must be longer than settle"
                  rule: "!has(self.progressDeadline) || duration(self.progressDeadline)\
                    \ > duration(self.settle)"
              service:
                description: "The Service for clients."
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Additional annotations of the Service."
                    maxProperties: 32
                    type: "object"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Additional labels of the Service."
                    maxProperties: 32
                    type: "object"
                  loadBalancerSourceRanges:
                    description: "Address ranges that may connect through the load\
                      \ balancer, such as 192.0.2.0/24. All may, if it is empty."
                    items:
                      maxLength: 49
                      pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$"
                      type: "string"
                    maxItems: 64
                    type: "array"
                  type:
                    default: "ClusterIP"
                    description: "Type of the Service. NodePort and LoadBalancer expose\
                      \ the ensemble outside the cluster, which the installation must\
                      \ allow."
                    enum:
                    - "ClusterIP"
                    - "LoadBalancer"
                    - "NodePort"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".loadBalancerSourceRanges"
                  message: "requires the type LoadBalancer"
                  rule: "!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges)\
                    \ == 0 || self.type == 'LoadBalancer'"
              stopped:
                description: "Whether all servers are stopped, which is an outage.\
                  \ Volumes, Services and the membership are kept. Remove the field\
                  \ to start the servers again."
                type: "boolean"
              storage:
                default:
                  size: "10Gi"
                  replacement: "None"
                description: "Persistent storage of each server."
                properties:
                  deletionPolicy:
                    description: "Whether volumes are kept (Orphan) or deleted (Delete)\
                      \ when their members are removed by a scale down, or when the\
                      \ ensemble is deleted according to spec.deletionPolicy."
                    enum:
                    - "Delete"
                    - "Orphan"
                    type: "string"
                  log:
                    description: "Separate volume for the transaction log. Can be\
                      \ added and removed."
                    properties:
                      size:
                        description: "Size of the volume. Can be increased; decreased\
                          \ only with replacement: Rolling."
                        maxLength: 20
                        pattern: "^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$"
                        type: "string"
                      storageClassName:
                        description: "Name of the StorageClass. Can be changed while\
                          \ no volume exists, and with replacement: Rolling. Defaults\
                          \ to the default StorageClass of the cluster."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                        type: "string"
                    required:
                    - "size"
                    type: "object"
                  replacement:
                    default: "None"
                    description: "Whether servers get other volumes, one server at\
                      \ a time, where a volume cannot become what the spec asks for\
                      \ (Rolling), or such a change is refused (None)."
                    enum:
                    - "None"
                    - "Rolling"
                    type: "string"
                  size:
                    default: "10Gi"
                    description: "Size of the volume for snapshots, and for the transaction\
                      \ log unless log is set. Can be increased; decreased only with\
                      \ replacement: Rolling."
                    maxLength: 20
                    pattern: "^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$"
                    type: "string"
                  storageClassName:
                    description: "Name of the StorageClass. Can be changed while no\
                      \ volume exists, and with replacement: Rolling. Defaults to\
                      \ the default StorageClass of the cluster."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                    type: "string"
                  deletion:
                    description: "Former name of deletionPolicy, read where that is\
                      \ not set."
                    enum:
                    - "Delete"
                    - "Orphan"
                    type: "string"
                type: "object"
              tls:
                default:
                  quorum: false
                description: "Encrypted connections."
                properties:
                  client:
                    description: "Port for encrypted connections of clients; {} is\
                      \ enough. Requires the Secret <name>-client-tls with tls.crt\
                      \ and tls.key."
                    properties:
                      authentication:
                        default: "None"
                        description: "Whether clients identify themselves by a certificate:\
                          \ not at all (None), if they have one (Want), or always\
                          \ (Need). ca.crt in the Secret has the CAs whose certificates\
                          \ are accepted."
                        enum:
                        - "Need"
                        - "None"
                        - "Want"
                        type: "string"
                      port:
                        default: 2281
                        description: "Port of the servers and of the Services."
                        maximum: 65535.0
                        minimum: 1024.0
                        type: "integer"
                      required:
                        default: false
                        description: "Whether clients have to use this port. Port\
                          \ 2181 is then closed, as soon as no client is connected\
                          \ to it."
                        type: "boolean"
                    type: "object"
                    x-kubernetes-validations:
                    - fieldPath: ".port"
                      message: "must not be 2181, 2182, 2888 or 3888, which the server\
                        \ uses itself"
                      rule: "!(self.port in [2181, 2182, 2888, 3888])"
                  quorum:
                    default: false
                    description: "Whether the servers encrypt their connections to\
                      \ each other. Requires the Secret <name>-quorum-tls with tls.crt,\
                      \ tls.key and ca.crt. The servers are restarted three times."
                    type: "boolean"
                type: "object"
              version:
                description: "Version of ZooKeeper, such as 3.9.5. Determines how\
                  \ the spec is validated, and the default image."
                maxLength: 32
                pattern: "^[0-9]{1,3}\\.[0-9]{1,3}\\.[0-9]{1,3}(-[A-Za-z0-9.]{1,20})?$"
                type: "string"
              voters:
                description: "Number of voters: 1 (for development), 3, 5 or 7. Other\
                  \ numbers require allow.evenVoters or allow.manyVoters."
                maximum: 49.0
                minimum: 1.0
                type: "integer"
              deletion:
                description: "Former name of deletionPolicy, read where that is not\
                  \ set."
                enum:
                - "Delete"
                - "Orphan"
                type: "string"
            required:
            - "version"
            - "voters"
            type: "object"
            x-kubernetes-validations:
            - fieldPath: ".version"
              message: "3.9.3 can lose data (ZOOKEEPER-4925): use 3.9.4 or later"
              rule: "self.version != '3.9.3'"
            - fieldPath: ".voters"
              message: "must be odd: with 2 voters, the ensemble stops serving when\
                \ either of them fails; allow.evenVoters allows it"
              rule: "self.voters != 2 || self.allow.evenVoters"
            - fieldPath: ".voters"
              message: "must be odd: an even number of voters tolerates no more failures\
                \ than one voter less; allow.evenVoters allows it"
              rule: "self.voters % 2 == 1 || self.voters == 2 || self.allow.evenVoters"
            - fieldPath: ".voters"
              message: "must be at most 7: each write waits for a majority of the\
                \ voters, and observers serve reads without slowing down writes; allow.manyVoters\
                \ allows more"
              rule: "self.voters <= 7 || self.allow.manyVoters"
            - fieldPath: ".observers"
              message: "voters and observers together must be at most 50"
              rule: "self.voters + self.observers <= 50"
            - fieldPath: ".budget.maxUnavailable"
              message: "must leave a quorum of the voters available"
              rule: "self.budget.maxUnavailable <= (self.voters > 3 ? (self.voters\
                \ - 1) / 2 : 1)"
            - fieldPath: ".adopt"
              message: "cannot be added or removed after creation: clients and volumes\
                \ depend on the layout"
              rule: "has(self.adopt) == has(oldSelf.adopt)"
          status:
            properties:
              backup:
                description: "Backups of the ensemble. Absent if the spec asks for\
                  \ none."
                properties:
                  backups:
                    description: "Backups in the destination, the newest one last."
                    items:
                      properties:
                        bytes:
                          description: "Size in the destination, in bytes."
                          type: "integer"
                        rollback:
                          description: "Time of the backup to which the ensemble was\
                            \ about to be rolled back."
                          type: "string"
                        seconds:
                          description: "Seconds that it took."
                          type: "integer"
                        stop:
                          description: "Generation of the spec that was about to stop\
                            \ the ensemble."
                          type: "integer"
                        time:
                          description: "Time at which the backup began, by which it\
                            \ is named."
                          type: "string"
                        upgrade:
                          description: "Version of ZooKeeper before whose upgrade\
                            \ the backup was made."
                          type: "string"
                        version:
                          description: "Version of ZooKeeper that wrote the backup."
                          type: "string"
                        znodes:
                          description: "Number of znodes."
                          type: "integer"
                        zxid:
                          description: "Id of the last transaction (zxid) in the backup,\
                            \ in hexadecimal."
                          type: "string"
                      required:
                      - "time"
                      type: "object"
                    type: "array"
                  failed:
                    description: "The last attempt, if it failed."
                    properties:
                      attempts:
                        description: "Number of attempts that failed in a row."
                        type: "integer"
                      message:
                        description: "Why, and what to do."
                        type: "string"
                      time:
                        description: "Time at which the attempt failed."
                        type: "string"
                    type: "object"
                  handledRequest:
                    description: "Value of the last request for a backup that was\
                      \ handled."
                    type: "string"
                  running:
                    description: "Time since which a backup is being made. Absent\
                      \ if none is."
                    type: "string"
                type: "object"
              bootstrapped:
                description: "Whether the ensemble has served at least once."
                type: "boolean"
              conditions:
                description: "Conditions Ready, Reconciling, Stalled (as defined by\
                  \ kstatus) and Available."
                items:
                  properties:
                    lastTransitionTime:
                      type: "string"
                    message:
                      type: "string"
                    observedGeneration:
                      type: "integer"
                    reason:
                      type: "string"
                    status:
                      type: "string"
                    type:
                      type: "string"
                  required:
                  - "status"
                  - "type"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "type"
                x-kubernetes-list-type: "map"
              configVersion:
                description: "Version of the committed configuration, in hexadecimal."
                type: "string"
              connection:
                description: "Connection strings for clients. Absent until a server\
                  \ has served."
                properties:
                  servers:
                    description: "Host and port of each server, comma-separated. Absent\
                      \ if clients must use TLS."
                    type: "string"
                  service:
                    description: "Host and port of the Service. Absent if clients\
                      \ must use TLS."
                    type: "string"
                  tlsServers:
                    description: "Host and TLS port of each server, comma-separated.\
                      \ Absent without client TLS."
                    type: "string"
                  tlsService:
                    description: "Host and TLS port of the Service. Absent without\
                      \ client TLS."
                    type: "string"
                type: "object"
              driftRepairs:
                description: "Number of times that an object was restored after another\
                  \ manager had changed it."
                type: "integer"
              leader:
                description: "Id of the leader."
                type: "integer"
              members:
                description: "Status of each member."
                items:
                  properties:
                    drift:
                      description: "Differences between the running server and the\
                        \ spec that its revision does not explain."
                      type: "string"
                    driftOf:
                      description: "UID of the instance in which this difference was\
                        \ first observed."
                      type: "string"
                    id:
                      description: "Id of the server (myid)."
                      type: "integer"
                    name:
                      description: "Name of the pod or process."
                      type: "string"
                    node:
                      description: "Node on which the pod is scheduled."
                      type: "string"
                    ready:
                      description: "Whether the instance is ready to receive clients."
                      type: "boolean"
                    revision:
                      description: "Revision of the pod template of the instance."
                      type: "string"
                    role:
                      description: "Role that the server reports, or its state if\
                        \ it is not serving."
                      type: "string"
                    since:
                      description: "Time at which the member entered this role or\
                        \ state."
                      type: "string"
                    zxid:
                      description: "Id of the last transaction (zxid) that the server\
                        \ reported, in hexadecimal."
                      type: "string"
                  required:
                  - "id"
                  type: "object"
                type: "array"
                x-kubernetes-list-map-keys:
                - "id"
                x-kubernetes-list-type: "map"
              memory:
                description: "State of the rollout that cannot be observed."
                properties:
                  bootstrapObservers:
                    description: "Number of observers of the bootstrap."
                    type: "integer"
                  bootstrapVoters:
                    description: "Number of voters of the bootstrap."
                    type: "integer"
                  chroots:
                    description: "Chroots of the spec that were created, or found\
                      \ to exist."
                    items:
                      type: "string"
                    type: "array"
                  failedSanityTest:
                    description: "The failing sanity test. Absent if the last one\
                      \ passed."
                    properties:
                      fingerprint:
                        description: "Fingerprint of the servers that the sanity test\
                          \ covers."
                        type: "string"
                      member:
                        description: "Id of the server through which the sanity test\
                          \ last failed."
                        type: "integer"
                      refused:
                        description: "Whether the server refused the request, as opposed\
                          \ to giving no answer."
                        type: "boolean"
                      since:
                        description: "Time of the first failure for these servers."
                        type: "string"
                    type: "object"
                  handledRequest:
                    description: "Value of the last request to reconcile now that\
                      \ was handled."
                    type: "string"
                  handledRestore:
                    description: "Value of the last request to restore a backup that\
                      \ was handled."
                    type: "string"
                  lostVolumes:
                    description: "PVCs whose nodes were deleted since the voters were\
                      \ last spread."
                    items:
                      properties:
                        claim:
                          description: "Name of the PVC."
                          type: "string"
                        node:
                          description: "Name of the deleted node."
                          type: "string"
                      required:
                      - "claim"
                      - "node"
                      type: "object"
                    type: "array"
                  pendingTemplate:
                    description: "Digest of the pod template that waits for its release.\
                      \ Absent if none does."
                    type: "string"
                  rebalance:
                    description: "The placement that is not rebalanced again. Absent\
                      \ once it has improved."
                    properties:
                      crowding:
                        description: "How crowded the voters were before; 0 is fault\
                          \ tolerant."
                        type: "integer"
                      fingerprint:
                        description: "Fingerprint of the other pods, the spec and\
                          \ the last request to reconcile."
                        type: "string"
                      instance:
                        description: "UID of the evicted pod."
                        type: "string"
                      member:
                        description: "Id of the evicted server. Absent if the placement\
                          \ is older than this daemon version."
                        type: "integer"
                    type: "object"
                  recovering:
                    description: "Recovery from a surviving member that is in progress.\
                      \ Absent if none is."
                    properties:
                      copy:
                        description: "Id of a member that has this data already. Absent\
                          \ until all others have it."
                        type: "integer"
                      survivor:
                        description: "Id of the member whose data the ensemble gets."
                        type: "integer"
                    required:
                    - "survivor"
                    type: "object"
                  restoring:
                    description: "Backup that is being restored. Absent if none is."
                    properties:
                      backup:
                        default: "latest"
                        description: "Backup to begin with: latest, or a time such\
                          \ as 2026-12-24T03:00:00Z, of which the newest backup until\
                          \ then is taken."
                        maxLength: 32
                        pattern: "^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2}))$"
                        type: "string"
                      destination:
                        default: "default"
                        description: "Destination in which the backup is, by the name\
                          \ that the installation of ensembled gives it."
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      ensemble:
                        description: "Ensemble whose backup it is, as namespace/name.\
                          \ Defaults to the namespace and the name of this one."
                        maxLength: 317
                        pattern: "^[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}$"
                        type: "string"
                    type: "object"
                  rollback:
                    description: "The last rollback to a backup."
                    properties:
                      done:
                        description: "Whether the volumes have the backup."
                        type: "boolean"
                      failure:
                        description: "Why the rollback was rejected or cancelled.\
                          \ No data was changed then."
                        type: "string"
                      request:
                        description: "Value of the request."
                        type: "string"
                      since:
                        description: "Time at which the daemon read the request."
                        type: "string"
                      to:
                        description: "Backup to roll back to. Absent if the request\
                          \ was rejected."
                        properties:
                          backup:
                            default: "latest"
                            description: "Backup to begin with: latest, or a time\
                              \ such as 2026-12-24T03:00:00Z, of which the newest\
                              \ backup until then is taken."
                            maxLength: 32
                            pattern: "^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2}))$"
                            type: "string"
                          destination:
                            default: "default"
                            description: "Destination in which the backup is, by the\
                              \ name that the installation of ensembled gives it."
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                            type: "string"
                          ensemble:
                            description: "Ensemble whose backup it is, as namespace/name.\
                              \ Defaults to the namespace and the name of this one."
                            maxLength: 317
                            pattern: "^[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}$"
                            type: "string"
                        type: "object"
                      undo:
                        description: "Time of the backup of the data before the rollback,\
                          \ which undoes it."
                        type: "string"
                    type: "object"
                  sanityTestedRevision:
                    description: "Last revision at which the whole ensemble passed\
                      \ a sanity test."
                    type: "string"
                  snapshotFor:
                    description: "Version of ZooKeeper before whose upgrade the last\
                      \ snapshot was taken."
                    type: "string"
                  stopped:
                    description: "True while the servers are kept stopped for spec.stopped."
                    type: "boolean"
                  untouched:
                    description: "True while the restore has written no volume, and\
                      \ can be cancelled."
                    type: "boolean"
                  version:
                    description: "Version of ZooKeeper that every server ran when\
                      \ the last rollout was done."
                    type: "string"
                type: "object"
              observedGeneration:
                description: "Generation of the spec that this status was computed\
                  \ for."
                type: "integer"
              observers:
                description: "Ids of the observers in the committed configuration."
                items:
                  type: "integer"
                type: "array"
              rollout:
                description: "Status of the rollout: the current step, or the closed\
                  \ gate."
                properties:
                  gate:
                    description: "Name of the closed gate."
                    type: "string"
                  outdated:
                    description: "Number of members that do not run the wanted revision\
                      \ yet."
                    type: "integer"
                  reason:
                    description: "Reason of the step, or why the gate is closed."
                    type: "string"
                  since:
                    description: "Time at which this step began or this gate closed."
                    type: "string"
                  step:
                    description: "Step that is in progress."
                    type: "string"
                type: "object"
              sanityTested:
                description: "Fingerprint of the servers that the last successful\
                  \ sanity test covered."
                type: "string"
              source:
                description: "Source of the accepted spec."
                properties:
                  commit:
                    description: "Commit from which the spec was accepted."
                    type: "string"
                  installation:
                    description: "Installation, and source, that accepted the spec."
                    type: "string"
                  message:
                    description: "Why the state is not Synced, and what to do. Absent\
                      \ if it is Synced."
                    type: "string"
                  origin:
                    description: "Repository, directory and branch."
                    type: "string"
                  path:
                    description: "Path of the file in the repository."
                    type: "string"
                  removal:
                    description: "Removal that waits for a confirmation. Absent if\
                      \ none does."
                    properties:
                      commit:
                        description: "Commit that removes the ensemble; a confirmation\
                          \ names it."
                        type: "string"
                      deletes:
                        description: "Whether the ensemble is deleted once the removal\
                          \ is confirmed; if not, it is orphaned and keeps running."
                        type: "boolean"
                      ensembles:
                        description: "Number of ensembles that the commit removes."
                        type: "integer"
                    type: "object"
                  state:
                    description: "Synced, Held (the file is invalid or cannot be read),\
                      \ RemovalPending (the file was removed, and the removal waits\
                      \ for a confirmation), Orphaned (the file was removed) or Removed\
                      \ (the file was removed, and the ensemble is being deleted)."
                    type: "string"
                type: "object"
              volumes:
                description: "Sizes of the smallest volumes that servers use. Storage\
                  \ sizes cannot be decreased below them."
                properties:
                  data:
                    description: "Size of the smallest volume for snapshots."
                    maxLength: 20
                    type: "string"
                  log:
                    description: "Size of the smallest volume for the transaction\
                      \ log, if it is separate."
                    maxLength: 20
                    type: "string"
                type: "object"
              voters:
                description: "Ids of the voters in the committed configuration."
                items:
                  type: "integer"
                type: "array"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name must be a DNS label that begins with a letter, has at\
            \ most 52 characters and does not end in -headless: names of Services\
            \ and labels of pods contain it"
          rule: "self.metadata.name.size() <= 52 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')\
            \ && !self.metadata.name.endsWith('-headless')"
        - fieldPath: ".spec.storage.size"
          message: "must not be less than before: volumes cannot shrink, and only\
            \ storage.replacement: Rolling replaces them"
          rule: "quantity(self.spec.storage.size).compareTo(quantity(oldSelf.spec.storage.size))\
            \ >= 0 || self.spec.storage.replacement == 'Rolling' || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.data) || quantity(self.spec.storage.size).compareTo(quantity(self.status.volumes.data))\
            \ >= 0"
        - fieldPath: ".spec.storage.log.size"
          message: "must not be less than before: volumes cannot shrink, and only\
            \ storage.replacement: Rolling replaces them"
          rule: "!has(self.spec.storage.log) || !has(oldSelf.spec.storage.log) ||\
            \ quantity(self.spec.storage.log.size).compareTo(quantity(oldSelf.spec.storage.log.size))\
            \ >= 0 || self.spec.storage.replacement == 'Rolling' || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.log) || quantity(self.spec.storage.log.size).compareTo(quantity(self.status.volumes.log))\
            \ >= 0"
        - fieldPath: ".spec.storage.storageClassName"
          message: "storageClassName cannot change while the volumes exist: replacement:\
            \ Rolling gives the servers other volumes"
          rule: "has(self.spec.storage.storageClassName) == has(oldSelf.spec.storage.storageClassName)\
            \ && (!has(self.spec.storage.storageClassName) || self.spec.storage.storageClassName\
            \ == oldSelf.spec.storage.storageClassName) || (has(self.spec.storage.storageClassName)\
            \ && self.spec.storage.replacement == 'Rolling') || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.data)"
        - fieldPath: ".spec.storage.log.storageClassName"
          message: "storageClassName cannot change while the volumes exist: replacement:\
            \ Rolling gives the servers other volumes"
          rule: "!has(self.spec.storage.log) || !has(oldSelf.spec.storage.log) ||\
            \ has(self.spec.storage.log.storageClassName) == has(oldSelf.spec.storage.log.storageClassName)\
            \ && (!has(self.spec.storage.log.storageClassName) || self.spec.storage.log.storageClassName\
            \ == oldSelf.spec.storage.log.storageClassName) || (has(self.spec.storage.log.storageClassName)\
            \ && self.spec.storage.replacement == 'Rolling') || !has(self.status)\
            \ || !has(self.status.volumes) || !has(self.status.volumes.log)"
    served: true
    storage: false
    subresources:
      status: {}
