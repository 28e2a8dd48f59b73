{{/*
Hooks that prevent a rollback to this revision if the upgrade check refuses it: dict "root" $ "statefulSet" ….
Helm keeps a refused revision in its history, and helm rollback without a number picks the previous one, whatever its
status. Two ConfigMaps therefore list the revisions that have reached the check, and those that have passed it.
*/}}
{{- define "kadmos.rollbackGuard" -}}
{{- $revision := toString .root.Release.Revision }}
{{- $env := list }}
{{- range $stage, $weight := dict "checked" "-1" "passed" "1" }}
{{- $name := printf "%s-%s" (include "kadmos.fullname" $.root) $stage }}
{{- $existing := include "kadmos.lookup" (list $.root "v1" "ConfigMap" $name) | fromJson }}
{{- $env = append $env (dict "name" (upper $stage)
    "valueFrom" (dict "configMapKeyRef" (dict "name" $name "key" $revision "optional" true))) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kadmos.metadata" (dict "root" $.root "name" $name "annotations" (dict "helm.sh/hook" "pre-upgrade"
      "helm.sh/hook-weight" $weight "helm.sh/hook-delete-policy" "before-hook-creation")) | nindent 2 }}
  # Helm uninstalls no hooks.
  ownerReferences:
    - {{ pick $.statefulSet.metadata "name" "uid" | merge (dict "apiVersion" "apps/v1" "kind" "StatefulSet") | toJson }}
data: {{ merge (dict $revision "true") (default dict $existing.data) | toJson }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kadmos.hookMetadata" (dict "root" .root "suffix" "-rollback" "events" "pre-rollback" "weight" "0") | nindent 2 }}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    {{- $message := printf "Revision %s was refused and never deployed. Name another revision of helm history." $revision }}
    {{- $script := printf `[ -z "$CHECKED" ] || [ -n "$PASSED" ] || { echo "%s"; exit 1; }` $message }}
    {{- $container := include "kadmos.jobContainer" (dict "root" .root "command" (list "sh" "-c" $script) "env" $env) | fromYaml }}
    {{- include "kadmos.jobPod" (dict "root" .root "component" "rollback-check" "containers" (list $container)) | nindent 4 }}
{{- end }}
