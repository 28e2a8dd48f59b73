# Every value, its default and what it is for. Whatever is not named here is refused.

global:
  # A registry that comes before the one of the image.
  imageRegistry: ""
  imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""
# On every object.
commonLabels: {}
commonAnnotations: {}

image:
  registry: ""
  repository: kadmos
  # Blank: the chart's appVersion.
  tag: ""
  # Instead of the tag: sha256:…
  digest: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Nodes. Three survive the loss of one; kubectl scale loses nothing either.
replicaCount: 3
# Keep Parallel: a node is not ready without the others, so with OrderedReady the first pod can wait forever.
podManagementPolicy: Parallel
updateStrategy:
  type: RollingUpdate
  rollingUpdate:
    partition: 0
# How long a restarted pod is ready before the next one goes: time to take up its slots.
minReadySeconds: 10
# The most time for a drain: operations.md has it by the size of the data. A pod that does not drain stops within seconds.
terminationGracePeriodSeconds: 3600

cluster:
  name: kadmos
  # So many pods, from ordinal 0 on, form the cluster the first time; the others join it. It does not follow
  # replicaCount above that, so that to scale changes no pod.
  founders: 3

replication:
  # Copies of every key. Agreed on when the cluster forms; ignored later.
  factor: 3
  # How long a silent node keeps its place: longer than any restart.
  replaceAfter: 10m

peer:
  encryption:
    # false: datagrams are sealed with a key that any host can compute.
    enabled: true
    # A secret with <name>.key files and a file primary, which names one. Blank: one is generated, and kept.
    existingSecret: ""

auth:
  # Ask clients for a token. false: any client that reaches the service may do everything.
  enabled: true
  # A secret with a file tokens.yaml. Blank: one is made of a generated token that may do everything, and these:
  existingSecret: ""
  # - { name: web, sha256: "<of the token>", rules: [{ prefix: web/, allow: [read, write, delete] }] }
  tokens: []

browsers:
  # Origins like https://app.example.com, whose pages may send requests through the browsers of their visitors (CORS).
  allowedOrigins: []
  # Names in the header Host that are answered to, like kadmos.example.com. None: all. Addresses, and with them probes,
  # always count; add the names of the services that clients in the cluster use.
  allowedHosts: []

tls:
  # HTTPS for clients. Management stays HTTP.
  enabled: false
  # A secret of type kubernetes.io/tls; with ca.crt if clients need certificates. A replaced one is picked up.
  existingSecret: ""
  # none, want or need: certificates of clients.
  clientAuth: none

scaleDownDetection:
  # A pod that ends asks the API server whether it goes for good; if so, it hands its data over first.
  enabled: true
  # For how long a drain may make no progress. At least a minute less than terminationGracePeriodSeconds.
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
  # A secret with a certificate for the host name.
  tlsSecret: ""

httpRoute:
  enabled: false
  # Gateways, as in the Gateway API: [{ name: public, namespace: gateways }]
  parentRefs: []
  hostnames: []
  annotations: {}

persistence:
  # false: a pod that ends forgets everything. For tests.
  enabled: true
  # Blank: the cluster's default.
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
    # Half of it is for the heap. No limit for the CPU: a throttled node looks like one that is gone.
    memory: 512Mi
# Options of Java, such as -XX:MaxRAMPercentage=40.
javaOptions: ""

# A node that serves HTTP, before it has found its cluster.
startupProbe:
  enabled: true
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 60
  terminationGracePeriodSeconds: 60
# A process that works; never depends on other nodes.
livenessProbe:
  enabled: true
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  # A process that hangs is not given the time of a drain.
  terminationGracePeriodSeconds: 60
# A node that can answer, or says why not.
readinessProbe:
  enabled: true
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
# Whole probes in place of these.
customStartupProbe: {}
customLivenessProbe: {}
customReadinessProbe: {}
# Instead of a sleep of preStopSleepSeconds, in which proxies learn that the pod goes.
lifecycleHooks: {}
preStopSleepSeconds: 5

# These and the next satisfy the restricted Pod Security Standard.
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
# Empty: spread over zones and machines as well as it goes.
topologySpreadConstraints: []
priorityClassName: ""

serviceAccount:
  create: true
  # Blank: the name of the release's objects, or default if none is created.
  name: ""
  annotations: {}
rbac:
  # The right to get its own stateful set, for scaleDownDetection.
  create: true

pdb:
  create: true
  # One of the two.
  maxUnavailable: 1
  minAvailable: ""

networkPolicy:
  # Datagrams from own pods only.
  enabled: true
  # Clients from everywhere. false: only pods with the label <full name>-client: "true".
  allowExternal: true
  # Who may read metrics and health.
  managementFrom:
    - namespaceSelector: {}
  extraIngress: []

metrics:
  # These need the operator of Prometheus.
  serviceMonitor:
    enabled: false
    interval: 15s
    scrapeTimeout: 10s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
  # A ConfigMap that Grafana's sidecar finds by its label.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"

# Further settings, as environment variables: KADMOS_HTTP_REQUESTDEADLINE and so on.
extraEnvVars: []
# Names of a config map and a secret full of them.
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
# Whole objects, or texts of them with templates in.
extraDeploy: []
