{{- /* `helm test`: a linearizable read through the Service, as root with the password of the secret. */}}
{{- define "quoin.testSpec" -}}
{{- $name := include "quoin.fullname" . }}
{{- $tls := .Values.auth.client }}
{{- $certificates := include "quoin.tlsSecret" (dict "root" . "side" "client") }}
{{- $files := ternary $tls dict (ne $tls.existingSecret "") -}}
serviceAccountName: {{ include "quoin.serviceAccount" . }}
automountServiceAccountToken: false
{{- with $certificates }}
volumes:
  - {name: client, secret: {secretName: {{ quote . }}}}
{{- end }}
{{ include "quoin.helperSpec" (dict "root" . "name" "test") }}
    command: [quoinctl, get, helm-test, --count-only, --write-out=fields, --dial-timeout=20s, --command-timeout=30s]
    args:
      - --endpoints={{ ternary "https" "http" $tls.secureTransport }}://{{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:{{ include "quoin.servicePort" . }}
      {{- if or $tls.enableAuthentication $tls.caFilename }}
      - --cert=/etc/quoin/client/{{ $files.certFilename | default "tls.crt" }}
      - --key=/etc/quoin/client/{{ $files.certKeyFilename | default "tls.key" }}
      {{- end }}
      {{- if $tls.useAutoTLS }}
      - --insecure-skip-tls-verify
      {{- else if $certificates }}
      - --cacert=/etc/quoin/client/{{ $files.caFilename | default "ca.crt" }}
      {{- end }}
    {{- with include "quoin.passwordSecret" . }}
    env:
      - {name: ETCDCTL_USER, value: root}
      - name: ETCDCTL_PASSWORD
        valueFrom:
          secretKeyRef: {name: {{ quote . }}, key: {{ include "quoin.passwordKey" $ | quote }}}
    {{- end }}
    {{- if $certificates }}
    volumeMounts:
      - {name: client, mountPath: /etc/quoin/client, readOnly: true}
    {{- end }}
{{- end }}

{{- $spec := include "quoin.testSpec" . }}
{{- $name := include "quoin.fullname" . }}
{{- $hook := .Values.shrinkHook | default dict }}
{{- $labels := merge (dict (print $name "-client") "true") ($hook.podLabels | default dict) }}
{{- $annotations := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
apiVersion: v1
kind: Pod
metadata:
  {{- /* As with the hooks, `kubectl apply` could not change this pod. */}}
  name: {{ $name }}-test-{{ sha256sum $spec | trunc 5 }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.helperLabels" (dict "root" . "component" "test" "labels" $labels) | nindent 4 }}
  annotations: {{- merge $annotations ($hook.podAnnotations | default dict) (include "quoin.rendered" (list . .Values.commonAnnotations) | fromYaml) | toYaml | nindent 4 }}
spec: {{- $spec | nindent 2 }}
