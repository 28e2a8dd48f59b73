{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) (not (include "kadmos.hasSecretsJob" .)) }}
{{- $entries := list }}
{{- range include "kadmos.generatedTokens" . | fromYamlArray }}
{{- $existing := include "kadmos.lookup" (list $ "v1" "Secret" .secret) | fromJson }}
{{- $token := ($existing.data).token | default (randAlphaNum 40 | b64enc) | b64dec }}
{{- $entries = append $entries (dict "name" .name "sha256" (sha256sum $token) "rules" .rules) }}
# A generated token, if no Job creates it. An existing token is kept.
apiVersion: v1
kind: Secret
metadata:
  {{- include "kadmos.metadata" (dict "root" $ "name" .secret
      "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
data:
  token: {{ $token | b64enc }}
---
{{- end }}
# The tokens file that pods read. It contains only hashes.
apiVersion: v1
kind: Secret
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "-tokens") | nindent 2 }}
stringData:
  tokens.yaml: |
    {{- dict "tokens" (concat $entries (default list .Values.auth.tokens)) | toYaml | nindent 4 }}
    {{- with include "kadmos.identitySections" . }}{{ nindent 4 . }}{{ end }}
{{- end }}
