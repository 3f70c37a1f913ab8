# Running members follow this file, and add or remove members to match it.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "quoin.metadata" (dict "root" . "suffix" "-cluster") | nindent 2 }}
data:
  size: {{ .Values.replicaCount | quote }}
