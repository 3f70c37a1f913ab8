# Running members follow this file, and add or remove members to match it.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "quoin.metadata" (dict "root" . "suffix" "-cluster") | nindent 2 }}
data:
  size: {{ .Values.replicaCount | quote }}
{{- with (include "quoin.variables" . | fromJson).envFrom }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "quoin.metadata" (dict "root" $ "suffix" "-variables") | nindent 2 }}
data: {{- toYaml . | nindent 2 }}
{{- end }}
