{{- /* `helm upgrade --reuse-values` does not add the defaults of values that the old chart lacked. */}}
{{- $hook := .Values.shrinkHook | default dict }}
{{- if dig "enabled" true $hook }}
{{- $name := include "quoin.fullname" . }}
{{- $account := print $name "-shrink" }}
{{- $seconds := dig "timeoutSeconds" 240 $hook | int }}
{{- /*
An upgrade that is known not to shrink runs no hook. A rollback runs the hook that was stored with its revision, and Argo CD
renders without access to the cluster, so for those the Job itself decides.
*/}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $keepsPods := and $running (le (int $running.spec.replicas) (int .Values.replicaCount)) }}
{{- $annotations := dict
  "helm.sh/hook" (ternary "pre-rollback" "pre-upgrade,pre-rollback" (not (empty $keepsPods)))
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
}}
{{- $metadata := include "quoin.metadata" (dict "root" . "name" $account "annotations" (merge (dict "helm.sh/hook-weight" "-1") $annotations)) }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-cluster], verbs: [get, patch]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name | quote }}], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace | quote }}}
---
{{- $spec := include "quoin.shrinkJob" (dict "root" . "hook" $hook "account" $account "seconds" $seconds) }}
{{- /* `kubectl apply` takes a hook for a plain object, and cannot change a Job. So another Job gets another name. */}}
apiVersion: batch/v1
kind: Job
metadata: {{- include "quoin.metadata" (dict "root" . "suffix" (print "-size-" (sha256sum $spec | trunc 5)) "annotations" $annotations) | nindent 2 }}
spec: {{- $spec | nindent 2 }}
{{- end }}
