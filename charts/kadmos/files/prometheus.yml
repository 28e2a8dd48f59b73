# Prometheus configuration for docker-compose.yml. On Kubernetes, use the chart's ServiceMonitor.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: kadmos
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: [kadmos-1:9080, kadmos-2:9080, kadmos-3:9080, kadmos-4:9080, kadmos-5:9080]
