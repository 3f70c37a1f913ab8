{{- /* The hook and its rights exist only in an upgrade that enlarges the volumes. */}}
{{- $name := include "quoin.fullname" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range dig "spec" "volumeClaimTemplates" list $running }}
{{- $present := .spec.resources.requests.storage }}
{{- $growth := sub (include "quoin.bytes" $.Values.persistence.size) (include "quoin.bytes" $present) }}
{{- if and $.Values.persistence.enabled (eq .metadata.name "data") (ne $growth 0) }}
{{- if lt $growth 0 }}
{{- /* Usually the upgrade lacks the release's values. A replaced volume would then be too small. */}}
{{- fail (printf "persistence.size is %s, but the volumes have %s and cannot shrink. Pass the release's values, or set that size." $.Values.persistence.size $present) }}
{{- end }}
{{- $claims := list }}
{{- range until 5 }}{{ $claims = append $claims (printf "data-%s-%d" $name .) }}{{ end }}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") "resourceNames" $claims "verbs" (list "get" "patch"))
  (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" (list $name) "verbs" (list "get" "delete"))
}}
{{- $settings := dict "claims" $claims "size" $.Values.persistence.size }}
{{- include "quoin.hook" (dict "root" $ "name" "resize" "suffix" "disk" "events" "pre-upgrade" "weight" "1" "rules" $rules "settings" $settings "seconds" 120) }}
{{- end }}
{{- end }}
