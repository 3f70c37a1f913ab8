{{- $service := .Values.service }}
apiVersion: v1
kind: Service
metadata: {{- include "quoin.metadata" (dict "root" . "annotations" $service.annotations) | nindent 2 }}
spec:
  type: {{ $service.type }}
  {{- $fields := list "clusterIP" "ipFamilyPolicy" "ipFamilies" "sessionAffinity" }}
  {{- if ne $service.type "ClusterIP" }}{{ $fields = append $fields "externalTrafficPolicy" }}{{ end }}
  {{- if eq $service.type "LoadBalancer" }}{{ $fields = concat $fields (list "loadBalancerIP" "loadBalancerClass" "loadBalancerSourceRanges") }}{{ end }}
  {{- range $field := $fields }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector: {{- include "quoin.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ include "quoin.servicePort" . }}
      targetPort: client
      {{- if and (ne $service.type "ClusterIP") ($service.nodePorts).client }}
      nodePort: {{ int $service.nodePorts.client }}
      {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "quoin.metadata" (dict "root" . "suffix" "-headless" "annotations" ($service.headless).annotations) | nindent 2 }}
spec:
  clusterIP: None
  {{- range $field := list "ipFamilyPolicy" "ipFamilies" }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "quoin.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: metrics, port: 2381, targetPort: metrics}
