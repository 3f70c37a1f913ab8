{{/*
The server's settings as a map of environment variables. Nothing here depends on replicaCount, so scaling restarts no member.
*/}}
{{- define "quoin.environment" -}}
{{- $values := .Values }}
{{- $domain := include "quoin.domain" . }}
ETCD_NAME: $(POD_NAME)
ETCD_DATA_DIR: /var/lib/quoin/data
ETCD_AUTOPILOT: "true"
ETCD_AUTOPILOT_DNS: {{ $domain }}
ETCD_AUTOPILOT_SIZE_FILE: /etc/quoin/cluster/size
ETCD_INITIAL_CLUSTER_TOKEN: {{ $values.initialClusterToken | quote }}
ETCD_INITIAL_CLUSTER_STATE: {{ $values.initialClusterState | default "" | quote }}
ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
ETCD_LOG_LEVEL: {{ $values.logLevel }}
{{- $priorities := list }}
{{- range $ordinal, $priority := $values.leaderPriorities }}
{{- $priorities = append $priorities (printf "%s-%d=%d" (include "quoin.fullname" $) $ordinal (int $priority)) }}
{{- end }}
ETCD_LEADER_PRIORITY: {{ join "," $priorities | quote }}
ETCD_AUTO_COMPACTION_MODE: {{ $values.autoCompactionMode | quote }}
{{- with $values.autoCompactionRetention }}
ETCD_AUTO_COMPACTION_RETENTION: {{ ternary . (int64 .) (kindIs "string" .) | quote }}
{{- end }}

{{- $clients := ternary "https" "http" $values.auth.client.secureTransport }}
{{- $peers := ternary "https" "http" $values.auth.peer.secureTransport }}
ETCD_LISTEN_CLIENT_URLS: {{ $clients }}://0.0.0.0:2379
ETCD_LISTEN_PEER_URLS: {{ $peers }}://0.0.0.0:2380
ETCD_ADVERTISE_CLIENT_URLS: {{ $clients }}://$(POD_NAME).{{ $domain }}:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS: {{ $peers }}://$(POD_NAME).{{ $domain }}:2380

{{- range $side, $prefix := dict "client" "ETCD_" "peer" "ETCD_PEER_" }}
{{- $tls := get $values.auth $side }}
{{- if $tls.useAutoTLS }}
{{ $prefix }}AUTO_TLS: "true"
{{- else if $tls.secureTransport }}
{{- $files := ternary $tls dict (ne $tls.existingSecret "") }}
{{ $prefix }}CERT_FILE: /etc/quoin/{{ $side }}/{{ $files.certFilename | default "tls.crt" }}
{{ $prefix }}KEY_FILE: /etc/quoin/{{ $side }}/{{ $files.certKeyFilename | default "tls.key" }}
{{- /* As in etcd, a trusted authority makes the server require certificates. Peers also need it to verify each other. */}}
{{- if or $tls.enableAuthentication $tls.caFilename (and (eq $side "peer") (not $tls.existingSecret)) }}
{{ $prefix }}TRUSTED_CA_FILE: /etc/quoin/{{ $side }}/{{ $files.caFilename | default "ca.crt" }}
{{- end }}
{{- if $tls.enableAuthentication }}
{{ $prefix }}CLIENT_CERT_AUTH: "true"
{{- end }}
{{- end }}
{{- end }}
{{- if $values.auth.peer.certManager.issuerRef }}
{{- /* The issuer may also sign the certificates of clients. */}}
ETCD_PEER_CERT_ALLOWED_CN: {{ include "quoin.fullname" . }}-peer
{{- end }}
{{- if and (include "quoin.tlsSecret" (dict "root" . "side" "peer")) (not $values.auth.peer.existingSecret) }}
{{- /* The authority or the name already shows that a peer is a member. Its address would need reverse DNS. */}}
ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION: "true"
{{- end }}

{{- if include "quoin.passwordSecret" . }}
ETCD_ROOT_PASSWORD_FILE: /etc/quoin/password/{{ include "quoin.passwordKey" . }}
{{- end }}
{{- if include "quoin.tokenSecret" . }}
{{- with $values.auth.token }}
ETCD_AUTH_TOKEN: jwt,priv-key=/etc/quoin/token/{{ .privateKey.filename }},sign-method={{ .signMethod }},ttl={{ .ttl }}
{{- end }}
{{- end }}

{{- with $values.tracing }}
{{- if .enabled }}
ETCD_ENABLE_DISTRIBUTED_TRACING: "true"
ETCD_DISTRIBUTED_TRACING_ADDRESS: {{ required "tracing.enabled needs tracing.address, the HOST:PORT of a collector" .address | quote }}
ETCD_DISTRIBUTED_TRACING_SERVICE_NAME: {{ .serviceName | quote }}
ETCD_DISTRIBUTED_TRACING_INSTANCE_ID: $(POD_NAME)
ETCD_DISTRIBUTED_TRACING_SAMPLING_RATE: {{ int64 .samplingRate | quote }}
{{- end }}
{{- end }}
{{- if ($values.pprof).enabled }}
ETCD_ENABLE_PPROF: "true"
{{- end }}

{{- with $values.audit }}
{{- if and .reads (not .log) }}{{ fail "audit.reads needs audit.log" }}{{ end }}
{{- if .log }}
ETCD_AUDIT_LOG: {{ .log | quote }}
ETCD_AUDIT_READS: {{ join "," .reads | quote }}
ETCD_AUDIT_LOG_MAX_SIZE: {{ .maxSize | default 500 | int | quote }}
{{- end }}
{{- end }}

{{- $archive := include "quoin.backupUrl" . }}
{{- if $archive }}
ETCD_BACKUP_URL: {{ $archive | quote }}
ETCD_BACKUP_RETENTION: {{ $values.backup.retention | quote }}
ETCD_BACKUP_INTERVAL: {{ $values.backup.interval | quote }}
ETCD_BACKUP_BASE_INTERVAL: {{ $values.backup.baseInterval | quote }}
ETCD_BACKUP_VERIFY_INTERVAL: {{ $values.backup.verifyInterval | quote }}
{{- end }}
{{- if $values.backup.keySecret }}
ETCD_BACKUP_KEY_FILE: /etc/quoin/backup/backup.key
{{- end }}
{{- if ($values.startFromSnapshot).enabled }}
ETCD_RESTORE_FROM: {{ print "/init-snapshot/" $values.startFromSnapshot.snapshotFilename | quote }}
{{- end }}
{{- with $values.restore }}
{{- if not (kindIs "invalid" .bumpRevision) }}
ETCD_RESTORE_BUMP_REVISION: {{ int64 .bumpRevision | quote }}
{{- end }}
{{- if .enabled }}
ETCD_RESTORE_FROM: {{ .from | default $archive | quote }}
ETCD_RESTORE_TO_TIME: {{ .toTime | quote }}
ETCD_RESTORE_TO_REVISION: {{ int64 .toRevision | default "" | quote }}
ETCD_RESTORE_TIMELINE: {{ .timeline | quote }}
{{- end }}
{{- end }}
{{- end }}
