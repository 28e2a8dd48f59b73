# Whatever can be switched on is on, and whatever can be given is given.
global:
  imageRegistry: registry.example
  imagePullSecrets: [pull]
fullnameOverride: store
commonLabels: { team: storage }
commonAnnotations: { example.org/owner: storage }
image:
  repository: kadmos/kadmos
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullSecrets: [pull, other]
replicaCount: 5
updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 1 } }
cluster: { name: prod }
auth:
  tokens:
    - name: web
      sha256: 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      rules: [{ prefix: web/, allow: [read, write] }]
tls: { enabled: true, existingSecret: web-certificate, clientAuth: need }
browsers: { allowedOrigins: ["https://app.example", "https://admin.example"], allowedHosts: [kv.example, store.default.svc] }
containerPorts: { http: 8443, management: 9443, peer: 7401 }
service: { type: LoadBalancer, ports: { http: 443 }, annotations: { example.org/balancer: internal } }
headlessService: { annotations: { example.org/headless: "yes" } }
ingress: { enabled: true, ingressClassName: nginx, hostname: kv.example, tlsSecret: kv-certificate }
httpRoute: { enabled: true, parentRefs: [{ name: public, namespace: gateways }], hostnames: [kv.example] }
persistence: { storageClass: fast, size: 20Gi, annotations: { example.org/backup: daily } }
persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete, whenScaled: Retain }
javaOptions: -XX:MaxRAMPercentage=40
customLivenessProbe: { tcpSocket: { port: management } }
lifecycleHooks: { preStop: { exec: { command: [sleep, "9"] } } }
podAnnotations: { example.org/pod: "yes" }
podLabels: { tier: data }
nodeSelector: { disk: ssd }
tolerations: [{ key: storage, operator: Exists }]
affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: disk, operator: Exists }] }] } } }
topologySpreadConstraints: [{ topologyKey: rack, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { tier: data } } }]
priorityClassName: high
serviceAccount: { name: kadmos-nodes, annotations: { example.org/role: kadmos } }
pdb: { minAvailable: 60%, unhealthyPodEvictionPolicy: AlwaysAllow }
networkPolicy: { allowExternal: false, extraIngress: [{ from: [{ ipBlock: { cidr: 192.0.2.0/24 } }] }] }
metrics:
  serviceMonitor: { enabled: true, interval: 30s, labels: { release: prometheus } }
  podMonitor: { enabled: true }
  prometheusRule: { enabled: true, labels: { release: prometheus } }
  dashboards: { enabled: true }
extraEnvVars: [{ name: KADMOS_HTTP_REQUESTDEADLINE, value: 3s }]
extraEnvVarsCM: more-settings
extraEnvVarsSecret: more-secrets
extraVolumes: [{ name: scratch, emptyDir: {} }]
extraVolumeMounts: [{ name: scratch, mountPath: /scratch }]
initContainers: [{ name: before, image: busybox, command: ["true"] }]
sidecars: [{ name: beside, image: busybox, command: [sleep, inf] }]
extraDeploy:
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: extra-object }, data: { release: of-nobody } }
  - |
    apiVersion: v1
    kind: ConfigMap
    metadata: { name: extra-text }
    data: { release: {{ .Release.Name }} }
config:
  kadmos.http.request-deadline: 4s
  kadmos: { limits: { max-value-bytes: 1073741824 }, tracing: { sample: 0.5 } }
  server.compression: { enabled: false, mime-types: [text/plain, text/html] }
backup: { enabled: true }
