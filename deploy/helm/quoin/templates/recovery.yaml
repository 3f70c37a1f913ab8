{{- $name := include "quoin.fullname" . }}
{{- $recovery := .Values.recovery | default dict }}
{{- $members := dict }}
{{- range until (int .Values.replicaCount) }}
{{- $_ := set $members (printf "%s-%d" $name .) (printf "http://%s-%d.%s:2381" $name . (include "quoin.domain" $)) }}
{{- end }}
{{- range compact (append ($recovery.hold | default list) $recovery.survivor) }}
{{- if not (hasKey $members .) }}
{{- fail (printf "The values under recovery name %s, but the pods are %s." . (keys $members | sortAlpha | join ", ")) }}
{{- end }}
{{- end }}
{{- $linger := include "quoin.minReadySeconds" . }}
{{- /* The member needs the end of the grace period to hand over its leadership. */}}
{{- with .Values.terminationGracePeriodSeconds }}{{ $linger = min $linger (max 0 (sub . 15)) }}{{ end }}
{{- $settings := dict
  "members" $members
  "hold" ($recovery.hold | default list)
  "survivor" ($recovery.survivor | default "")
  "index" (int64 $recovery.index)
  "lingerMs" (mul 1000 $linger)
}}
{{- /* A cluster that has served is not new, even if it is down now. */}}
{{- $isReady := dig "status" "readyReplicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- $wasReady := dig "data" "initial-cluster-state" "" (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-recovery")) }}
{{- $mayFound := or .Values.restore.enabled (.Values.startFromSnapshot).enabled (not .Values.persistence.enabled) }}
# A pod reads this when it starts. It is not in the pods' template, because a rollout would stall in a cluster that is down.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "quoin.metadata" (dict "root" . "suffix" "-recovery") | nindent 2 }}
data:
  settings.json: {{ toJson $settings | quote }}
  reset-root-password-at: {{ int64 $recovery.resetRootPasswordAt | default "" | quote }}
  {{- if and (or $isReady $wasReady) (not $mayFound) }}
  initial-cluster-state: existing
  {{- end }}
  pod.mjs: | {{- .Files.Get "files/pod.mjs" | trim | nindent 4 }}
