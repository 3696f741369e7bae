{{/*
YAML and --set turn a tag such as 20270101 into a number, and an annotation such as true into a boolean. Kubernetes and the program
need texts. This converts the values in place, so each template calls it first. A list on the way stands for its items, and * for all keys.
*/}}
{{- define "sluice.convertValues" -}}
{{- range list
  "nameOverride" "image.repository" "image.tag" "image.pullSecrets.name" "topics.name" "tls.secretName"
  "logins.secretName" "logins.superUsers"
  "backup.claimName" "backup.storeSecretName" "restore.claimName" "restore.storeSecretName"
  "brokers.storage.className" "brokers.nodeSelector.*" "brokers.tolerations.value"
  "controllers.storage.className" "controllers.nodeSelector.*" "controllers.tolerations.value"
  "console.password.*" "console.oidc.*" "console.service.annotations.*"
  "console.ingress.className" "console.ingress.tlsSecretName" "console.ingress.annotations.*"
  "external.annotations.*" "podMonitor.labels.*" "serviceAccount.annotations.*"
  "pods.labels.*" "pods.annotations.*" "pods.priorityClassName" "pods.env.value" }}
  {{- include "sluice.convertBelow" (dict "node" $.Values "keys" (splitList "." .) "path" .) }}
{{- end }}
{{- end }}

{{- define "sluice.convertBelow" -}}
{{- if kindIs "slice" .node }}
  {{- range .node }}{{ include "sluice.convertBelow" (dict "node" . "keys" $.keys "path" $.path) }}{{ end }}
{{- else if .node }}
  {{- range $key, $value := eq (first .keys) "*" | ternary .node (pick .node (first .keys)) }}
    {{- $path := replace "*" $key $.path }}
    {{- if rest $.keys }}
      {{- include "sluice.convertBelow" (dict "node" $value "keys" (rest $.keys) "path" $path) }}
    {{- else if kindIs "slice" $value }}
      {{- $texts := list }}
      {{- range $value }}{{ $texts = append $texts (include "sluice.text" (list . $path)) }}{{ end }}
      {{- $_ := set $.node $key $texts }}
    {{- else if not (kindIs "invalid" $value) }}
      {{- $_ := set $.node $key (include "sluice.text" (list $value $path)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes a value and its path. YAML has made 1.1 of 1.10, and has rounded a number of more than 15 digits. */}}
{{- define "sluice.text" -}}
{{- $value := first . }}
{{- if kindIs "string" $value }}
  {{- $value }}
{{- else if and (kindIs "float64" $value) (not (regexMatch "^-?[0-9]{1,15}$" (toJson $value))) }}
  {{- fail (printf "YAML has read %s as the number %s, and may have changed its digits. Put it in quotes." (last .) (toJson $value)) }}
{{- else }}
  {{- toJson $value }}
{{- end }}
{{- end }}
