{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "" "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
# Pods mount a token explicitly if they need one.
automountServiceAccountToken: false
{{- end }}
{{- if and .Values.rbac.create .Values.scaleDownDetection.enabled }}
---
# A pod only reads the replica count of its own StatefulSet.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "kadmos.fullname" . }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "kadmos.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "kadmos.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
