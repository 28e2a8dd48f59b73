{{- $annotations := dict "kadmos.io/safe-stop" (include "kadmos.stopsSafely" . | default "false") }}
{{- with include "kadmos.statusClientChecksum" . }}
{{- $_ := set $annotations "kadmos.io/status-client" . }}
{{- end }}
{{- /* Tools that compare manifests ignore hooks, and would otherwise miss a change of the tokens. */}}
{{- with .Values.auth.tokens }}
{{- $_ := set $annotations "kadmos.io/tokens-checksum" (toJson . | sha256sum) }}
{{- end }}
{{- $identities := include "kadmos.identitySections" . }}
{{- with $identities }}
{{- $_ := set $annotations "kadmos.io/identities-checksum" (sha256sum .) }}
{{- end }}
{{- $podAnnotations := merge (dict) (default dict .Values.podAnnotations) (default dict .Values.commonAnnotations)
    (include "kadmos.meshAnnotations" . | fromYaml) }}
{{- if .Values.scaleDownDetection.enabled }}
{{- $podAnnotations = merge $podAnnotations (dict "kadmos.io/safe-stop" "true") }}
{{- end }}
{{- $selector := include "kadmos.selectorLabels" . | fromYaml }}
{{- /* The scheduler ignores all spread constraints of a pod on a machine that lacks one of their labels, such as a zone. */}}
{{- $affinity := deepCopy (default dict .Values.affinity) }}
{{- if not (or (hasKey $affinity "podAntiAffinity") $affinity.podAffinity) }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
{{- $_ := set $affinity "podAntiAffinity"
    (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "" "annotations" $annotations) | nindent 2 }}
spec:
  serviceName: {{ include "kadmos.fullname" . }}-headless
  replicas: {{ .Values.replicaCount }}
  podManagementPolicy: {{ .Values.podManagementPolicy }}
  updateStrategy:
    type: {{ .Values.updateStrategy.type }}
    {{- if eq .Values.updateStrategy.type "RollingUpdate" }}
    rollingUpdate:
      {{- toYaml .Values.updateStrategy.rollingUpdate | nindent 6 }}
    {{- end }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "kadmos.selectorLabels" . | nindent 6 }}
  {{- if .Values.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml .Values.persistentVolumeClaimRetentionPolicy | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- with .Values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes:
          {{- .Values.persistence.accessModes | default (list "ReadWriteOnce") | toYaml | nindent 10 }}
        {{- with .Values.persistence.storageClass }}
        {{- include "kadmos.storageClassName" . | nindent 8 }}
        {{- end }}
        resources:
          requests:
            storage: {{ required "persistence.size must not be blank" .Values.persistence.size }}
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "kadmos.overlay" (list .Values.commonLabels .Values.podLabels $selector) | nindent 8 }}
      {{- with $podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- with include "kadmos.imagePullSecrets" . }}
      {{- trim . | nindent 6 }}
      {{- end }}
      serviceAccountName: {{ include "kadmos.serviceAccountName" . | quote }}
      automountServiceAccountToken: {{ or .Values.scaleDownDetection.enabled (eq (include "kadmos.zoneSource" .) "endpointSlice") (contains "kubernetes: true" $identities) }}
      # Service link variables could be mistaken for settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- toYaml $affinity | nindent 8 }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "kadmos.selectorLabels" $ | nindent 14 }}
        {{- end }}
        {{- end }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: kadmos
          {{- include "kadmos.container" . | nindent 10 }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "kadmos.volumes" . | nindent 8 }}
