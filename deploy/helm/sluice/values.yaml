# docs/deploy/kubernetes.md explains how to install, scale and upgrade.

# The cluster and its objects are named RELEASE, or RELEASE-nameOverride, or fullnameOverride. Set one of these if the chart is a
# dependency. They can't change later.
nameOverride: ""
fullnameOverride: ""

image:
  # Required. Build the Dockerfile, and push the image to a registry of yours.
  repository: ""
  # The default is the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The default is derived from the namespace and the name of the cluster. It can't change later.
clusterId: ""
clusterDomain: cluster.local

# For new topics and the internal ones. min.insync.replicas is 2 from three replicas on.
replicationFactor: 3

# Lines of server.properties for all nodes, such as log.retention.hours: 72. A change restarts the pods, one after the other.
settings:
  sluice.balance.enable: true
  sluice.deleted.topic.retention.ms: "21600000"

# Topics that are created unless they exist, such as {name: orders, partitions: 12, settings: {cleanup.policy: compact}}.
topics: []

brokers:
  replicas: 3
  # Kubernetes refuses a later change of these. Enlarge the claims themselves instead.
  storage: {size: 20Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

controllers:
  # It can grow later, but not shrink.
  replicas: 3
  # If false, the first brokers are the controllers, and the values below are not used. It can't change later.
  separate: false
  storage: {size: 5Gi, className: ""}
  resources:
    requests: {cpu: 100m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

tls:
  # A Secret with tls.key, tls.crt and ca.crt. It turns on TLS for all listeners.
  secretName: ""

logins:
  # A Secret whose keys are users, and whose values are their passwords. It turns on logins and ACLs for all listeners.
  secretName: ""
  # The key with which nodes log in: node, or node.ANYTHING.
  nodeUser: node
  superUsers: [admin]

schemaRegistry:
  # Each broker serves it on port 8081, behind the Service for bootstrap.servers. It has the TLS and the logins of the cluster.
  enabled: false

console:
  # Each broker serves it on port 8080. It needs logins.secretName, a password or oidc.
  enabled: false
  readOnly: true
  # The address at which browsers reach it, such as https://tools.example.com/kafka. The Ingress and oidc need it.
  url: ""
  # Without a url: the path below which it is served, such as /kafka.
  path: ""
  # The broker to which the Service NAME-console leads. A change restarts no pod.
  broker: 0
  # With tls.secretName it serves HTTPS, unless this is true.
  plainHttp: false
  # The password of its user admin, for a cluster without logins.
  password: {secretName: "", secretKey: password}
  # Single sign-on. The other sluice.console.oidc.* go into settings.
  oidc:
    issuer: ""
    clientId: ""
    # The client secret, unless the client is public.
    secretName: ""
    secretKey: client-secret
    # Who may log in, such as "*@example.com". Empty means everybody at the provider.
    users: []
  service:
    type: ClusterIP
    annotations: {}
  # For the host and the path of the url.
  ingress:
    enabled: false
    className: ""
    annotations: {}
    tlsSecretName: ""

# A CronJob that backs up the cluster. Backups contain credentials, and are not encrypted.
backup:
  # Either s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX, or a PersistentVolumeClaim of yours.
  url: ""
  claimName: ""
  # For a url: a Secret with the key store.properties, which has sluice.remote.storage.*. Without it, the service account logs in.
  storeSecretName: ""
  # Such as "0 * * * *". Without it, only "kubectl create job NAME --from=cronjob/RELEASE-backup" makes a backup.
  schedule: ""
  # How many backups of this cluster stay. 0 keeps all.
  keep: 48
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}

# Lets a new installation begin with a backup. It is restored only if the volumes of all pods are empty.
restore:
  # A name such as 20260101T100000.000Z. It is a part of the cluster's id, and so is attempt. They can't change later.
  backup: ""
  # Raise it if this backup was restored before.
  attempt: 1
  # As for backup. All pods mount the claim. Empty both when the cluster runs.
  url: ""
  claimName: ""
  storeSecretName: ""
  # Sets retention.ms=-1 for all topics. Otherwise, the restore is refused if retention would delete restored records at once.
  keepOldRecords: false

# A Service for each broker, for clients outside of Kubernetes.
external:
  enabled: false
  # NodePort, LoadBalancer, or ClusterIP for TLS routes of your own.
  type: NodePort
  # What a broker advertises, such as "kafka-{id}.example.com". For NodePort, the default is the address of its machine.
  host: ""
  # For LoadBalancer and ClusterIP.
  port: 9094
  # For NodePort: the port of broker 0. The others have the next ones.
  firstNodePort: 30940
  # {id} is replaced here too.
  annotations: {}
  loadBalancerSourceRanges: []
  allowWithoutLogins: false

racks:
  # Makes a label of the machine the broker.rack. For that, the chart creates a ClusterRole that may get nodes.
  # Consumers with a client.rack then read in their own zone, unless "settings" has another replica.selector.class.
  enabled: false
  label: topology.kubernetes.io/zone

# What the scheduler does if it can't spread the pods evenly: ScheduleAnyway or DoNotSchedule.
spread:
  machines: ScheduleAnyway
  zones: ScheduleAnyway

stop:
  # How long a pod that is deleted goes on while the cluster can't do without it.
  waitSeconds: 120
  # How long the orderly stop may take after that.
  timeoutSeconds: 60

disruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # Who may reach the ports for clients, metrics and the console, as in "from" of a NetworkPolicy. An empty list means everybody.
  # Unless clients is set, that is everybody with logins.secretName, and only this namespace without it.
  # clients: [{podSelector: {}}, {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}]
  # Unless monitoring is set, it is only this namespace, because the metrics name topics and groups.
  # monitoring: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  console: []

podMonitor:
  # Needs the Prometheus Operator. If Prometheus runs in another namespace, name that in networkPolicy.monitoring.
  enabled: false
  interval: 15s
  labels: {}

serviceAccount:
  annotations: {}

pods:
  labels: {}
  annotations: {}
  priorityClassName: ""
  # On OpenShift, set the three ids to null.
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  # For the nodes only. Variables such as KAFKA_SLUICE_REGISTRY_PASSWORD are settings, and can come from Secrets.
  env: []
  volumes: []
  volumeMounts: []

# For the Jobs, the test and the init container.
hooks:
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}
