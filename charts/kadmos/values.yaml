# All values and their defaults. Unknown values are rejected. REFERENCE.md explains how the chart works.

# Values that a parent chart shares. Other global values are ignored, and so is "enabled", a dependency's condition.
global:
  # Overrides image.registry.
  imageRegistry: ""
  # Added to image.pullSecrets. Each is a name, or { name: … }.
  imagePullSecrets: []

# Replaces the chart's name in the names of the objects.
nameOverride: ""
# Replaces the full name, with which the names of all objects begin.
fullnameOverride: ""
# Added to every object. They override the chart's labels, except those that a selector matches.
commonLabels: {}
# Added to every object.
commonAnnotations: {}

# The image of the nodes and Jobs.
image:
  # Replaces the registry in repository, if that has one.
  registry: ""
  repository: kadmos
  # Defaults to the chart's appVersion.
  tag: ""
  # Takes precedence over the tag: sha256:…
  digest: ""
  pullPolicy: IfNotPresent
  # Names of image pull Secrets.
  pullSecrets: []

# Number of nodes. Three nodes tolerate the loss of one. Scale by changing this value; no data is lost.
replicaCount: 3
# Keep Parallel: a node is not ready without the others, so with OrderedReady the first pod can wait forever.
# The chart's notes warn about that policy.
podManagementPolicy: Parallel
# As in a StatefulSet. Pods with an ordinal below the partition are not updated, which allows a canary.
updateStrategy:
  type: RollingUpdate
  rollingUpdate:
    partition: 0
# How long a restarted pod must be ready before the next one is restarted, so that it can resume its slots.
minReadySeconds: 10
# Maximum time for a drain, and for the wait of safeStop; other pods stop in seconds. To size it, see
# REFERENCE.md#the-grace-period.
terminationGracePeriodSeconds: 3600

cluster:
  # Part of every node ID. Never change it.
  name: kadmos
  # Number of initial members: these pods, from ordinal 0, bootstrap the cluster, and the others join it. It is
  # independent of a larger replicaCount, so that scaling does not restart any pod. With several replicas, it must be at
  # least 2, so that one pod with an empty volume cannot bootstrap a second cluster.
  founders: 3

replication:
  # Replicas of each key. Fixed when the cluster bootstraps; ignored later.
  factor: 3
  # How long a node may be unresponsive before it is replaced. Must be longer than any restart.
  replaceAfter: 10m
  # auto, balanced or nearest. With auto, a cluster keeps the rule with which it was bootstrapped.
  placement: auto

# Any setting, nested or with dots, such as kadmos.http.request-deadline: 3s. Takes precedence over all other values,
# so change ports with containerPorts instead, or the probes and Services will not follow.
config: {}

# Caches, quotas, write-once prefixes and history, such as {prefix: gradle/, cache-size: 5GB}. See docs/policies.md.
# Only adding the first policy or removing the last one restarts the pods.
# These have no effect while the cluster stores policies from "kadmos policy apply".
policies: []

zones:
  # Where a pod finds the zone of its Kubernetes node. podLabel needs Kubernetes 1.35 and no permission. endpointSlice
  # needs the permission to list EndpointSlices in the namespace. auto uses podLabel from 1.35 on, and endpointSlice
  # before that unless scaleDownDetection is off. none gives the pods no zone.
  source: auto

peer:
  encryption:
    # If false, datagrams are encrypted with a key that anyone can compute. Anyone who can reach the UDP port can then
    # read and write all data, whatever auth and tls say.
    enabled: true
    # A Secret with <name>.key files and a file "primary" that names one of them. If empty, one is generated and kept.
    existingSecret: ""

