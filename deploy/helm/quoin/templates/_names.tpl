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

{{- define "quoin.selector" -}}
app.kubernetes.io/name: {{ include "quoin.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: etcd
{{- end }}

{{/* Takes the root context, and optionally a suffix for the name and further labels and annotations. */}}
{{- define "quoin.metadata" -}}
{{- $root := .root -}}
{{- $own := dict "app.kubernetes.io/managed-by" $root.Release.Service "app.kubernetes.io/version" $root.Chart.AppVersion -}}
name: {{ .name | default (print (include "quoin.fullname" $root) (.suffix | default "")) | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels: {{- merge (include "quoin.selector" $root | fromYaml) (.labels | default dict) $root.Values.commonLabels $own | toYaml | nindent 2 }}
{{- with .annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "quoin.image" -}}
{{- $image := .Values.image -}}
{{- $registry := (.Values.global | default dict).imageRegistry | default $image.registry -}}
{{ with $registry }}{{ . }}/{{ end }}{{ $image.repository }}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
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
