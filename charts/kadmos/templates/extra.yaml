{{- range $index, $entry := .Values.extraDeploy }}
{{- $manifest := tpl (kindIs "string" . | ternary . (toYaml .) | toString) $ }}
{{- with (trim $manifest | fromYaml).Error }}
{{- fail (printf "extraDeploy[%d] must be a manifest: %s" $index .) }}
{{- end }}
---
{{ $manifest }}
{{- end }}
