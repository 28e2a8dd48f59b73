{{- if .Values.pdb.create }}
# At most one node may be down: two of a key's three replicas are a quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "kadmos.metadata" (dict "root" . "suffix" "") | nindent 2 }}
spec:
  {{- /* 0 is a value, and a budget with neither field would refuse every eviction. */}}
  {{- $blank := list "" "<nil>" }}
  {{- if not (has (toString .Values.pdb.minAvailable) $blank) }}
  minAvailable: {{ .Values.pdb.minAvailable }}
  {{- else }}
  maxUnavailable: {{ has (toString .Values.pdb.maxUnavailable) $blank | ternary 1 .Values.pdb.maxUnavailable }}
  {{- end }}
  {{- with .Values.pdb.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "kadmos.selectorLabels" . | nindent 6 }}
{{- end }}
