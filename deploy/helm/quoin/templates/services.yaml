apiVersion: v1
kind: Service
metadata: {{- include "quoin.metadata" (dict "root" . "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "quoin.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ .Values.service.ports.client }}, targetPort: client}
---
apiVersion: v1
kind: Service
metadata: {{- include "quoin.metadata" (dict "root" . "suffix" "-headless") | nindent 2 }}
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "quoin.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: metrics, port: 2381, targetPort: metrics}
