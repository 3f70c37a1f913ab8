{{/* The spec of the hook's Job. Takes the root context, the hook's values, its service account and its time limit. */}}
{{- define "quoin.shrinkJob" -}}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $name := include "quoin.fullname" $root }}
{{- $settings := dict
  "namespace" $root.Release.Namespace
  "name" $name
  "size" (int $values.replicaCount)
  "timeoutMs" (mul .seconds 1000)
  "pauseMs" 1000
  "memberUrl" (printf "http://%s-#.%s:2381" $name (include "quoin.domain" $root))
  "account" "/var/run/secrets/kubernetes.io/serviceaccount"
}}
{{- /* Another component keeps the pod out of the Services and the disruption budget. */}}
{{- $labels := merge (dict "app.kubernetes.io/component" "shrink-hook") (include "quoin.selector" $root | fromYaml) -}}
backoffLimit: 0
# This also counts the time in which the pod cannot start.
activeDeadlineSeconds: {{ add .seconds 30 }}
ttlSecondsAfterFinished: 3600
template:
  metadata:
    labels: {{- merge $labels (.hook.podLabels | default dict) $values.commonLabels | toYaml | nindent 6 }}
    {{- with .hook.podAnnotations }}
    annotations: {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    restartPolicy: Never
    serviceAccountName: {{ .account }}
    enableServiceLinks: false
    {{- include "quoin.pullSecrets" $root | nindent 4 }}
    {{- if $values.podSecurityContext.enabled }}
    securityContext: {{- omit $values.podSecurityContext "enabled" | toYaml | nindent 6 }}
    {{- end }}
    {{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
    {{- with get $values $field }}
    {{ $field }}: {{- tpl (toYaml .) $root | nindent 6 }}
    {{- end }}
    {{- end }}
    containers:
      - name: shrink
        image: {{ include "quoin.image" $root | quote }}
        imagePullPolicy: {{ $values.image.pullPolicy }}
        command: [/usr/lib/quoin/node/bin/node, --input-type=module, --eval]
        args:
          - | {{- $root.Files.Get "files/shrink.mjs" | trim | nindent 12 }}
        env:
          - name: SETTINGS
            value: {{ toJson $settings | quote }}
        terminationMessagePolicy: FallbackToLogsOnError
        resources:
          requests: {cpu: 10m, memory: 64Mi}
          limits: {memory: 128Mi}
        {{- if $values.containerSecurityContext.enabled }}
        securityContext: {{- omit $values.containerSecurityContext "enabled" | toYaml | nindent 10 }}
        {{- end }}
{{- end }}
