{{- $name := include "kadmos.fullname" . }}
{{- $plan := dict }}
{{- $secrets := list }}
{{- if and .Values.peer.encryption.enabled (not .Values.peer.encryption.existingSecret) }}
{{- $_ := set $plan "keyring" (include "kadmos.peerSecretName" .) }}
{{- $secrets = append $secrets $plan.keyring }}
{{- end }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $plan = merge $plan (dict "tokensFile" (include "kadmos.tokensSecretName" .) "tokens" .Values.auth.tokens
    "generatedTokens" (include "kadmos.generatedTokens" . | fromYamlArray)) }}
{{- with include "kadmos.identitySections" . }}
{{- $_ := set $plan "otherSections" . }}
{{- end }}
{{- $secrets = append $secrets $plan.tokensFile }}
{{- range $plan.generatedTokens }}
{{- $secrets = append $secrets .secret }}
{{- end }}
{{- end }}
{{- if and $secrets (include "kadmos.hasSecretsJob" .) }}
{{- /*
Helm's ownership metadata lets a later revision take the Secrets into its manifest. The instance label is left out,
because Argo CD would report a Secret with that label as extraneous.
*/}}
{{- $labels := omit (include "kadmos.labels" . | fromYaml) "app.kubernetes.io/instance" "app.kubernetes.io/version" "helm.sh/chart" }}
{{- $_ := set $labels "app.kubernetes.io/managed-by" .Release.Service }}
{{- $annotations := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false"
    "meta.helm.sh/release-name" .Release.Name "meta.helm.sh/release-namespace" .Release.Namespace }}
{{- $_ := set $plan "metadata" (dict "labels" $labels "annotations" (merge $annotations (default dict .Values.commonAnnotations))) }}
{{- $hook := dict "root" . "suffix" "-init-hook" "events" "pre-install,pre-upgrade,pre-rollback" "weight" "1" }}
# The generated Secrets are in no manifest, so that neither a rollback nor a new rendering can change them. This Job
# creates those that are absent. Its account and permissions are deleted when it has succeeded.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kadmos.hookMetadata" (dict "root" . "suffix" "-init-hook" "events" $hook.events "weight" "2") | nindent 2 }}
spec:
  backoffLimit: 1
  ttlSecondsAfterFinished: 3600
  template:
    {{- $container := include "kadmos.jobContainer" (dict "root" .
        "command" (list "kadmos" "token" "create-secrets" "/etc/kadmos/plan/plan.json")
        "mounts" (list (dict "name" "plan" "mountPath" "/etc/kadmos/plan" "readOnly" true))) | fromYaml }}
    {{- include "kadmos.jobPod" (dict "root" . "component" "secrets" "containers" (list $container)
        "serviceAccount" (print $name "-init-hook")
        "volumes" (list (dict "name" "plan" "secret" (dict "secretName" (print $name "-init-hook"))))) | nindent 4 }}
---
# The Job's input. It is a Secret because it has the hashes of auth.tokens.
apiVersion: v1
kind: Secret
metadata:
  {{- include "kadmos.hookMetadata" $hook | nindent 2 }}
stringData:
  plan.json: {{ toJson $plan | toJson }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "kadmos.hookMetadata" $hook | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "kadmos.hookMetadata" $hook | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson $secrets }}
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "kadmos.hookMetadata" $hook | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-init-hook
subjects:
  - kind: ServiceAccount
    name: {{ $name }}-init-hook
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