auth:
  # Require a token from clients. If false, anyone who can reach the Service has full access.
  enabled: true
  # A Secret with a file tokens.yaml. If empty, the chart creates one with a generated admin token and the values below.
  existingSecret: ""
  # Additional tokens, each with name, sha256, rules and optionally expires. See docs/reference/security.md.
  # - { name: web, sha256: "<of the token>", rules: [{ prefix: web/, allow: [read, write, delete] }] }
  tokens: []
  # Pods use a projected token instead of a Secret. See docs/identities.md. The default namespace is the release's.
  # An entry may also have a session.
  # - { name: api, namespace: shop, rules: [{ prefix: carts/, allow: [read, write, delete] }] }
  serviceAccounts: []
  # The audience of those tokens. If empty, the Service and its namespace, such as kadmos.default.
  audience: ""
  # Issuers of JWTs, such as a CI service, as in the tokens file.
  issuers: []
  # Rules for the JWTs of those issuers, as in the tokens file.
  identities: []
  # Prefixes whose keys anyone may read.
  anonymous:
    read: []

audit:
  # "off", writes or all. The lines go to the pods' standard output. See docs/audit.md.
  level: "off"

cleanupJob:
  # A hook Job removes the pod of helm test after an uninstall. Turn it off with Argo CD.
  enabled: true

secretsJob:
  # A hook Job creates the generated Secrets once. If this or rbac.create is false, they are part of the manifest
  # instead: helm rollback then restores earlier keys, and helm template generates new ones on every run.
  enabled: true

browsers:
  # Origins, such as https://app.example.com, whose web pages may send requests (CORS).
  allowedOrigins: []
  # Accepted names in the Host header, such as kadmos.example.com. If empty, all are accepted. IP addresses, which
  # probes use, and <full name>.<namespace>.svc are always accepted. Add the other Service names that clients use.
  allowedHosts: []

tls:
  # HTTPS on the client port. The management port stays HTTP.
  enabled: false
  # A Secret of type kubernetes.io/tls, with ca.crt for client certificates. Changes are reloaded.
  existingSecret: ""
  # Client certificates: none, want or need. They must be signed by the Secret's ca.crt.
  clientAuth: none
  # A cert-manager Certificate for the Service's names. It is stored in existingSecret, or else in <full name>-tls.
  certManager:
    enabled: false
    # Such as { name: internal-ca, kind: ClusterIssuer }
    issuerRef: {}
    # Additional names.
    dnsNames: []

scaleDownDetection:
  # A terminating pod asks the API server whether it is being removed permanently, and if so drains first.
  enabled: true
  # How long a drain may make no progress. Keep it at least a minute below terminationGracePeriodSeconds.
  drainTimeout: 4m

safeStop:
  # A terminating pod keeps serving while stopping would cost a slot its majority. Requires scaleDownDetection.
  # false also skips the check below: use it to roll out a fix to a cluster that is down.
  enabled: true
  # helm upgrade refuses to change an unhealthy cluster of three or more nodes.
  checkBeforeUpgrade: true

backup:
  # A CronJob that runs kadmos backup.
  enabled: false
  # When backups run, in cron syntax.
  schedule: "0 3 * * *"
  # The time zone of the schedule.
  timeZone: Etc/UTC
  # Number of backups to keep. The volume must have space for two more.
  keep: 7
  # Discard a backup that is not a snapshot of one moment. The Job fails after such a backup in any case.
  consistent: false
  # A backup that takes longer fails.
  activeDeadlineSeconds: 21600
  # A Secret whose key "token" has the backup permission. If empty, one is generated. Required with auth.existingSecret.
  tokenSecret: ""
  # The volume of the backups. An empty storageClass means the cluster's default, and "-" means no class.
  persistence:
    # If empty, the chart creates a claim, which remains after helm uninstall.
    existingClaim: ""
    storageClass: ""
    accessModes: [ReadWriteOnce]
    size: 20Gi
  # Containers that run after each backup that was kept, for example to upload it. They can mount the volume "backups".
  afterBackup: []

