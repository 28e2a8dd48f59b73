{{- $annotations := merge (dict) (default dict .Values.service.annotations) }}
{{- if (.Values.tls).enabled }}
{{- $annotations = merge $annotations (dict "traefik.ingress.kubernetes.io/service.serversscheme" "https") }}
{{- end }}
{{- $type := toString .Values.service.type }}
{{- if has $type (list "LoadBalancer" "NodePort") }}
{{- if not (and (.Values.tls).enabled (eq (toString .Values.tls.clientAuth) "need")) }}
{{- include "kadmos.requireTokens" (list . (print "service.type=" $type)) }}
{{- else if eq $type "LoadBalancer" }}
{{- /* Azure would probe with HTTPS, and its probe has no client certificate. */}}
{{- $probe := printf "service.beta.kubernetes.io/port_%d_health-probe_protocol" (int .Values.service.ports.http) }}
{{- $annotations = merge $annotations (dict $probe "tcp") }}
{{- end }}
{{- include "kadmos.requireTls" (list . (print "service.type=" $type) "tls.enabled" (.Values.tls).enabled) }}
{{- end }}
{{- if include "kadmos.hasTraefikTransport" . }}
{{- /* Traefik joins the namespace and the name, and merges adjacent dashes. */}}
{{- $transport := regexReplaceAll "-+" (printf "%s-%s@kubernetescrd" .Release.Namespace (include "kadmos.fullname" .)) "-" }}
{{- $annotations = merge $annotations (dict "traefik.ingress.kubernetes.io/service.serverstransport" $transport) }}
{{- end }}
# For clients: selects the ready pods.
apiVersion: v1
kind: Service
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "" "annotations" $annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "kadmos.selectorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.ports.http }}
      targetPort: http
      {{- if (.Values.tls).enabled }}
      appProtocol: https
      {{- end }}
---
# Headless Service for peer discovery and Prometheus: selects every pod, ready or not.
apiVersion: v1
kind: Service
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "-headless" "annotations" (.Values.headlessService).annotations
      "labels" (dict "app.kubernetes.io/component" "headless")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "kadmos.selectorLabels" . | nindent 4 }}
  ports:
    - { name: peer, port: {{ .Values.containerPorts.peer }}, targetPort: peer, protocol: UDP }
    - { name: management, port: {{ .Values.containerPorts.management }}, targetPort: management }
