{{- include "sluice.convertValues" . -}}
{{- $next := include "sluice.release" . | fromJson }}
{{- /* An argument has at most 128 KiB. */}}
{{- $_ := set $next "topics" list }}
{{ include "sluice.hook" (dict "root" . "events" "pre-upgrade,pre-rollback" "retries" 0 "args" (list "before-upgrade" (toJson $next))) }}
{{- if or .Values.topics .Values.logins.secretName }}
---
{{ include "sluice.hook" (dict "root" . "events" "post-install,post-upgrade" "retries" 2 "args" (list "set-up")) }}
{{- end }}
---
{{ include "sluice.hook" (dict "root" . "events" "test" "retries" 0 "args" (list "test")) }}
