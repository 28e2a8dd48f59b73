{{- $name := include "kadmos.fullname" . }}
{{- $readsToken := and .Values.auth.enabled (not .Values.auth.existingSecret) }}
# helm test: writes a value through the Service and reads it back.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-smoke-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- merge (dict "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/component" "test"
        (print $name "-client") "true") (default dict (.Values.jobs).podLabels) | toYaml | nindent 4 }}
  annotations:
    helm.sh/hook: test
    {{- /* With hook-succeeded, Helm before 4.2 deletes this pod before --logs reads it. See cleanup.yaml. */}}
    helm.sh/hook-delete-policy: before-hook-creation
    {{- merge (dict) (default dict (.Values.jobs).podAnnotations) (include "kadmos.meshAnnotations" . | fromYaml) | toYaml | nindent 4 }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with include "kadmos.imagePullSecrets" . }}
  {{- trim . | nindent 2 }}
  {{- end }}
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  containers:
    - name: client
      image: {{ include "kadmos.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      securityContext:
        {{- toYaml .Values.containerSecurityContext | nindent 8 }}
      resources:
        requests: { cpu: 10m, memory: 16Mi }
        limits: { memory: 32Mi }
      env:
        {{- if $readsToken }}
        - name: TOKEN
          valueFrom: { secretKeyRef: { name: {{ $name }}-admin-token, key: token } }
        {{- else }}
        - { name: TOKEN, value: "" }
        {{- end }}
      command: [bash, -euc]
      args:
        - |
          # ask HOST PORT METHOD PATH [BODY]: prints the answer.
          ask() {
            # A network policy may admit a new pod only after some seconds.
            until exec 3<> "/dev/tcp/$1/$2"; do ((SECONDS < 60)) || return; sleep 1; done
            # An IP address is a valid Host whatever kadmos.http.allowed-hosts says.
            printf '%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s' \
              "$3" "$4" "$TOKEN" "$(printf %s "${5:-}" | wc -c)" "${5:-}" >&3
            cat <&3
          }
          expect() {
            echo "$2"
            [[ "$2" == *"$1"* ]] || { echo "expected: $1" >&2; exit 1; }
          }
          expect '"status":"UP"' "$(ask {{ $name }}-headless {{ .Values.containerPorts.management }} GET /actuator/health/readiness)"
          {{- if or .Values.tls.enabled (and .Values.auth.enabled (not $readsToken)) }}
          # With TLS or an existing tokens Secret, this pod lacks the credentials to test more.
          {{- else }}
          key=/kv/helm-test-$RANDOM
          expect ' 201' "$(ask {{ $name }} {{ .Values.service.ports.http }} PUT "$key" hello)"
          expect hello "$(ask {{ $name }} {{ .Values.service.ports.http }} GET "$key")"
          expect ' 204' "$(ask {{ $name }} {{ .Values.service.ports.http }} DELETE "$key")"
          {{- end }}
