{{/* The parts that a member's container shares with its init container. */}}

{{/* Each of these secrets is mounted below /etc/quoin. */}}
{{- define "quoin.secrets" -}}
{{- range $volume, $secret := dict
  "password" (include "quoin.passwordSecret" .)
  "token" (include "quoin.tokenSecret" .)
  "client" (include "quoin.tlsSecret" (dict "root" . "side" "client"))
  "peer" (include "quoin.tlsSecret" (dict "root" . "side" "peer"))
  "backup" .Values.backup.keySecret
}}
{{- with $secret }}
{{ $volume }}: {{ quote . }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The chart's environment variables, as the maps "env" and "envFrom". Kubernetes prefers env to envFrom. So if the user's
ConfigMap or Secret is to replace the chart's variables, these go into a ConfigMap that comes first. Only those that
contain the pod's name cannot.
*/}}
{{- define "quoin.variables" -}}
{{- $all := include "quoin.environment" . | fromYaml }}
{{- with $all.Error }}{{ fail . }}{{ end }}
{{- range .Values.extraEnvVars }}
{{- $_ := unset $all .name }}
{{- if eq .name "ETCD_ROOT_PASSWORD" }}{{ fail "Set auth.rbac.rootPassword or auth.rbac.existingSecret instead of ETCD_ROOT_PASSWORD." }}{{ end }}
{{- end }}
{{- $variables := dict "env" dict "envFrom" dict }}
{{- range $variable, $value := $all }}
{{- if $value }}
{{- $moves := and (or $.Values.extraEnvVarsCM $.Values.extraEnvVarsSecret) (not (contains "$(POD_NAME)" (toString $value))) }}
{{- $_ := set (ternary $variables.envFrom $variables.env (not (empty $moves))) $variable (toString $value) }}
{{- end }}
{{- end }}
{{- toJson $variables }}
{{- end }}

{{- define "quoin.container" -}}
{{- $name := include "quoin.fullname" . }}
{{- $variables := include "quoin.variables" . | fromJson -}}
image: {{ include "quoin.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
  {{- range $variable, $value := $variables.env }}
  - name: {{ $variable }}
    value: {{ $value | quote }}
  {{- end }}
  {{- if include "quoin.passwordSecret" . }}
  - name: ETCD_RESET_ROOT_PASSWORD_AT
    valueFrom:
      configMapKeyRef: {name: {{ $name }}-recovery, key: reset-root-password-at, optional: true}
  {{- end }}
  {{- $isStateSet := .Values.initialClusterState }}
  {{- range .Values.extraEnvVars }}{{ if eq .name "ETCD_INITIAL_CLUSTER_STATE" }}{{ $isStateSet = true }}{{ end }}{{ end }}
  {{- if not $isStateSet }}
  - name: ETCD_INITIAL_CLUSTER_STATE
    valueFrom:
      configMapKeyRef: {name: {{ $name }}-recovery, key: initial-cluster-state, optional: true}
  {{- end }}
  {{- with .Values.extraEnvVars }}
  {{- tpl (toYaml .) $ | nindent 2 }}
  {{- end }}
{{- if or $variables.envFrom .Values.backup.credentialsSecret }}
envFrom:
  {{- range compact (list (and $variables.envFrom (print $name "-variables")) .Values.extraEnvVarsCM) }}
  - configMapRef:
      name: {{ tpl . $ }}
  {{- end }}
  {{- range compact (list .Values.extraEnvVarsSecret .Values.backup.credentialsSecret) }}
  - secretRef:
      name: {{ tpl . $ }}
  {{- end }}
{{- end }}
resources: {{- toYaml .Values.resources | nindent 2 }}
{{ include "quoin.securityContext" (list . .Values.containerSecurityContext) }}
volumeMounts:
  - {name: data, mountPath: /var/lib/quoin}
  - {name: tmp, mountPath: /tmp}
  - {name: cluster, mountPath: /etc/quoin/cluster, readOnly: true}
  - {name: recovery, mountPath: /etc/quoin/recovery, readOnly: true}
  {{- range $volume, $secret := include "quoin.secrets" . | fromYaml }}
  - {name: {{ $volume }}, mountPath: /etc/quoin/{{ $volume }}, readOnly: true}
  {{- end }}
  {{- if .Values.backup.existingClaim }}
  - {name: archive, mountPath: /var/backups/quoin}
  {{- end }}
  {{- if (.Values.startFromSnapshot).enabled }}
  - {name: snapshot, mountPath: /init-snapshot, readOnly: true}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- tpl (toYaml .) $ | nindent 2 }}
  {{- end }}
{{- end }}

{{/*
/livez needs no quorum, and also responds while a member waits for its peers, restores or repairs its files. It does not
succeed while the member opens or takes over a database, which may take long. The defaults are here and not in values.yaml,
because `helm upgrade --reuse-values` does not add the defaults of values that the old chart lacked.
*/}}
{{- define "quoin.probes" -}}
{{- range $probe, $default := dict
  "startupProbe" (dict "periodSeconds" 2 "timeoutSeconds" 2 "failureThreshold" 1800)
  "livenessProbe" (dict "periodSeconds" 15 "timeoutSeconds" 10 "failureThreshold" 8)
  "readinessProbe" (dict "periodSeconds" 3 "timeoutSeconds" 3 "failureThreshold" 3)
}}
{{- $given := get $.Values $probe | default dict }}
{{- $custom := get $.Values (print "custom" (title $probe)) }}
{{- if $custom }}
{{ $probe }}: {{- include "quoin.rendered" (list $ $custom) | nindent 2 }}
{{- else if dig "enabled" true $given }}
{{- $request := dict "path" (ternary "/readyz?direct" "/livez" (eq $probe "readinessProbe")) "port" "metrics" }}
{{ $probe }}: {{- merge (dict "httpGet" $request) (omit $given "enabled") $default | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes a list of the root context and a security context. OpenShift assigns the user and the groups itself. */}}
{{- define "quoin.securityContext" -}}
{{- $root := first . }}
{{- $context := last . }}
{{- $mode := ((($root.Values.global).compatibility).openshift).adaptSecurityContext | default "auto" }}
{{- if or (eq $mode "force") (and (eq $mode "auto") ($root.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
{{- if $context.enabled -}}
securityContext: {{- omit $context "enabled" | toYaml | nindent 2 }}
{{- end }}
{{- end }}
