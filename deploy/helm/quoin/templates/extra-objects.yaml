{{- range .Values.extraDeploy }}
---
{{ include "quoin.rendered" (list $ .) }}
{{- end }}
