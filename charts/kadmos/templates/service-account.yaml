{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "" "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
# Pods mount a token explicitly if they need one.
automountServiceAccountToken: false
{{- end }}
{{- $listsEndpoints := eq (include "kadmos.zoneSource" .) "endpointSlice" }}
{{- if and .Values.rbac.create (or .Values.scaleDownDetection.enabled $listsEndpoints) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
rules:
  {{- if .Values.scaleDownDetection.enabled }}
  # A pod reads the replica count of its own StatefulSet.
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "kadmos.fullname" . | quote }}]
    verbs: [get]
  {{- end }}
  {{- if include "kadmos.stopsSafely" . }}
  # Terminating pods take turns. A list cannot be limited to names or labels.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # No pod waits in a namespace that is being deleted. A Role can grant access to its own namespace.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [{{ .Release.Namespace | quote }}]
    verbs: [get]
  {{- end }}
  {{- if $listsEndpoints }}
  # A pod reads its zone from the endpoints of the headless Service. Their generated names cannot be listed here.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "kadmos.fullname" . | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "kadmos.serviceAccountName" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
