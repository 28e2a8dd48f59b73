# Every feature is on, and no value hides another one, as a digest would hide the tag.
tls: { enabled: true, existingSecret: web, clientAuth: need, certManager: { enabled: true, issuerRef: { name: ca } } }
auth: { serviceAccounts: [{ name: api, rules: [{ prefix: a/, allow: [read] }] }] }
backup: { enabled: true }
expose: { withoutTls: true, withoutTokens: true }
ingress: { enabled: true, traefikTransport: { enabled: true } }
httpRoute:
  enabled: true
  parentRefs: [{ name: public }]
  timeouts: { request: 0s }
  backendTLSPolicy: { validation: { hostname: kv } }
networkPolicy: { allowExternal: false }
policies: [{ prefix: a/, quota: 1GB }]
metrics:
  serviceMonitor: { enabled: true }
  podMonitor: { enabled: true }
  prometheusRule: { enabled: true }
  dashboards: { enabled: true }
