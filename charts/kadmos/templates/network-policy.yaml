{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "kadmos.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { port: peer, protocol: UDP }
      from:
        - podSelector:
            matchLabels:
              {{- include "kadmos.selectorLabels" . | nindent 14 }}
    - ports:
        - { port: http, protocol: TCP }
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector:
            matchLabels:
              {{ include "kadmos.fullname" . }}-client: "true"
      {{- end }}
    {{- with .Values.networkPolicy.managementFrom }}
    - ports:
        - { port: management, protocol: TCP }
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    # helm test reads the readiness of a node.
    - ports:
        - { port: management, protocol: TCP }
      from:
        - podSelector:
            matchLabels:
              {{- include "kadmos.testSelectorLabels" . | nindent 14 }}
    # In Istio's ambient mode, the kubelet's probes come from this address.
    - ports:
        - { port: management, protocol: TCP }
      from:
        - ipBlock: { cidr: 169.254.7.127/32 }
    {{- if and .Values.networkPolicy.allowExternal (has (dict "namespaceSelector" dict) .Values.networkPolicy.managementFrom) }}
    # The proxies of the ambient mode and of Linkerd. They reach both TCP ports, so both must admit every pod.
    - ports:
        - { port: 15008, protocol: TCP }
        - { port: 4143, protocol: TCP }
      from:
        - namespaceSelector: {}
    {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