# The pods of hooks, backup, restore and helm test. They also use nodeSelector, tolerations and the security contexts.
jobs:
  # The URL of the cluster. If empty, http(s)://<full name>.<namespace>.svc, for which a certificate must be valid.
  url: ""
  # A Secret whose key "token" has the admin permission. If empty, the generated admin token.
  adminTokenSecret: ""
  # A Secret with ca.crt, and with tls.crt and tls.key if tls.clientAuth is need. If empty, the nodes' TLS Secret.
  tlsSecret: ""
  # Trust the image's certificate authorities instead of ca.crt.
  trustSystemCa: false
  podLabels: {}
  podAnnotations: {}
  # If empty: requests of 100m and 128Mi, and a limit of 256Mi. The pod of helm test gets less.
  resources: {}

# The ports of a node: clients (TCP), probes and metrics (TCP), and other nodes (UDP).
containerPorts:
  http: 8080
  management: 9080
  peer: 7400

# The Service for clients.
service:
  type: ClusterIP
  ports:
    http: 8080
  annotations: {}
# The Service through which the nodes find each other.
headlessService:
  annotations: {}

# The chart refuses an Ingress, an HTTPRoute, a LoadBalancer or a NodePort that would publish the API unprotected.
expose:
  # Allow an Ingress without ingress.tlsSecret, and a LoadBalancer or NodePort without tls.enabled, as when TLS ends
  # at a cloud's load balancer. Also lets an Ingress of Traefik or GKE serve clear text beside HTTPS.
  # The TLS of an HTTPRoute is configured in its Gateway.
  withoutTls: false
  # Allow all four with auth.enabled=false. A LoadBalancer or NodePort with tls.clientAuth=need does not need this.
  withoutTokens: false

# The proxy must leave paths unchanged, and allow bodies as large as your values; see docs/reference/proxies.md. For
# ingress-nginx, set the annotation nginx.ingress.kubernetes.io/proxy-body-size: "0". Traefik and Envoy Gateway
# merge slashes, unless you set sanitizePath=false, or disableMergeSlashes and escapedSlashesAction=KeepUnchanged.
# ingress-nginx was retired in March 2026. The chart turns off its retries and those of F5's NGINX Ingress Controller,
# which can repeat a write.
ingress:
  enabled: false
  ingressClassName: ""
  hostname: kadmos.local
  path: /
  pathType: Prefix
  annotations: {}
  # A Secret with a certificate for the host name.
  tlsSecret: ""
  # With tls.enabled, Traefik returns 500 unless a ServersTransport lets it verify the nodes. Needs Traefik's CRDs.
  traefikTransport:
    enabled: false
    # As in a ServersTransport. By default, serverName is <full name>.<namespace>.svc and the CA is in the TLS Secret.
    spec: {}

# Like ingress, with the Gateway API.
httpRoute:
  enabled: false
  # Gateways, as in the Gateway API: [{ name: public, namespace: gateways }]
  parentRefs: []
  hostnames: []
  annotations: {}
  # As in the Gateway API. Envoy Gateway ends backups, downloads and streams after 15 s unless this is { request: 0s }.
  # Not every gateway supports the field.
  timeouts: {}
  # With tls.enabled, a BackendTLSPolicy makes the gateway use HTTPS. It is created if the cluster has this kind
  # (Gateway API 1.4), or if validation is set.
  backendTLSPolicy:
    enabled: true
    # As in the Gateway API. By default, the hostname is <full name>.<namespace>.svc and the CA is in the TLS Secret.
    validation: {}

# The volume of each node. To size it, see docs/deploying.md#sizing-a-volume.
persistence:
  # If false, a pod loses its data when it is deleted. For tests only.
  enabled: true
  # If empty, the cluster's default storage class. "-" means no class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  # To change it later, see REFERENCE.md#enlarging-the-volumes.
  size: 8Gi
  annotations: {}
# With Delete, a drain that the grace period cuts short may lose data.
persistentVolumeClaimRetentionPolicy:
  whenDeleted: Retain
  whenScaled: Retain

# The resources of a node. A memory limit below 1Gi also lowers the default request.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    # Half of this is the heap. Under sustained large uploads, a node needs about 300 MiB in addition to its heap.
    # There is no CPU limit, because a throttled node looks like a failed node.
    memory: 1Gi
# JVM options, such as -XX:MaxRAMPercentage=40. They override the image's defaults.
javaOptions: ""

