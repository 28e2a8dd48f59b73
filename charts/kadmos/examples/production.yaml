# Six nodes in three zones, with TLS, monitoring, and backups that are copied to object storage. Requires cert-manager,
# the Prometheus Operator and kube-state-metrics. Adapt the lines marked "yours", and install with:
#
#   helm install kadmos charts/kadmos --values charts/kadmos/examples/production.yaml

image:
  repository: registry.example/kadmos # yours

replicaCount: 6

resources:
  requests: { cpu: "1", memory: 2Gi }
  limits: { memory: 2Gi }

persistence:
  storageClass: ssd # yours
  size: 50Gi

# Two pods per zone, and one per machine.
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: DoNotSchedule
    labelSelector: &nodes
      matchLabels: { app.kubernetes.io/name: kadmos, app.kubernetes.io/instance: kadmos } # yours, if the release has another name
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: *nodes

pdb:
  unhealthyPodEvictionPolicy: AlwaysAllow

# Clients need the label kadmos-client: "true", and must be in the release's namespace. Admit other clients, and an
# ingress controller, with networkPolicy.extraIngress.
networkPolicy:
  allowExternal: false

tls:
  enabled: true
  certManager:
    enabled: true
    issuerRef: { kind: ClusterIssuer, name: internal-ca } # yours

config:
  logging.structured.format.console: ecs

metrics:
  # The label must have the name of the Helm release of your kube-prometheus-stack.
  podMonitor: { enabled: true, labels: { release: kube-prometheus-stack } }
  prometheusRule: { enabled: true, labels: { release: kube-prometheus-stack } }
  dashboards: { enabled: true }

backup:
  enabled: true
  schedule: "0 */6 * * *"
  keep: 8
  persistence:
    size: 200Gi
  afterBackup:
    - name: upload
      image: rclone/rclone:1.73
      # copy never deletes in the bucket: expire old backups there with a lifecycle rule.
      command: [rclone, copy, /backups, "store:kadmos-backups", --include, "/kadmos-*.ndjson.gz", --immutable, --config=]
      # Defines the remote "store"; see "Uploading backups" in the chart's REFERENCE.md.
      envFrom:
        - secretRef: { name: kadmos-rclone }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
