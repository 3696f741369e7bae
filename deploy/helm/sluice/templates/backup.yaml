{{- include "sluice.convertValues" . -}}
{{- $backup := .Values.backup | default dict }}
{{- $place := include "sluice.backups.place" $backup }}
{{- if and $backup.schedule (not $place) }}
  {{- fail "backup.schedule needs a place for the backups. Set backup.url or backup.claimName." }}
{{- end }}
{{- if $place }}
{{- $args := list "backup" $place }}
{{- with $backup.keep }}{{ $args = append $args (printf "--keep=%d" (int .)) }}{{ end }}
{{- with include "sluice.backups.storeConfig" $backup }}{{ $args = append $args (print "--store-config=" .) }}{{ end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "sluice.metadata" (list . "-backup") | nindent 2 }}
spec:
  # Without a schedule, it is only the template for "kubectl create job --from".
  schedule: {{ $backup.schedule | default "@daily" | quote }}
  suspend: {{ empty $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        metadata:
          labels:
            {{- merge (include "sluice.selector" . | fromYaml) .Values.pods.labels | toYaml | nindent 12 }}
            app.kubernetes.io/component: backup
          annotations: {{ toJson .Values.pods.annotations }}
        spec:
          {{- include "sluice.pod" . | nindent 10 }}
          # Its annotations may give access to the bucket.
          serviceAccountName: {{ quote (include "sluice.fullname" .) }}
          restartPolicy: Never
          nodeSelector: {{ toJson .Values.brokers.nodeSelector }}
          tolerations: {{ toJson .Values.brokers.tolerations }}
          containers:
            - name: sluice
              {{- include "sluice.container" . | nindent 14 }}
              args: {{ toJson $args }}
              resources: {{ toJson ($backup.resources | default .Values.hooks.resources) }}
              env:
                {{- include "sluice.env" . | nindent 16 }}
                # Uploads wait in files, for which /tmp is too small.
                - {name: TMPDIR, value: /var/tmp}
              volumeMounts:
                - {name: uploads, mountPath: /var/tmp}
                {{- include "sluice.mounts" . | nindent 16 }}
                {{- include "sluice.backups.mounts" (list $backup false) | nindent 16 }}
          volumes:
            - {name: uploads, emptyDir: {}}
            {{- include "sluice.volumes" (list . false) | nindent 12 }}
            {{- include "sluice.backups.volumes" (list $backup false) | nindent 12 }}
{{- end }}
