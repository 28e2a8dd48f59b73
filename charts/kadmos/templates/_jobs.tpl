{{/*
The pod template of a Job: dict "root" $ "component" "backup" "containers" (list …), and optionally initContainers,
volumes, annotations and serviceAccount. The pod lacks the nodes' name label, so that no Service or budget selects it.
*/}}
{{- define "kadmos.jobPod" -}}
{{- $values := .root.Values -}}
{{- $jobs := default dict $values.jobs -}}
{{- $labels := dict "app.kubernetes.io/instance" .root.Release.Name "app.kubernetes.io/component" .component
    (printf "%s-client" (include "kadmos.fullname" .root)) "true" -}}
{{- $labels = include "kadmos.overlay" (list $values.commonLabels $jobs.podLabels $labels) | fromYaml -}}
{{- $nameLabel := "app.kubernetes.io/name" -}}
{{- if eq (get $labels $nameLabel) (get (include "kadmos.selectorLabels" .root | fromYaml) $nameLabel) -}}
{{- $labels = omit $labels $nameLabel -}}
{{- end -}}
metadata:
  labels:
    {{- toYaml $labels | nindent 4 }}
  {{- with merge (dict) (default dict .annotations) (default dict $jobs.podAnnotations) (default dict $values.commonAnnotations)
      (include "kadmos.meshAnnotations" . | fromYaml) }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  {{- with .serviceAccount }}
  serviceAccountName: {{ . }}
  {{- end }}
  automountServiceAccountToken: {{ not (empty .serviceAccount) }}
  enableServiceLinks: false
  {{- with include "kadmos.imagePullSecrets" .root }}
  {{- trim . | nindent 2 }}
  {{- end }}
  securityContext:
    {{- toYaml $values.podSecurityContext | nindent 4 }}
  {{- range $name := list "nodeSelector" "tolerations" }}
  {{- with get $values $name }}
  {{ $name }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  {{- with .initContainers }}
  initContainers:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    {{- toYaml .containers | nindent 4 }}
  volumes:
    - name: tmp
      emptyDir: { sizeLimit: 64Mi }
    {{- with .volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* A container of a Job: dict "root" $ "command" (list …), and optionally env and mounts. */}}
{{- define "kadmos.jobContainer" -}}
name: kadmos
image: {{ include "kadmos.image" .root | quote }}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
command: {{ toJson .command }}
{{- with .env }}
env: {{ toJson . }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{ toJson .root.Values.containerSecurityContext }}
{{- with (.root.Values.jobs).resources }}
resources: {{ toJson . }}
{{- else }}
resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 256Mi } }
{{- end }}
volumeMounts: {{ prepend (default list .mounts) (dict "name" "tmp" "mountPath" "/tmp") | toJson }}
{{- end }}

{{/* The env, mounts and volumes with which the command line reaches the cluster: dict "root" $ "tokenSecret" "…". */}}
{{- define "kadmos.client" -}}
{{- $values := .root.Values -}}
{{- $jobs := default dict $values.jobs -}}
{{- $scheme := ternary "http" "https" (empty ($values.tls).enabled) -}}
{{- $url := printf "%s://%s:%d" $scheme (include "kadmos.serviceHost" .root) (int $values.service.ports.http) -}}
{{- $files := dict -}}
{{- if and ($values.tls).enabled (not $jobs.trustSystemCa) -}}
{{- $_ := set $files "KADMOS_CA_FILE" "ca.crt" -}}
{{- end -}}
{{- if and ($values.tls).enabled (eq $values.tls.clientAuth "need") -}}
{{- $files = merge $files (dict "KADMOS_CERT_FILE" "tls.crt" "KADMOS_KEY_FILE" "tls.key") -}}
{{- end -}}
env:
  - { name: KADMOS_URL, value: {{ $jobs.url | default $url | quote }} }
  {{- if $values.auth.enabled }}
  - name: KADMOS_TOKEN
    valueFrom: { secretKeyRef: { name: {{ .tokenSecret | quote }}, key: token } }
  {{- end }}
  {{- range $variable, $file := $files }}
  - { name: {{ $variable }}, value: /etc/kadmos/tls/{{ $file }} }
  {{- end }}
{{- if $files }}
mounts:
  - { name: tls, mountPath: /etc/kadmos/tls, readOnly: true }
volumes:
  - name: tls
    secret:
      secretName: {{ $jobs.tlsSecret | default (include "kadmos.tlsSecretName" .root) | quote }}
      defaultMode: 0440
      items:
        {{- range $files }}
        - { key: {{ . }}, path: {{ . }} }
        {{- end }}
{{- else }}
mounts: []
volumes: []
{{- end }}
{{- end }}

{{- define "kadmos.adminTokenSecretName" -}}
{{- (.Values.jobs).adminTokenSecret | default (printf "%s-admin-token" (include "kadmos.fullname" .)) -}}
{{- end }}

{{/*
A checksum of how kadmos status reaches the cluster. Empty if the chart has no admin token, or does not know a name for
which the certificate is valid.
*/}}
{{- define "kadmos.statusClientChecksum" -}}
{{- $hasToken := or (not .Values.auth.enabled) (not .Values.auth.existingSecret) (.Values.jobs).adminTokenSecret -}}
{{- $hasName := or (not (.Values.tls).enabled) (.Values.tls.certManager).enabled (.Values.jobs).url -}}
{{- if and $hasToken $hasName -}}
{{- include "kadmos.client" (dict "root" . "tokenSecret" (include "kadmos.adminTokenSecretName" .)) | sha256sum -}}
{{- end -}}
{{- end }}

{{/* The labels by which the NetworkPolicy and the cleanup Job select the pod of helm test. */}}
{{- define "kadmos.testSelectorLabels" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: test
{{ include "kadmos.fullname" . }}-client: "true"
{{- end }}

{{/* The metadata of a hook: dict "root" $ "suffix" "-check" "events" "pre-upgrade" "weight" "0". */}}
{{- define "kadmos.hookMetadata" -}}
{{- include "kadmos.metadata" (dict "root" .root "suffix" .suffix "annotations" (dict "helm.sh/hook" .events
    "helm.sh/hook-weight" .weight "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) -}}
{{- end }}

{{/* The name of the backup CronJob, which may have at most 52 characters, and of its claim. */}}
{{- define "kadmos.backupName" -}}
{{ include "kadmos.fullname" . | trunc 45 | trimSuffix "-" }}-backup
{{- end }}
