{{- if (.Values.ingress).enabled }}
{{- include "kadmos.requireTokens" (list . "ingress.enabled") }}
{{- include "kadmos.requireTls" (list . "ingress.enabled" "ingress.tlsSecret" .Values.ingress.tlsSecret) }}
{{- $annotations := merge (dict) (default dict .Values.ingress.annotations) }}
{{- /* The default of nginx repeats a PUT or DELETE that may have been applied. */}}
{{- $annotations = merge $annotations (dict "nginx.ingress.kubernetes.io/proxy-next-upstream" "off" "nginx.org/proxy-next-upstream" "off") }}
{{- if not (.Values.expose).withoutTls }}
{{- /* Traefik and GKE would also serve the route in clear text. */}}
{{- $annotations = merge $annotations (dict "traefik.ingress.kubernetes.io/router.tls" "true" "kubernetes.io/ingress.allow-http" "false") }}
{{- end }}
{{- if (.Values.tls).enabled }}
{{- $annotations = merge $annotations (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS") }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "" "annotations" $annotations) | nindent 2 }}
spec:
  {{- with .Values.ingress.ingressClassName }}
  ingressClassName: {{ quote . }}
  {{- end }}
  rules:
    - host: {{ .Values.ingress.hostname | quote }}
      http:
        paths:
          - path: {{ .Values.ingress.path | default "/" | quote }}
            pathType: {{ .Values.ingress.pathType | default "Prefix" }}
            backend:
              service:
                name: {{ include "kadmos.fullname" . | quote }}
                port: { name: http }
  {{- with .Values.ingress.tlsSecret }}
  tls:
    - hosts: [{{ $.Values.ingress.hostname | quote }}]
      secretName: {{ quote . }}
  {{- end }}
{{- end }}
{{- if include "kadmos.hasTraefikTransport" . }}
{{- $spec := merge (dict) (default dict .Values.ingress.traefikTransport.spec) (dict "serverName" (include "kadmos.serviceHost" .)) }}
{{- if not (or (hasKey $spec "rootCAs") (hasKey $spec "rootCAsSecrets")) }}
{{- $_ := set $spec "rootCAsSecrets" (list (include "kadmos.tlsSecretName" .)) }}
{{- end }}
---
# Without it, Traefik verifies a node's certificate for the pod's address, against the system's authorities.
apiVersion: traefik.io/v1alpha1
kind: ServersTransport
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- if (.Values.httpRoute).enabled }}
{{- include "kadmos.requireTokens" (list . "httpRoute.enabled") }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "" "annotations" .Values.httpRoute.annotations) | nindent 2 }}
spec:
  parentRefs:
    {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  {{- with .Values.httpRoute.hostnames }}
  hostnames:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    - backendRefs:
        - { name: {{ include "kadmos.fullname" . | quote }}, port: {{ .Values.service.ports.http }} }
      {{- with .Values.httpRoute.timeouts }}
      timeouts:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- $policy := default dict .Values.httpRoute.backendTLSPolicy }}
{{- $isServed := .Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/BackendTLSPolicy" }}
{{- if and (.Values.tls).enabled (include "kadmos.unlessFalse" $policy.enabled) (or $isServed $policy.validation) }}
{{- $validation := merge (dict) (default dict $policy.validation) (dict "hostname" (include "kadmos.serviceHost" .)) }}
{{- if not (or $validation.caCertificateRefs $validation.wellKnownCACertificates) }}
{{- $_ := set $validation "caCertificateRefs" (list (dict "group" "" "kind" "Secret" "name" (include "kadmos.tlsSecretName" .))) }}
{{- end }}
---
# Makes the gateway connect to the Service with HTTPS.
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "-https") | nindent 2 }}
spec:
  targetRefs:
    - { group: "", kind: Service, name: {{ include "kadmos.fullname" . | quote }}, sectionName: http }
  validation:
    {{- toYaml $validation | nindent 4 }}
{{- end }}
{{- end }}
