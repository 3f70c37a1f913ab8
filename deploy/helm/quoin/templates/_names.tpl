{{/* Names and selector labels equal those of Bitnami's chart, so that an upgrade from it finds its volumes. */}}

{{- define "quoin.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{- define "quoin.fullname" -}}
{{- $name := include "quoin.name" . -}}
{{ .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name)) }}
{{- end }}

{{/* The domain below which each member has its pod's name. */}}
{{- define "quoin.domain" -}}
{{ include "quoin.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/*
A StatefulSet's selector cannot change, and the Services must also find the pods that are still to be replaced. Bitnami's chart 8
has no component in it. Milvus, which alone sets the value "name", depends on that chart.
*/}}
{{- define "quoin.selector" -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "quoin.fullname" .) }}
{{- with dig "spec" "selector" "matchLabels" dict $running }}
{{- toYaml . }}
{{- else -}}
app.kubernetes.io/name: {{ include "quoin.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- if ternary .Values.selectByComponent (not .Values.name) (kindIs "bool" .Values.selectByComponent) }}
app.kubernetes.io/component: etcd
{{- end }}
{{- end }}
{{- end }}

{{/* Takes a list of the root context and a value, which may be a text or contain templates. */}}
{{- define "quoin.rendered" -}}
{{- with last . }}{{ tpl (ternary . (toYaml .) (kindIs "string" .)) (first $) }}{{ end }}
{{- end }}

{{/* Takes the root context, and optionally further labels. */}}
{{- define "quoin.labels" -}}
{{- $given := include "quoin.rendered" (list .root (merge dict (.labels | default dict) (.root.Values.commonLabels | default dict))) | fromYaml }}
{{- merge (include "quoin.selector" .root | fromYaml) (dict "app.kubernetes.io/component" "etcd") $given | toYaml }}
{{- end }}

{{/* Takes the root context, and optionally a suffix for the name and further labels and annotations. */}}
{{- define "quoin.metadata" -}}
{{- $root := .root -}}
{{- $own := dict "app.kubernetes.io/managed-by" $root.Release.Service "app.kubernetes.io/version" $root.Chart.AppVersion -}}
name: {{ .name | default (print (include "quoin.fullname" $root) (.suffix | default "")) | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels: {{- merge (include "quoin.labels" . | fromYaml) $own | toYaml | nindent 2 }}
{{- with merge dict (.annotations | default dict) (include "quoin.rendered" (list $root $root.Values.commonAnnotations) | fromYaml) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Not empty for the images of etcd that run under Bitnami's chart. */}}
{{- define "quoin.foreignImage" -}}
{{ regexFind "(^|/)(bitnami[a-z]*|milvusdb)/etcd$" .Values.image.repository }}
{{- end }}

{{/* A parent's defaults name such an image. Only a registry other than Docker Hub is taken from them. */}}
{{- define "quoin.image" -}}
{{- $image := .Values.image -}}
{{- if include "quoin.foreignImage" . }}
{{- $image = dict "registry" (without (list $image.registry "localhost") "docker.io" "" | first) "repository" "quoin" }}
{{- end }}
{{- $registry := (.Values.global | default dict).imageRegistry | default $image.registry -}}
{{ with $registry }}{{ . }}/{{ end }}{{ $image.repository }}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{- define "quoin.node" -}}
/usr/lib/quoin/node/bin/node
{{- end }}

{{/* Parent charts connect to service.port. */}}
{{- define "quoin.servicePort" -}}
{{ with .Values.service }}{{ ternary (.port | default 2379) .ports.client (eq (int .ports.client) 2379) | int }}{{ end }}
{{- end }}

{{- define "quoin.minReadySeconds" -}}
{{ ternary 30 .Values.minReadySeconds (kindIs "invalid" .Values.minReadySeconds) | int }}
{{- end }}

{{/* The number of bytes in a quantity. Kubernetes stores 1024Mi as 1Gi. */}}
{{- define "quoin.bytes" -}}
{{- $units := dict "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- mulf (regexFind "^[0-9.]+" .) (get $units (regexFind "[A-Za-z]+$" .) | default 1) | int64 }}
{{- end }}

{{/* Not empty if the chart is rendered without access to the cluster, as by `helm template` and Argo CD. */}}
{{- define "quoin.isOffline" -}}
{{ if not (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}true{{ end }}
{{- end }}

{{- define "quoin.pullSecrets" -}}
{{- with concat .Values.image.pullSecrets ((.Values.global | default dict).imagePullSecrets | default list) -}}
imagePullSecrets:
  {{- range . }}
  - {{ ternary (dict "name" .) . (kindIs "string" .) | toYaml }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "quoin.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "quoin.fullname" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{/* The helpers below return an empty text if the feature is off. */}}

{{- define "quoin.passwordSecret" -}}
{{- with .Values.auth.rbac }}{{ if or .create .enabled }}{{ tpl .existingSecret $ | default (include "quoin.fullname" $) }}{{ end }}{{ end }}
{{- end }}

{{- define "quoin.passwordKey" -}}
{{- with .Values.auth.rbac }}{{ and .existingSecret .existingSecretPasswordKey | default "etcd-root-password" }}{{ end }}
{{- end }}

{{- define "quoin.tokenSecret" -}}
{{- with .Values.auth.token }}
{{- if and .enabled (eq .type "jwt") }}{{ tpl .privateKey.existingSecret $ | default (print (include "quoin.fullname" $) "-jwt-token") }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the root context and the side, which is "client" or "peer". */}}
{{- define "quoin.tlsSecret" -}}
{{- $tls := get .root.Values.auth .side }}
{{- if and $tls.secureTransport (not $tls.useAutoTLS) }}
{{- tpl $tls.existingSecret .root | default (printf "%s-%s-tls" (include "quoin.fullname" .root) .side) }}
{{- end }}
{{- end }}

{{- define "quoin.backupUrl" -}}
{{- with .Values.backup }}{{ if .existingClaim }}/var/backups/quoin/archive{{ else }}{{ .url }}{{ end }}{{ end }}
{{- end }}
