{{/* After "helm upgrade --reuse-values" from a chart without a console, any of the values below "console" can be missing. */}}

{{- define "sluice.console.scheme" -}}
{{- if and .Values.tls.secretName (not .Values.console.plainHttp) }}https{{ else }}http{{ end }}
{{- end }}

{{/* The settings are variables of the brokers. release.json can't hold secrets, and would also give them to dedicated controllers. */}}
{{- define "sluice.console.env" -}}
{{- $console := .Values.console }}
{{- $oidc := $console.oidc | default dict }}
{{- $sources := dict }}
{{- range $name, $value := dict
  "listeners" (printf "%s://:8080" (include "sluice.console.scheme" .))
  "read.only" (toString (dig "readOnly" true $console))
  "url" $console.url
  "path" $console.path
  "oidc.issuer" $oidc.issuer
  "oidc.client.id" $oidc.clientId
  "oidc.users" (join "," $oidc.users) }}
  {{- if $value }}
    {{- $_ := set $sources $name (dict "value" $value) }}
  {{- end }}
{{- end }}
{{- range $name, $secret := dict
  "password" (dict "name" ($console.password).secretName "key" (($console.password).secretKey | default "password"))
  "oidc.client.secret" (dict "name" $oidc.secretName "key" ($oidc.secretKey | default "client-secret")) }}
  {{- if $secret.name }}
    {{- $_ := set $sources $name (dict "valueFrom" (dict "secretKeyRef" $secret)) }}
  {{- end }}
{{- end }}
{{- $taken := list }}
{{- range .Values.pods.env }}
  {{- $taken = append $taken .name }}
{{- end }}
{{- $variables := list }}
{{- range $name, $source := $sources }}
  {{- $setting := print "sluice.console." $name }}
  {{- $variable := print "KAFKA_" (upper $setting | replace "." "_") }}
  {{- if or (hasKey $.Values.settings $setting) (has $variable $taken) }}
    {{- fail (printf "The values below console set %s. Remove it from settings and pods.env." $setting) }}
  {{- end }}
  {{- $variables = append $variables (set $source "name" $variable) }}
{{- end }}
{{- toYaml $variables }}
{{- end }}

{{- define "sluice.console.check" -}}
{{- $console := .Values.console }}
{{- $oidc := $console.oidc | default dict }}
{{- if not (or .Values.logins.secretName ($console.password).secretName $oidc.issuer) }}
  {{- fail "The console needs authentication. Set logins.secretName, console.password.secretName or console.oidc." }}
{{- end }}
{{- if and .Values.logins.secretName ($console.password).secretName }}
  {{- fail "With logins.secretName, people log in to the console as users of the cluster. Remove console.password.secretName." }}
{{- end }}
{{- if or $oidc.issuer $oidc.clientId $oidc.secretName $oidc.users }}
  {{- if not (and $oidc.issuer $oidc.clientId $console.url) }}
    {{- fail "Single sign-on needs console.oidc.issuer, console.oidc.clientId and console.url. Set all three." }}
  {{- end }}
  {{- if not (or .Values.logins.secretName $oidc.users) }}
    {{- fail "Without ACLs, everybody at the provider could read all topics. Set logins.secretName or console.oidc.users." }}
  {{- end }}
{{- end }}
{{- if and $console.url $console.path }}
  {{- fail "The console takes its path from console.url. Put the path there, and remove console.path." }}
{{- end }}
{{- if and ($console.ingress).enabled (not $console.url) }}
  {{- fail "The Ingress needs a host. Set console.url to an address such as https://tools.example.com/kafka." }}
{{- end }}
{{- if ge (int $console.broker) (int .Values.brokers.replicas) }}
  {{- fail (printf "There is no broker %v. Set console.broker to a number below brokers.replicas." $console.broker) }}
{{- end }}
{{- end }}
