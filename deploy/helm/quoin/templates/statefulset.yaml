{{- include "quoin.check" . }}
{{- include "quoin.checkUpgrade" . }}
{{- $name := include "quoin.fullname" . }}
{{- $global := .Values.global | default dict }}
{{- /* Each of these is mounted below /etc/quoin, unless its name is empty. */}}
{{- $secrets := dict
  "password" (include "quoin.passwordSecret" .)
  "token" (include "quoin.tokenSecret" .)
  "client" (include "quoin.tlsSecret" (dict "root" . "side" "client"))
  "peer" (include "quoin.tlsSecret" (dict "root" . "side" "peer"))
  "backup" .Values.backup.keySecret
}}
{{- $environment := include "quoin.environment" . | fromYaml }}
{{- with $environment.Error }}{{ fail . }}{{ end }}
{{- range .Values.extraEnvVars }}
{{- $_ := unset $environment .name }}
{{- if eq .name "ETCD_ROOT_PASSWORD" }}{{ fail "Set auth.rbac.rootPassword or auth.rbac.existingSecret instead of ETCD_ROOT_PASSWORD." }}{{ end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "quoin.metadata" (dict "root" .) | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  # No member is ready until a majority runs.
  podManagementPolicy: Parallel
  # DNS may return a pod's old address for this long. Two pods that restart sooner cannot find each other.
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "quoin.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "quoin.selector" . | fromYaml) .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      {{- $scraping := ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381") dict .Values.metrics.enabled }}
      {{- with merge dict .Values.podAnnotations $scraping }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "quoin.serviceAccount" . }}
      automountServiceAccountToken: false
      # A Service named etcd or quoin would add variables with the prefix of the server's own.
      enableServiceLinks: false
      # A stopping member hands over its leadership, and finishes its requests and its backup.
      terminationGracePeriodSeconds: 45
      {{- include "quoin.pullSecrets" . | nindent 6 }}
      {{- if .Values.podSecurityContext.enabled }}
      securityContext: {{- omit .Values.podSecurityContext "enabled" | toYaml | nindent 8 }}
      {{- end }}
      {{- range $field := list "affinity" "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- with get $.Values $field }}
      {{ $field }}: {{- tpl (toYaml .) $ | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if and .Values.podAntiAffinityPreset (not .Values.affinity) }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "quoin.selector" . | fromYaml)) }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.podAntiAffinityPreset "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 12 }}
          {{- end }}
      {{- end }}
      containers:
        - name: quoin
          image: {{ include "quoin.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [quoin]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- range $variable, $value := $environment }}
            {{- if $value }}
            - name: {{ $variable }}
              value: {{ $value | quote }}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- tpl (toYaml .) $ | nindent 12 }}
            {{- end }}
          {{- if or .Values.extraEnvVarsCM .Values.extraEnvVarsSecret .Values.backup.credentialsSecret }}
          envFrom:
            {{- with .Values.extraEnvVarsCM }}
            - configMapRef:
                name: {{ tpl . $ }}
            {{- end }}
            {{- range compact (list .Values.extraEnvVarsSecret .Values.backup.credentialsSecret) }}
            - secretRef:
                name: {{ tpl . $ }}
            {{- end }}
          {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # /livez needs no quorum, and also responds while a member waits for its peers, restores or repairs its files.
          # It does not succeed while the member opens or takes over a database, which may take long.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 15
            timeoutSeconds: 10
            failureThreshold: 8
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          {{- if .Values.containerSecurityContext.enabled }}
          securityContext: {{- omit .Values.containerSecurityContext "enabled" | toYaml | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quoin}
            - {name: tmp, mountPath: /tmp}
            - {name: cluster, mountPath: /etc/quoin/cluster, readOnly: true}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /etc/quoin/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- if .Values.backup.existingClaim }}
            - {name: archive, mountPath: /var/backups/quoin}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- tpl (toYaml .) $ | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: cluster
          configMap:
            name: {{ $name }}-cluster
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret:
            secretName: {{ $secret | quote }}
        {{- end }}
        {{- end }}
        {{- with .Values.backup.existingClaim }}
        - name: archive
          persistentVolumeClaim:
            claimName: {{ . | quote }}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- tpl (toYaml .) $ | nindent 8 }}
        {{- end }}
  {{- with .Values.persistence }}
  {{- if .enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- range $field, $value := pick . "annotations" "labels" }}
        {{- with $value }}
        {{ $field }}: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- end }}
      spec:
        accessModes: {{ toJson .accessModes }}
        resources:
          requests:
            storage: {{ .size }}
        {{- with .selector }}
        selector: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with $global.storageClass | default .storageClass | default $global.defaultStorageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
  {{- end }}
  {{- end }}
