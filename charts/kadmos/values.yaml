# All values and their defaults. Unknown values are rejected.

global:
  # Overrides image.registry.
  imageRegistry: ""
  imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""
# Added to every object.
commonLabels: {}
commonAnnotations: {}

image:
  registry: ""
  repository: kadmos
  # Defaults to the chart's appVersion.
  tag: ""
  # Takes precedence over the tag: sha256:…
  digest: ""
  pullPolicy: IfNotPresent
  # Names of image pull Secrets.
  pullSecrets: []

# Number of nodes. Three nodes tolerate the loss of one. Scaling with kubectl scale loses no data.
replicaCount: 3
# Keep Parallel: a node is not ready without the others, so with OrderedReady the first pod can wait forever.
podManagementPolicy: Parallel
updateStrategy:
  type: RollingUpdate
  rollingUpdate:
    partition: 0
# How long a restarted pod must be ready before the next one is restarted, so that it can resume its slots.
minReadySeconds: 10
# Maximum time for a drain; see README.md for how to size it. A pod that does not drain stops within seconds.
terminationGracePeriodSeconds: 3600

cluster:
  name: kadmos
  # Number of initial members: these pods, from ordinal 0, bootstrap the cluster, and the others join it. It is
  # independent of a larger replicaCount, so that scaling does not restart any pod.
  founders: 3

replication:
  # Replicas of each key. Fixed when the cluster bootstraps; ignored later.
  factor: 3
  # How long a node may be unresponsive before it is replaced. Must be longer than any restart.
  replaceAfter: 10m
  # auto, balanced or nearest. With auto, a cluster that was bootstrapped before 0.3.0 keeps nearest and ignores zones.
  placement: auto

zones:
  # Where a pod finds the zone of its Kubernetes node. podLabel needs Kubernetes 1.35 and no permission. endpointSlice
  # needs the permission to list EndpointSlices in the namespace. auto uses podLabel from 1.35 on, and endpointSlice
  # before that unless scaleDownDetection is off. none gives the pods no zone.
  source: auto

peer:
  encryption:
    # If false, datagrams are encrypted with a key that anyone can compute.
    enabled: true
    # A Secret with <name>.key files and a file "primary" that names one of them. If empty, one is generated and kept.
    existingSecret: ""

auth:
  # Require a token from clients. If false, anyone who can reach the Service has full access.
  enabled: true
  # A Secret with a file tokens.yaml. If empty, the chart creates one with a generated admin token and these tokens:
  existingSecret: ""
  # - { name: web, sha256: "<of the token>", rules: [{ prefix: web/, allow: [read, write, delete] }] }
  tokens: []

browsers:
  # Origins, such as https://app.example.com, whose web pages may send requests (CORS).
  allowedOrigins: []
  # Accepted names in the Host header, such as kadmos.example.com. If empty, all are accepted. IP addresses, which
  # probes use, are always accepted; add the Service names that in-cluster clients use.
  allowedHosts: []

tls:
  # HTTPS on the client port. The management port stays HTTP.
  enabled: false
  # A Secret of type kubernetes.io/tls, with ca.crt for client certificates. Changes are reloaded.
  existingSecret: ""
  # Client certificates: none, want or need.
  clientAuth: none

scaleDownDetection:
  # A terminating pod asks the API server whether it is being removed permanently, and if so drains first.
  enabled: true
  # How long a drain may make no progress. Keep it at least a minute below terminationGracePeriodSeconds.
  drainTimeout: 4m

containerPorts:
  http: 8080
  management: 9080
  peer: 7400

service:
  type: ClusterIP
  ports:
    http: 8080
  annotations: {}
headlessService:
  annotations: {}

ingress:
  enabled: false
  ingressClassName: ""
  hostname: kadmos.local
  path: /
  pathType: Prefix
  annotations: {}
  # A Secret with a certificate for the host name.
  tlsSecret: ""

httpRoute:
  enabled: false
  # Gateways, as in the Gateway API: [{ name: public, namespace: gateways }]
  parentRefs: []
  hostnames: []
  annotations: {}

persistence:
  # If false, a pod loses its data when it is deleted. For tests only.
  enabled: true
  # If empty, the cluster's default storage class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 8Gi
  annotations: {}
persistentVolumeClaimRetentionPolicy:
  whenDeleted: Retain
  whenScaled: Retain

resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    # Half of this is the heap. There is no CPU limit, because a throttled node looks like a failed node.
    memory: 512Mi
# JVM options, such as -XX:MaxRAMPercentage=40.
javaOptions: ""

# Succeeds once the node serves HTTP, even before it has joined its cluster.
startupProbe:
  enabled: true
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 60
  terminationGracePeriodSeconds: 60
# Fails only if the process is stuck; never depends on other nodes.
livenessProbe:
  enabled: true
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  # A stuck process does not get the long grace period of a drain.
  terminationGracePeriodSeconds: 60
# Succeeds if the node can serve requests; otherwise the response gives the reason.
readinessProbe:
  enabled: true
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
# Complete probe definitions that replace those above.
customStartupProbe: {}
customLivenessProbe: {}
customReadinessProbe: {}
# Replaces the default preStop sleep of preStopSleepSeconds, which lets proxies notice that the pod is terminating.
lifecycleHooks: {}
preStopSleepSeconds: 5

# This and containerSecurityContext satisfy the restricted Pod Security Standard.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
# If empty, pods are spread across zones and machines on a best-effort basis.
topologySpreadConstraints: []
priorityClassName: ""

serviceAccount:
  create: true
  # If empty, the release's full name, or "default" if create is false.
  name: ""
  annotations: {}
rbac:
  # Lets pods get their own StatefulSet, for scaleDownDetection, and list EndpointSlices if zones.source needs that.
  create: true

pdb:
  create: true
  # Set only one of these two.
  maxUnavailable: 1
  minAvailable: ""

networkPolicy:
  # Accept peer traffic only from this release's pods.
  enabled: true
  # Accept clients from anywhere. If false, only from pods with the label <full name>-client: "true".
  allowExternal: true
  # Sources that may read metrics and health.
  managementFrom:
    - namespaceSelector: {}
  extraIngress: []

metrics:
  # serviceMonitor and prometheusRule require the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 15s
    scrapeTimeout: 10s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
    # URL at which you publish the docs directory, for the runbook_url of each alert. If empty, the links are relative.
    runbookBaseUrl: ""
  # A ConfigMap that Grafana's sidecar finds by its label.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"

# Additional settings as environment variables, such as KADMOS_HTTP_REQUESTDEADLINE.
extraEnvVars: []
# Names of a ConfigMap and a Secret with additional environment variables.
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
# Additional manifests, as objects or as template strings.
extraDeploy: []
