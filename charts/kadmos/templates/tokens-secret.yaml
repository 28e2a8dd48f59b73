{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $name := printf "%s-admin-token" (include "kadmos.fullname" .) }}
{{- $held := include "kadmos.heldBySecret" (dict "root" . "name" $name) | fromJson }}
{{- $token := $held.token | default (randAlphaNum 40 | b64enc) | b64dec }}
# The admin token, kept across upgrades. To generate a new one, delete this Secret and upgrade.
apiVersion: v1
kind: Secret
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "-admin-token"
      "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
data:
  token: {{ $token | b64enc }}
---
# The tokens file that pods read. It contains only hashes.
apiVersion: v1
kind: Secret
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "-tokens") | nindent 2 }}
stringData:
  tokens.yaml: |
    tokens:
      - name: admin
        sha256: {{ $token | sha256sum | quote }}
        rules:
          - { prefix: "", allow: [read, write, delete, admin] }
      {{- with .Values.auth.tokens }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
{{- end }}
