{{- if and (.Values.tls).enabled (.Values.tls.certManager).enabled }}
{{- $name := include "kadmos.fullname" . }}
{{- $names := list $name (printf "%s.%s" $name .Release.Namespace) (include "kadmos.serviceHost" .) }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
spec:
  secretName: {{ include "kadmos.tlsSecretName" . | quote }}
  issuerRef:
    {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  commonName: {{ quote $name }}
  dnsNames:
    {{- /* localhost is for kubectl exec and port-forward. */}}
    {{- concat $names (list "localhost") (default list .Values.tls.certManager.dnsNames) | uniq | toYaml | nindent 4 }}
  # The chart's Jobs also use it as their client certificate.
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey: { encoding: PKCS8, rotationPolicy: Always }
{{- end }}
