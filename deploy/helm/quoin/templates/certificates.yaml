{{- $fullname := include "quoin.fullname" . }}
{{- range $side := list "client" "peer" }}
{{- $tls := get $.Values.auth $side }}
{{- $secret := include "quoin.tlsSecret" (dict "root" $ "side" $side) }}
{{- if and $secret (not $tls.existingSecret) }}
{{- $commonName := printf "%s-%s" $fullname $side }}
{{- /* The wildcard covers every size of the cluster. */}}
{{- $names := list (print "*." (include "quoin.domain" $)) }}
{{- if eq $side "client" }}
{{- $service := printf "%s.%s" $fullname $.Release.Namespace }}
{{- $names = concat $names (list $fullname $service (print $service ".svc") (print $service ".svc." $.Values.clusterDomain) "localhost") $tls.extraNames }}
{{- end }}
{{- if $tls.certManager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "quoin.metadata" (dict "root" $ "name" $secret) | nindent 2 }}
spec:
  secretName: {{ $secret }}
  issuerRef: {{ toJson $tls.certManager.issuerRef }}
  commonName: {{ $commonName }}
  dnsNames: {{ toJson $names }}
  usages: [digital signature, key encipherment, server auth, client auth]
{{- else }}
{{- /* Each side has its own authority, so that no client's certificate can pass for a member's. */}}
{{- $stored := (lookup "v1" "Secret" $.Release.Namespace (print $commonName "-ca")).data }}
{{- $authority := dict }}
{{- if $stored }}
{{- $authority = buildCustomCert (get $stored "tls.crt") (get $stored "tls.key") }}
{{- else }}
{{- $authority = genCA (print $commonName "-ca") 7300 }}
{{- end }}
{{- /* The next rendering would lock out all clients with another authority. Members follow their own. */}}
{{- $isFinal := and (eq $side "client") (include "quoin.isOffline" $) }}
{{- $certificate := genSignedCert $commonName nil $names 3650 $authority }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "quoin.metadata" (dict "root" $ "name" (print $commonName "-ca")) | nindent 2 }}
type: kubernetes.io/tls
{{- if $isFinal }}
immutable: true
{{- end }}
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "quoin.metadata" (dict "root" $ "name" $secret) | nindent 2 }}
type: kubernetes.io/tls
{{- if $isFinal }}
immutable: true
{{- end }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}
{{- end }}
{{- end }}
