{{- if and .Values.peer.encryption.enabled (not .Values.peer.encryption.existingSecret) (not (include "kadmos.hasSecretsJob" .)) }}
{{- $held := (include "kadmos.lookup" (list . "v1" "Secret" (include "kadmos.peerSecretName" .)) | fromJson).data }}
# The keyring, if no Job creates it. Existing keys are kept, including those added for rotation.
apiVersion: v1
kind: Secret
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "-peer"
      "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
data:
  {{- if $held }}
  {{- toYaml $held | nindent 2 }}
  {{- else }}
  main.key: {{ randAlphaNum 48 | b64enc }}
  primary: {{ "main" | b64enc }}
  {{- end }}
{{- end }}
