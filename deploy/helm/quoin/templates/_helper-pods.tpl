{{/* The pods of the hooks and of the test. */}}

{{/* Takes the root context and the component. No selector of the members may match these labels. */}}
{{- define "quoin.helperLabels" -}}
{{- $selector := include "quoin.selector" .root | fromYaml }}
{{- $own := dict "app.kubernetes.io/component" .component }}
{{- if not (hasKey $selector "app.kubernetes.io/component") }}
{{- $_ := set $own "app.kubernetes.io/name" (printf "%s-%s" (include "quoin.name" .root) .component) }}
{{- end }}
{{- merge $own $selector (.labels | default dict) (include "quoin.rendered" (list .root .root.Values.commonLabels) | fromYaml) | toYaml }}
{{- end }}

{{/* A pod's spec up to the fields of its one container, which has the name .name. */}}
{{- define "quoin.helperSpec" -}}
{{- $root := .root -}}
restartPolicy: Never
enableServiceLinks: false
{{- include "quoin.pullSecrets" $root | nindent 0 }}
{{- include "quoin.securityContext" (list $root $root.Values.podSecurityContext) | nindent 0 }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $root.Values $field }}
{{ $field }}: {{- tpl (toYaml .) $root | nindent 2 }}
{{- end }}
{{- end }}
containers:
  - name: {{ .name }}
    image: {{ include "quoin.image" $root | quote }}
    imagePullPolicy: {{ $root.Values.image.pullPolicy }}
    terminationMessagePolicy: FallbackToLogsOnError
    resources:
      requests: {cpu: 10m, memory: 64Mi}
      limits: {memory: 128Mi}
    {{- include "quoin.securityContext" (list $root $root.Values.containerSecurityContext) | nindent 4 }}
{{- end }}

{{/*
A Job that runs files/NAME.mjs, and its service account. Takes the root context, the name, the Job's suffix, Helm's events and
weight, the rules of its role, the script's settings and its time limit.
*/}}
{{- define "quoin.hook" -}}
{{- $root := .root }}
{{- $account := printf "%s-%s" (include "quoin.fullname" $root) .name }}
{{- $annotations := dict "helm.sh/hook" .events "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $metadata := include "quoin.metadata" (dict "root" $root "name" $account "annotations" (merge (dict "helm.sh/hook-weight" "-1") $annotations)) -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules: {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ $root.Release.Namespace | quote }}}
---
{{- $spec := include "quoin.hookJob" (merge (dict "account" $account) .) }}
{{- /* `kubectl apply` takes a hook for a plain object, and cannot change a Job. So another Job gets another name. */}}
{{- $suffix := printf "-%s-%s" .suffix (sha256sum $spec | trunc 5) }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "quoin.metadata" (dict "root" $root "suffix" $suffix "annotations" (merge (dict "helm.sh/hook-weight" .weight) $annotations)) | nindent 2 }}
spec: {{- $spec | nindent 2 }}
{{- end }}

{{- define "quoin.hookJob" -}}
{{- $root := .root }}
{{- $hook := $root.Values.shrinkHook | default dict }}
{{- $place := dict "namespace" $root.Release.Namespace "name" (include "quoin.fullname" $root) "account" "/var/run/secrets/kubernetes.io/serviceaccount" -}}
backoffLimit: 0
# This also counts the time in which the pod cannot start.
activeDeadlineSeconds: {{ add .seconds 30 }}
ttlSecondsAfterFinished: 3600
template:
  metadata:
    labels: {{- include "quoin.helperLabels" (dict "root" $root "component" (print .name "-hook") "labels" $hook.podLabels) | nindent 6 }}
    {{- with $hook.podAnnotations }}
    annotations: {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    serviceAccountName: {{ .account }}
    {{- include "quoin.helperSpec" . | nindent 4 }}
        command: [{{ include "quoin.node" . }}, --input-type=module, --eval]
        args:
          - | {{- $root.Files.Get (printf "files/%s.mjs" .name) | trim | nindent 12 }}
        env:
          - name: SETTINGS
            value: {{ merge $place .settings | toJson | quote }}
{{- end }}
