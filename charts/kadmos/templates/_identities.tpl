{{/* The sections of the tokens file besides "tokens", as YAML. Empty if unused. */}}
{{- define "kadmos.identitySections" -}}
{{- $auth := .Values.auth }}
{{- $issuers := default list $auth.issuers }}
{{- $identities := default list $auth.identities }}
{{- if $auth.serviceAccounts }}
{{- $audience := default (printf "%s.%s" (include "kadmos.fullname" .) .Release.Namespace) $auth.audience }}
{{- $issuers = append $issuers (dict "name" "kubernetes" "kubernetes" true "audience" $audience) }}
{{- end }}
{{- range $auth.serviceAccounts }}
{{- $namespace := default $.Release.Namespace .namespace }}
{{- $name := printf "%s.%s" $namespace .name }}
{{- if gt (len $name) 64 }}
{{- $name = printf "%s-%s" (trunc 55 $name) (sha256sum $name | trunc 8) }}
{{- end }}
{{- $identities = append $identities (merge (pick . "rules" "session") (dict "name" $name "issuer" "kubernetes"
    "claims" (dict "sub" (printf "system:serviceaccount:%s:%s" $namespace .name)))) }}
{{- end }}
{{- $sections := dict }}
{{- if $issuers }}
{{- $sections = dict "issuers" $issuers "identities" $identities }}
{{- end }}
{{- if ($auth.anonymous).read }}
{{- $_ := set $sections "anonymous" $auth.anonymous }}
{{- end }}
{{- /* Running nodes would ignore an invalid file, and Helm would report a success. */}}
{{- $seen := dict }}
{{- range $issuers }}
{{- if or (hasKey $seen .name) (hasKey $seen (print "url " .url)) }}
{{- fail (printf "the issuer %s appears twice in auth.issuers; auth.serviceAccounts adds the Kubernetes issuer itself" .name) }}
{{- end }}
{{- $_ := set (set $seen .name true) (print "url " .url) true }}
{{- end }}
{{- range $identities }}
{{- if not (hasKey $seen .issuer) }}
{{- fail (printf "the identity %s names the issuer %s, which is not in auth.issuers" .name .issuer) }}
{{- end }}
{{- if hasKey $seen (print "identity " .name) }}
{{- fail (printf "the identity %s appears twice in auth.serviceAccounts or auth.identities" .name) }}
{{- end }}
{{- $_ := set $seen (print "identity " .name) true }}
{{- end }}
{{- if and $sections (or $auth.existingSecret (not $auth.enabled)) }}
{{- fail "auth.serviceAccounts, auth.issuers and auth.anonymous need auth.enabled and no auth.existingSecret; with your own Secret, put them into its tokens.yaml" }}
{{- end }}
{{- with $sections }}{{ toYaml . }}{{ end }}
{{- end }}
