{{- $hook := .Values.shrinkHook | default dict }}
{{- if dig "enabled" true $hook }}
{{- $name := include "quoin.fullname" . }}
{{- $seconds := dig "timeoutSeconds" 240 $hook | int }}
{{- /*
An upgrade that is known not to shrink runs no hook. A rollback runs the hook that was stored with its revision, and Argo CD
renders without access to the cluster, so for those the Job itself decides.
*/}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $keepsPods := and $running (le (int $running.spec.replicas) (int .Values.replicaCount)) }}
{{- $settings := dict
  "size" (int .Values.replicaCount)
  "timeoutMs" (mul $seconds 1000)
  "pauseMs" 1000
  "memberUrl" (printf "http://%s-#.%s:2381" $name (include "quoin.domain" .))
}}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "configmaps") "resourceNames" (list (print $name "-cluster")) "verbs" (list "get" "patch"))
  (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" (list $name) "verbs" (list "get"))
}}
{{- $events := ternary "pre-rollback" "pre-upgrade,pre-rollback" (not (empty $keepsPods)) }}
{{- include "quoin.hook" (dict "root" . "name" "shrink" "suffix" "size" "events" $events "weight" "0" "rules" $rules "settings" $settings "seconds" $seconds) }}
{{- end }}
