# Values that Bitnami's etcd chart also has keep their names and meanings. README.md explains the tasks.

# The number of members: 1, 3 or 5. Change it with `helm upgrade`, because `kubectl scale` does not change the membership.
replicaCount: 3

# Before an upgrade or a rollback to fewer members, a Job sets the desired cluster size and waits until the surplus members
# have left the cluster. If the Job fails, no pod is stopped.
shrinkHook:
  enabled: true
  # Helm's --timeout, five minutes by default, must be a minute longer than this.
  timeoutSeconds: 240
  # For the pods of all hooks and of `helm test`, for example to keep a service mesh from adding a container that never ends.
  podLabels: {}
  podAnnotations: {}

image:
  registry: localhost
  repository: quoin
  # The default is the chart's appVersion. A digest takes the place of the tag.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  # The names of image pull secrets.
  pullSecrets: []

nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local
initialClusterToken: quoin
# With "existing", members without data only join the cluster, and never start an empty one. That is the default from the first
# "helm upgrade" of a running release on, unless it restores or has no persistence. "new" allows an empty cluster again.
initialClusterState: ""
logLevel: info

# The leader priorities of the pods 0, 1, 2 and so on, such as [2, 1, 0]. Pods that are not listed have priority 1.
leaderPriorities: []

# How much history is kept. An empty retention keeps all of it, until the quota is reached.
autoCompactionMode: periodic
autoCompactionRetention: 24h

auth:
  rbac:
    # Turns authentication on before the first client is served.
    create: true
    # The default is a random password. It is used only to turn authentication on, and does not change root's password later.
    rootPassword: ""
    existingSecret: ""
    existingSecretPasswordKey: ""
  token:
    enabled: true
    # simple or jwt. The other values here are for jwt.
    type: simple
    signMethod: RS256
    ttl: 10m
    privateKey:
      filename: jwt-token.pem
      # The default is a generated key.
      existingSecret: ""

  # TLS for clients and between members. The certificate comes from existingSecret, useAutoTLS or certManager. Without any of them the
  # chart generates a CA, and issues a new certificate at each upgrade. Members read new certificates without a restart.
  client:
    secureTransport: false
    # Requires a certificate from each client.
    enableAuthentication: false
    existingSecret: ""
    # The keys in existingSecret. Setting caFilename also makes client certificates mandatory. If it is empty, ca.crt is used.
    certFilename: tls.crt
    certKeyFilename: tls.key
    caFilename: ""
    # Each member signs its own certificate, which nobody can verify.
    useAutoTLS: false
    certManager:
      # For example {kind: ClusterIssuer, name: internal}.
      issuerRef: {}
    # Further DNS names for a certificate from the chart or from cert-manager.
    extraNames: []
  # Anyone who can use the peer port can read and change all data.
  peer:
    secureTransport: true
    enableAuthentication: true
    existingSecret: ""
    certFilename: tls.crt
    certKeyFilename: tls.key
    caFilename: ""
    useAutoTLS: false
    certManager:
      issuerRef: {}

# The audit log (docs/guides/audit.md). Set `log` to enable it.
audit:
  # stdout, or a path on a volume that the member can write to.
  log: ""
  # Prefixes whose reads are recorded too.
  reads: []
  # The maximum total size of the audit log's files, in MiB.
  maxSize: 500

# The continuous backup. Set `url` or `existingClaim` to enable it.
backup:
  # s3://BUCKET/PREFIX?region=...
  url: ""
  # A claim that all members can mount at once. The backup is written to its directory "archive".
  existingClaim: ""
  # A secret with environment variables such as AWS_ACCESS_KEY_ID. For a workload identity, set serviceAccount.annotations instead.
  credentialsSecret: ""
  # A secret whose entry "backup.key" encrypts the archive.
  keySecret: ""
  retention: 168h
  interval: 1s
  baseInterval: 6h
  # How often the archive is verified. A verification needs as much memory as the member itself, in addition to the member's.
  verifyInterval: ""

# Starts a new cluster from an archive or a snapshot file. Members that have data, or find their cluster running, ignore this.
restore:
  enabled: false
  # A URL, or a path in the pods. The default is the archive of `backup`.
  from: ""
  # The default is the latest state.
  toTime: ""
  toRevision: 0
  timeline: ""
  # How much the revision of a snapshot file is raised, also for `startFromSnapshot`. The default is a billion, and 0 keeps the revision.
  bumpRevision: null

# The same as `restore`, for a snapshot file on a claim that all members can mount at once.
startFromSnapshot:
  enabled: false
  existingClaim: ""
  snapshotFilename: ""

# Settings for manual recovery. A pod reads them when it starts, and changing them does not restart any pod.
recovery:
  # Names of pods that wait in their init container "recovery", where you can run quoinutl.
  hold: []
  # To recover from a lost majority, set `survivor` to the pod that is to become the only member, and `index` to the Raft index
  # of its data. Both are ignored if the data is no longer at that index.
  survivor: ""
  index: 0
  # Resets root's password to the one in the secret, if the auth revision still equals this number.
  resetRootPasswordAt: 0

