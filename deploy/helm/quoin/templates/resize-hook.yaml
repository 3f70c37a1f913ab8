{{- /* The hook and its rights exist only in an upgrade that changes the size of the volumes. */}}
{{- $name := include "quoin.fullname" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range dig "spec" "volumeClaimTemplates" list $running }}
{{- if and (eq .metadata.name "data") (ne (include "quoin.bytes" .spec.resources.requests.storage) (include "quoin.bytes" $.Values.persistence.size)) }}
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
