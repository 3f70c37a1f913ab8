{{- if .Values.pdb.create }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "quoin.metadata" (dict "root" .) | nindent 2 }}
spec:
  {{- with .Values.pdb.minAvailable }}
  minAvailable: {{ . }}
  {{- else }}
  maxUnavailable: {{ ternary 0 (.Values.pdb.maxUnavailable | default 1) (eq (toString .Values.pdb.maxUnavailable) "0") }}
  {{- end }}
  selector:
    matchLabels: {{- include "quoin.selector" . | nindent 6 }}
{{- end }}
