{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
---
# Only the headless Service has this port, and it also lists members that are not ready.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "quoin.metadata" (dict "root" $ "labels" .labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "quoin.selector" $ | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ .interval }}
      relabelings:
        # A pod's address changes at every restart, and its name does not.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {targetLabel: job, replacement: {{ include "quoin.fullname" $ }}}
        {{- with .relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .metricRelabelings }}
      metricRelabelings: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .file }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "quoin.metadata" (dict "root" $ "labels" .labels) | nindent 2 }}
spec: {{- .file | nindent 2 }}
{{- end }}
{{- end }}