persistence:
  enabled: true
  # Empty for the default class, and "-" for none.
  storageClass: ""
  # Choose 10Gi or more if the data may fill the default quota of 2 GiB. For each GB of a full quota, a member uses up to 2.2 GB
  # of disk space, and up to 4.2 GB during a defragmentation or a repair. A repair begins only if the free space is at least
  # twice the size of the database.
  # An upgrade to a larger size enlarges the claims, if their class allows it.
  size: 8Gi
  accessModes: [ReadWriteOnce]
  # These are read as templates only if the chart has the name or alias "etcd", as it does when it replaces Bitnami's chart.
  annotations: {}
  labels: {}
  selector: {}
# whenDeleted and whenScaled, each Retain or Delete. By default all claims are retained.
persistentVolumeClaimRetentionPolicy: {}

# These are for a small cluster (docs/guides/sizing.md). The heap and the caches are sized by the memory limit.
resources:
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    memory: 1Gi

service:
  type: ClusterIP
  ports:
    client: 2379
  nodePorts:
    client: ""
  annotations: {}
  # These are passed to the Service, and the IP families also to the headless one.
  clusterIP: ""
  sessionAffinity: ""
  externalTrafficPolicy: ""
  loadBalancerIP: ""
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  ipFamilyPolicy: ""
  ipFamilies: []
  headless:
    annotations: {}

serviceAccount:
  create: true
  name: ""
  annotations: {}

# Lets a drain evict one member at a time.
pdb:
  create: true
  # Either of these replaces the default, which is a maxUnavailable of 1.
  minAvailable: ""
  maxUnavailable: ""

# How long the cluster's DNS may return a pod's old address. A rollout waits this long after each pod, and an evicted pod keeps
# voting until all others have run this long.
minReadySeconds: 30
# The default is minReadySeconds plus 45.
terminationGracePeriodSeconds: ""
updateStrategy:
  type: RollingUpdate

# These two cannot change in a StatefulSet, and exist for releases of Bitnami's chart.
podManagementPolicy: Parallel
# Set this to false for a release of version 8 of Bitnami's chart. It is needed only if the chart is rendered without access to the cluster.
# selectByComponent: true

# Each takes `enabled` and the timing fields of a probe. The startup and liveness probes get /livez, and the readiness probe /readyz?direct.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}
# Each replaces the whole probe. The image has no shell.
customStartupProbe: {}
customLivenessProbe: {}
customReadinessProbe: {}

networkPolicy:
  # Only members can reach the peer port.
  enabled: true
  # If false, only pods with the label FULLNAME-client=true in this namespace can reach the client port.
  allowExternal: true
  extraIngress: []

# Metrics are always served on port 2381.
metrics:
  # Adds the prometheus.io annotations to the pods.
  enabled: false
  serviceMonitor:
    enabled: false
    interval: 30s
    scrapeTimeout: ""
    labels: {}
    # These are applied after the chart's own relabelings, which set `instance` and `job`.
    relabelings: []
    metricRelabelings: []
  prometheusRule:
    # A file of rules, as in --set-file metrics.prometheusRule.file=deploy/monitoring/rules.yaml
    file: ""
    labels: {}

# Exports traces of requests to an OpenTelemetry collector, by OTLP over gRPC without TLS.
tracing:
  enabled: false
  # HOST:PORT
  address: ""
  serviceName: etcd
  # The number of requests to trace per million. Requests that the client traces are always traced.
  samplingRate: 0

# Serves CPU and heap profiles at /debug/pprof/ on the client port. As in etcd, they need no authentication.
pprof:
  enabled: false

# soft prefers one member per node, hard requires it, and "" does neither. `affinity` replaces it.
podAntiAffinityPreset: soft
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
schedulerName: ""
runtimeClassName: ""
hostAliases: []
podAnnotations: {}
podLabels: {}
# Labels and annotations for all objects. Pods get only the labels.
commonLabels: {}
commonAnnotations: {}

# On OpenShift the user and the groups are left out. global.compatibility.openshift.adaptSecurityContext can be "force" or "disabled".
podSecurityContext:
  enabled: true
  fsGroup: 1001
  # "Always" would open the data directory to the group at every start.
  fsGroupChangePolicy: OnRootMismatch
containerSecurityContext:
  enabled: true
  runAsUser: 1001
  runAsGroup: 1001
  runAsNonRoot: true
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
  seccompProfile:
    type: RuntimeDefault

# Every flag of the server has an environment variable, such as ETCD_QUOTA_BACKEND_BYTES. Those that you set here override
# the chart's own. Only extraEnvVars can override the ones that contain the pod's name:
# ETCD_NAME, the two advertised URLs and the instance ID of traces.
extraEnvVars: []
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []
extraVolumeClaimTemplates: []

# These may contain templates.
sidecars: []
initContainers: []
# A preStop hook replaces the chart's own, which keeps evictions of different members apart in time.
lifecycleHooks: {}
# Additional Kubernetes objects to deploy with the release.
extraDeploy: []
