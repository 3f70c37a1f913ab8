{{/*
Parent charts call this helper of Bitnami's library to find the password's secret. Template names are global, so it may take the
place of the one in the parent's other dependencies. It must therefore give the same name for any chart.
*/}}
{{- define "common.names.fullname" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name }}
{{- $release := regexReplaceAll "-?[^a-z0-9-]+-?" (lower .Release.Name) "-" }}
{{- .Values.fullnameOverride | default (ternary $release (print $release "-" $chart) (contains $chart $release)) | trunc 63 | trimSuffix "-" }}
{{- end }}
