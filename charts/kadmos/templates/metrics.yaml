{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "kadmos.metadata" (dict "root" $ "suffix" "" "labels" .labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "kadmos.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: headless
  endpoints:
    - port: management
      path: /actuator/prometheus
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "kadmos.metadata" (dict "root" $ "suffix" "" "labels" .labels) | nindent 2 }}
spec:
  {{- $base := default "docs" .runbookBaseUrl | trimSuffix "/" }}
  {{- $.Files.Get "files/alerts.yml" | replace "runbook_url: docs/" (printf "runbook_url: %s/" $base) | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboards }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kadmos.metadata" (dict "root" $ "suffix" "-dashboard" "labels" .labels) | nindent 2 }}
data:
  kadmos.json: |-
    {{- $.Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
{{- end }}
