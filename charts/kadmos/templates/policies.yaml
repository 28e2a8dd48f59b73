{{- with .Values.policies }}
# The nodes reload this file, so a change needs no restart.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kadmos.metadata" (dict "root" $ "suffix" "-policies") | nindent 2 }}
data:
  policies.yaml: |
    {{- toYaml (dict "policies" .) | nindent 4 }}
{{- end }}