# Each probe takes enabled, and the timing fields of a Kubernetes probe.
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
  # Two failures must fit into the 5 seconds for which a node still serves after it has become unready.
  periodSeconds: 2
  timeoutSeconds: 3
  failureThreshold: 2
# A complete probe that replaces startupProbe.
customStartupProbe: {}
# A complete probe that replaces livenessProbe.
customLivenessProbe: {}
# A complete probe that replaces readinessProbe.
customReadinessProbe: {}
# Replaces the default preStop sleep.
lifecycleHooks: {}
# The default preStop sleep, which lets proxies notice that the pod is terminating.
preStopSleepSeconds: 5

# The defaults satisfy the restricted Pod Security Standard. On OpenShift, set the three IDs to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# The defaults satisfy the restricted Pod Security Standard.
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Added to the nodes' pods.
podAnnotations: {}
# Added to the nodes' pods.
podLabels: {}
# As in a pod, for nodes and Jobs.
nodeSelector: {}
# As in a pod, for nodes and Jobs.
tolerations: []
# As in a pod, for nodes. Without podAffinity or podAntiAffinity, the pods prefer different machines.
affinity: {}
# If empty, pods are spread across zones and machines on a best-effort basis.
topologySpreadConstraints: []
# As in a pod, for nodes.
priorityClassName: ""

# The nodes' account. Its token is mounted only when a feature needs the API server, such as scaleDownDetection or the
# zone lookup.
serviceAccount:
  create: true
  # An existing account. If empty, the release's full name, or "default" if create is false.
  name: ""
  annotations: {}
rbac:
  # The Roles for scaleDownDetection, safeStop, zones.source and secretsJob.
  # See REFERENCE.md#permissions.
  create: true

# The PodDisruptionBudget.
pdb:
  create: true
  # minAvailable takes precedence. If both are blank, one pod may be unavailable.
  maxUnavailable: 1
  minAvailable: ""
  # AlwaysAllow lets a pod that is not ready be evicted at any time. If empty, Kubernetes uses IfHealthyBudget.
  unhealthyPodEvictionPolicy: ""

networkPolicy:
  # Accept peer traffic only from this release's pods.
  enabled: true
  # Accept clients from anywhere. If false, only from pods in the release's namespace that have the label
  # <full name>-client: "true". Admit clients in other namespaces, and an ingress controller, with extraIngress.
  allowExternal: true
  # Sources that may read metrics and health. The pod of helm test always may.
  managementFrom:
    - namespaceSelector: {}
  # Additional ingress rules.
  extraIngress: []

# serviceMonitor, podMonitor and prometheusRule require the Prometheus Operator.
metrics:
  # Scrapes the nodes.
  serviceMonitor:
    enabled: false
    interval: 15s
    scrapeTimeout: 10s
    labels: {}
  # An alternative to serviceMonitor.
  podMonitor:
    enabled: false
    interval: 15s
    scrapeTimeout: 10s
    labels: {}
  # The alerts in files/alerts.yml.
  prometheusRule:
    enabled: false
    labels: {}
    # URL at which you publish the docs directory, for the runbook_url of each alert. If empty, the links are relative.
    runbookBaseUrl: ""
    # When KadmosCertificateExpiresSoon fires. With cert-manager, keep it below a third of the certificate's lifetime.
    certificateExpiryDays: 14
  # A ConfigMap with files/dashboard.json, which Grafana's sidecar finds by its label.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"

# Additional settings as environment variables, such as KADMOS_HTTP_REQUESTDEADLINE. They override the chart's.
extraEnvVars: []
# The name of a ConfigMap with additional environment variables.
extraEnvVarsCM: ""
# The name of a Secret with additional environment variables.
extraEnvVarsSecret: ""
# Added to the nodes' pods.
extraVolumes: []
# Added to the node's container.
extraVolumeMounts: []
# Added to the nodes' pods.
initContainers: []
# Further containers in the nodes' pods.
sidecars: []
# Additional manifests, as objects or as template strings.
extraDeploy: []
