# For the Grafana of docker-compose.yml.
apiVersion: 1
providers:
  - { name: Kadmos, type: file, options: { path: /dashboards } }
