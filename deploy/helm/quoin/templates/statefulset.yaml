{{- include "quoin.check" . }}
{{- include "quoin.checkUpgrade" . }}
{{- $name := include "quoin.fullname" . }}
{{- $global := .Values.global | default dict }}
{{- $minReady := include "quoin.minReadySeconds" . }}
{{- $helper := list (include "quoin.node" .) "/etc/quoin/recovery/pod.mjs" }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "quoin.metadata" (dict "root" .) | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  # No member is ready until a majority runs.
  podManagementPolicy: {{ .Values.podManagementPolicy | default "Parallel" }}
  # DNS may return a pod's old address for this long. Two pods that restart sooner cannot find each other.
  minReadySeconds: {{ $minReady }}
  {{- $strategy := merge dict (.Values.updateStrategy | default dict) (dict "type" "RollingUpdate") }}
  {{- if eq $strategy.type "RollingUpdate" }}
  {{- /* Without a partition, a deleted pod would return with the old template. */}}
  {{- $_ := set $strategy "rollingUpdate" (merge (dict "partition" 0) ($strategy.rollingUpdate | default dict)) }}
  {{- end }}
  updateStrategy: {{ toJson $strategy }}
  {{- with .Values.persistentVolumeClaimRetentionPolicy }}
  {{- if dig "enabled" true . }}
  persistentVolumeClaimRetentionPolicy: {{ omit . "enabled" | toJson }}
  {{- end }}
  {{- end }}
  selector:
    matchLabels: {{- include "quoin.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quoin.labels" (dict "root" . "labels" .Values.podLabels) | nindent 8 }}
      {{- $annotations := ternary (dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381") dict .Values.metrics.enabled }}
      {{- $_ := set $annotations "kubectl.kubernetes.io/default-container" "quoin" }}
      {{- with (include "quoin.variables" . | fromJson).envFrom }}
      {{- $_ := set $annotations "checksum/variables" (toJson . | sha256sum) }}
      {{- end }}
      annotations: {{- merge dict (.Values.podAnnotations | default dict) $annotations | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "quoin.serviceAccount" . }}
      automountServiceAccountToken: false
      # A Service named etcd or quoin would add environment variables with the same prefix as the server's own.
      enableServiceLinks: false
      # A stopping member may linger. Then it hands over its leadership, and finishes its requests and its backup.
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | default (add 45 $minReady) | int }}
      {{- include "quoin.pullSecrets" . | nindent 6 }}
      {{- include "quoin.securityContext" (list . .Values.podSecurityContext) | nindent 6 }}
      {{- range $field := list "affinity" "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" "schedulerName" "runtimeClassName" "hostAliases" }}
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
      initContainers:
        {{- include "quoin.rendered" (list . .Values.initContainers) | nindent 8 }}
        - name: recovery
          command: {{ append $helper "prepare" | toJson }}
          {{- include "quoin.container" . | nindent 10 }}
      containers:
        - name: quoin
          command: [quoin]
          {{- include "quoin.container" . | nindent 10 }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          {{- include "quoin.probes" . | trim | nindent 10 }}
          {{- $hooks := include "quoin.rendered" (list . .Values.lifecycleHooks) | fromYaml }}
          {{- if and (ne $minReady "0") (not $hooks.preStop) }}
          {{- $_ := set $hooks "preStop" (dict "exec" (dict "command" (append $helper "linger"))) }}
          {{- end }}
          {{- with $hooks }}
          lifecycle: {{ toJson . }}
          {{- end }}
        {{- include "quoin.rendered" (list . .Values.sidecars) | nindent 8 }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range list "cluster" "recovery" }}
        - name: {{ . }}
          configMap:
            name: {{ $name }}-{{ . }}
        {{- end }}
        {{- range $volume, $secret := include "quoin.secrets" . | fromYaml }}
        - name: {{ $volume }}
          secret:
            secretName: {{ $secret | quote }}
        {{- end }}
        {{- if (.Values.startFromSnapshot).enabled }}
        - name: snapshot
          persistentVolumeClaim:
            claimName: {{ .Values.startFromSnapshot.existingClaim | quote }}
            readOnly: true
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
        {{- with .annotations }}
        {{- /* Braces may be meant for another tool. Only Bitnami's users expect a template here. */}}
        {{- if has "etcd" (list $.Chart.Name $.Values.nameOverride) }}
        annotations: {{- tpl (toYaml .) $ | nindent 10 }}
        {{- else }}
        annotations: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- end }}
        {{- with .labels }}
        labels: {{- tpl (toYaml .) $ | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{ toJson .accessModes }}
        resources:
          requests:
            storage: {{ .size }}
        {{- with .selector }}
        selector: {{- tpl (toYaml .) $ | nindent 10 }}
        {{- end }}
        {{- with $global.storageClass | default .storageClass | default $global.defaultStorageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
    {{- include "quoin.rendered" (list $ $.Values.extraVolumeClaimTemplates) | nindent 4 }}
  {{- end }}
  {{- end }}
