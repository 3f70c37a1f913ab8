{{- /* Generated secrets are read back from the cluster, so that an upgrade keeps them. */}}
{{- $rbac := .Values.auth.rbac }}
{{- $name := include "quoin.passwordSecret" . }}
{{- if and $name (not $rbac.existingSecret) }}
{{- $stored := dig "data" "etcd-root-password" "" (lookup "v1" "Secret" .Release.Namespace $name) }}
---
# The volumes outlive the release, and so must the password of their data.
apiVersion: v1
kind: Secret
metadata: {{- include "quoin.metadata" (dict "root" . "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
{{- if and (not $rbac.rootPassword) (include "quoin.isOffline" .) }}
# The next rendering will have another password. Applying it must fail, because this may be the only copy of root's.
# To render repeatedly, set auth.rbac.existingSecret.
immutable: true
{{- end }}
data:
  etcd-root-password: {{ b64enc $rbac.rootPassword | default $stored | default (randAlphaNum 24 | b64enc) | quote }}
{{- end }}

{{- $key := .Values.auth.token.privateKey }}
{{- $name = include "quoin.tokenSecret" . }}
{{- if and $name (not $key.existingSecret) }}
{{- $stored := dig "data" $key.filename "" (lookup "v1" "Secret" .Release.Namespace $name) }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "quoin.metadata" (dict "root" . "name" $name) | nindent 2 }}
data:
  {{ $key.filename }}: {{ or $stored (genPrivateKey "rsa" | b64enc) | quote }}
{{- end }}
