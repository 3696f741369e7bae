{{/* All of these take the value "backup" or "restore", which an upgrade with --reuse-values may lack. */}}
{{- define "sluice.backups.place" -}}
{{- if and .url .claimName }}
  {{- fail "Backups are either at a url or in a claim. Set only one of url and claimName." }}
{{- end }}
{{- if and .storeSecretName .claimName }}
  {{- fail "storeSecretName is for a url. A claim needs none." }}
{{- end }}
{{- if .claimName }}/var/lib/kafka/backups{{ else }}{{ .url | default "" }}{{ end }}
{{- end }}

{{- define "sluice.backups.storeConfig" -}}
{{- if and .url .storeSecretName }}/etc/sluice/store/store.properties{{ end }}
{{- end }}

{{/* Also takes whether the pod only reads. */}}
{{- define "sluice.backups.mounts" -}}
{{- $value := first . }}
{{- if $value.claimName -}}
- {name: sluice-backups, mountPath: /var/lib/kafka/backups, readOnly: {{ last . }}}
{{- else if and $value.url $value.storeSecretName -}}
- {name: sluice-store, mountPath: /etc/sluice/store, readOnly: true}
{{- end }}
{{- end }}

{{- define "sluice.backups.volumes" -}}
{{- $value := first . }}
{{- if $value.claimName -}}
- {name: sluice-backups, persistentVolumeClaim: {claimName: {{ quote $value.claimName }}, readOnly: {{ last . }}}}
{{- else if and $value.url $value.storeSecretName -}}
- {name: sluice-store, secret: {secretName: {{ quote $value.storeSecretName }}}}
{{- end }}
{{- end }}
