{{- define "kadmos.testScript" -}}
{{- $name := include "kadmos.fullname" . -}}
# ask SERVICE PORT METHOD PATH [BODY]: prints the response.
ask() {
  # A mesh needs the Service's name in Host. If kadmos.http.allowed-hosts lacks that name, an IP address still passes.
  response=$(host=$1.{{ .Release.Namespace }}.svc:$2 send "$@")
  [[ "$response" != *kadmos.http.allowed-hosts* ]] || response=$(host=127.0.0.1 send "$@")
  echo "$response"
}
send() {
  # A network policy may admit a new pod only after some seconds.
  until exec 3<> "/dev/tcp/$1/$2"; do ((SECONDS < 60)) || return; sleep 1; done
  printf '%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s' \
    "$3" "$4" "$host" "$TOKEN" "$(printf %s "${5:-}" | wc -c)" "${5:-}" >&3
  cat <&3
}
expect() {
  echo "$2"
  [[ "$2" == *"$1"* ]] || { echo "expected: $1" >&2; exit 1; }
}
expect '"status":"UP"' "$(ask {{ $name }}-headless {{ .Values.containerPorts.management }} GET /actuator/health/readiness)"
{{- if or (.Values.tls).enabled (and .Values.auth.enabled .Values.auth.existingSecret) }}
# With TLS or an existing tokens Secret, this pod lacks the credentials to test more.
{{- else }}
key=/kv/helm-test-$RANDOM
expect ' 201' "$(ask {{ $name }} {{ .Values.service.ports.http }} PUT "$key" hello)"
expect hello "$(ask {{ $name }} {{ .Values.service.ports.http }} GET "$key")"
expect ' 204' "$(ask {{ $name }} {{ .Values.service.ports.http }} DELETE "$key")"
{{- end }}
{{ end }}
{{- $name := include "kadmos.fullname" . }}
{{- $token := dict "name" "TOKEN" "value" "" }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $token = dict "name" "TOKEN" "valueFrom" (dict "secretKeyRef" (dict "name" (print $name "-admin-token") "key" "token")) }}
{{- end }}
{{- $container := include "kadmos.jobContainer" (dict "root" . "command" (list "bash" "-euc") "env" (list $token)) | fromYaml }}
{{- $container = merge (dict "name" "client" "args" (list (include "kadmos.testScript" .))) $container }}
{{- if not (.Values.jobs).resources }}
{{- $_ := set $container "resources" (dict "requests" (dict "cpu" "10m" "memory" "16Mi") "limits" (dict "memory" "32Mi")) }}
{{- end }}
{{- /* With hook-succeeded, Helm before 4.2 deletes this pod before --logs reads it. See cleanup.yaml. */}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- $pod := include "kadmos.jobPod" (dict "root" . "component" "test" "containers" (list $container) "annotations" $hook) | fromYaml }}
# helm test: writes a value through the Service and reads it back.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-smoke-test
  namespace: {{ .Release.Namespace | quote }}
  {{- toYaml $pod.metadata | nindent 2 }}
spec:
  {{- toYaml $pod.spec | nindent 2 }}
