{{/* The rules that the schema cannot explain in words. */}}
{{- define "quoin.check" -}}
{{- $values := .Values }}
{{- $name := include "quoin.fullname" . }}
{{- if or (gt (len $name) 52) (not (regexMatch "^[a-z]([a-z0-9-]*[a-z0-9])?$" $name)) }}
  {{- fail (printf "The name %q must be a DNS label of at most 52 characters that begins with a letter. Set fullnameOverride." $name) }}
{{- end }}
{{- if and .Chart.IsRoot (include "quoin.foreignImage" .) }}
  {{- fail "This chart needs Quoin's image. Remove Bitnami's image.registry, image.repository and image.tag from your values." }}
{{- end }}
{{- if .Chart.IsRoot }}
  {{- range $path, $value := dict "name" $values.name "prefix" $values.prefix "timeout" $values.timeout "auth.tls" $values.auth.tls }}
    {{- if $value }}
      {{- fail (printf "%s is a value that only parent charts read. It has no effect here, so remove it." $path) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if ($values.disasterRecovery | default dict).enabled }}
  {{- fail "disasterRecovery is replaced by a continuous backup. Set backup.url or backup.existingClaim instead." }}
{{- end }}
{{- with $values.startFromSnapshot }}
  {{- if and .enabled (not (and .existingClaim .snapshotFilename)) }}
    {{- fail "startFromSnapshot.enabled needs startFromSnapshot.existingClaim and startFromSnapshot.snapshotFilename." }}
  {{- end }}
  {{- if and .enabled $values.restore.enabled }}
    {{- fail "Set only one of startFromSnapshot.enabled and restore.enabled." }}
  {{- end }}
{{- end }}
{{- with $values.recovery }}
  {{- if ne (empty .survivor) (empty .index) }}
    {{- fail "recovery.survivor and recovery.index must be set together. The index is in the output of \"quoinutl copies list\" in the held pod." }}
  {{- end }}
  {{- if and .resetRootPasswordAt (not (include "quoin.passwordSecret" $)) }}
    {{- fail "recovery.resetRootPasswordAt needs auth.rbac.create=true." }}
  {{- end }}
{{- end }}
{{- if and $values.pdb.minAvailable $values.pdb.maxUnavailable }}
  {{- fail "Set only one of pdb.minAvailable and pdb.maxUnavailable." }}
{{- end }}
{{- if and $values.backup.url $values.backup.existingClaim }}
  {{- fail "Set only one of backup.url and backup.existingClaim." }}
{{- end }}
{{- with $values.restore }}
  {{- if and .enabled (not .from) (not (include "quoin.backupUrl" $)) }}
    {{- fail "restore.enabled needs restore.from, backup.url or backup.existingClaim." }}
  {{- end }}
  {{- if and (not .enabled) (or .from .toTime .toRevision .timeline) }}
    {{- fail "The values under restore need restore.enabled=true." }}
  {{- end }}
  {{- if and .enabled (eq ($values.initialClusterState | default "") "existing") }}
    {{- fail "restore.enabled starts a new cluster, which initialClusterState=existing forbids. Set only one of them." }}
  {{- end }}
  {{- if and .toTime .toRevision }}
    {{- fail "Set only one of restore.toTime and restore.toRevision." }}
  {{- end }}
{{- end }}
{{- with $values.metrics.prometheusRule.file }}
  {{- if not (fromYaml .).groups }}
    {{- fail "metrics.prometheusRule.file must be the contents of a rule file. Pass the file's path with --set-file." }}
  {{- end }}
{{- end }}
{{- with $values.auth.token }}
  {{- if and (include "quoin.tokenSecret" $) (not .privateKey.existingSecret) (not (regexMatch "^[RP]S" .signMethod)) }}
    {{- fail (printf "auth.token.signMethod=%s needs auth.token.privateKey.existingSecret, because the chart generates RSA keys." .signMethod) }}
  {{- end }}
{{- end }}
{{- range $side := list "client" "peer" }}
  {{- $tls := get $values.auth $side }}
  {{- $sources := compact (list $tls.existingSecret $tls.useAutoTLS $tls.certManager.issuerRef) }}
  {{- if gt (len $sources) 1 }}
    {{- fail (printf "Set only one of existingSecret, useAutoTLS and certManager.issuerRef under auth.%s." $side) }}
  {{- end }}
  {{- if and (not $tls.secureTransport) (or $sources (and $tls.enableAuthentication (eq $side "client"))) }}
    {{- fail (printf "The TLS values under auth.%s need auth.%s.secureTransport=true." $side $side) }}
  {{- end }}
  {{- if and $tls.useAutoTLS $tls.enableAuthentication }}
    {{- fail (printf "auth.%s.useAutoTLS needs auth.%s.enableAuthentication=false, because nobody can verify such certificates." $side $side) }}
  {{- end }}
  {{- if and $tls.certManager.issuerRef (not $tls.certManager.issuerRef.name) }}
    {{- fail (printf "auth.%s.certManager.issuerRef needs a name." $side) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Refuses upgrades that would break the running cluster. */}}
{{- define "quoin.checkUpgrade" -}}
{{- $name := include "quoin.fullname" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range dig "spec" "template" "spec" "containers" list $running }}
  {{- range .env }}
    {{- if and (eq .name "ETCD_INITIAL_ADVERTISE_PEER_URLS") (ne (hasPrefix "https" .value) $.Values.auth.peer.secureTransport) }}
      {{- fail "auth.peer.secureTransport cannot change in a running cluster. Keep it (Bitnami's default is false), or restore a backup into a new release." }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $policy := dig "spec" "podManagementPolicy" "Parallel" $running }}
{{- if and (ne $policy (.Values.podManagementPolicy | default "Parallel")) (or $running (and .Release.IsInstall (not (include "quoin.isOffline" .)))) }}
  {{- fail (printf "podManagementPolicy must be %s. It cannot change, and a new cluster forms only if its pods start together." $policy) }}
{{- end }}
{{- if and .Release.IsUpgrade .Chart.IsRoot (not $running) }}
  {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
    {{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
      {{- fail (printf "This upgrade would replace the cluster %s with an empty one named %s. Keep nameOverride and fullnameOverride. For a release of Bitnami's chart, pass values-bitnami.yaml." .metadata.name $name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
