# Values that Bitnami's etcd chart also has keep their names and meanings. docs/DEPLOYING.md explains the tasks.

# The number of members: 1, 3 or 5. Change it with `helm upgrade`, because the members do not follow `kubectl scale`.
replicaCount: 3

# Before an upgrade or a rollback to fewer members, a Job states the size and waits until the surplus members have left. If it fails, no
# pod stops.
shrinkHook:
  enabled: true
  # Helm's --timeout, five minutes by default, must be a minute longer than this.
  timeoutSeconds: 240
  # For example to keep a service mesh from adding a container that never ends.
  podLabels: {}
  podAnnotations: {}

image:
  registry: localhost
  repository: quoin
  # The default is the chart's appVersion. A digest takes the place of the tag.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local
initialClusterToken: quoin
# Set "existing" once the cluster runs. Members without data then only join it, and never start an empty one.
initialClusterState: ""
logLevel: info

# How much history is kept. An empty retention keeps all of it, until the quota is reached.
autoCompactionMode: periodic
autoCompactionRetention: 24h

auth:
  rbac:
    # Turns authentication on before the first client is served.
    create: true
    # The default is a random password. It counts only while authentication is off, and does not change an existing one.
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
  # chart generates an authority, and issues a new certificate at each upgrade. Members read new certificates without a restart.
  client:
    secureTransport: false
    # Requires a certificate from each client.
    enableAuthentication: false
    existingSecret: ""
    # The keys in existingSecret. Setting caFilename also requires certificates; if it is empty, ca.crt is used.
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
  # Whoever can use the peer port can read and change everything.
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

# A continuous backup, if url or existingClaim is set.
backup:
  # s3://BUCKET/PREFIX?region=...
  url: ""
  # A claim that all members can mount at once. The archive is its folder "archive".
  existingClaim: ""
  # A secret with variables such as AWS_ACCESS_KEY_ID. For a workload identity, set serviceAccount.annotations instead.
  credentialsSecret: ""
  # A secret whose entry "backup.key" encrypts the archive.
  keySecret: ""
  retention: 168h
  interval: 1s
  baseInterval: 6h
  # A verification needs as much memory again as the member.
  verifyInterval: ""

# Starts a new cluster from an archive. Members that have data, or find their cluster running, ignore this.
restore:
  enabled: false
  # The default is the archive of `backup`.
  from: ""
  # The default is the latest state.
  toTime: ""
  toRevision: 0
  timeline: ""

persistence:
  enabled: true
  # Empty for the default class, and "-" for none.
  storageClass: ""
  size: 8Gi
  accessModes: [ReadWriteOnce]
  annotations: {}
  labels: {}
  selector: {}

# The heap and the caches are sized by the memory limit.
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
  annotations: {}

serviceAccount:
  create: true
  name: ""
  annotations: {}

# Lets a drain evict one member at a time.
pdb:
  create: true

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
    labels: {}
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
  # Per million requests. Those that the client has traced are always traced.
  samplingRate: 0

# Serves CPU and heap profiles at /debug/pprof/ on the client port. As in etcd, they need no login.
pprof:
  enabled: false

# soft prefers one member per node, hard requires it, and "" does neither. `affinity` replaces it.
podAntiAffinityPreset: soft
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
commonLabels: {}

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

# Every flag of the server has a variable, such as ETCD_QUOTA_BACKEND_BYTES. These replace the chart's own.
extraEnvVars: []
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []
