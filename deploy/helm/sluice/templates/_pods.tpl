{{/* What all pods have. A link to a Service named kafka would make variables such as KAFKA_PORT, which are read as settings. */}}
{{- define "sluice.pod" -}}
enableServiceLinks: false
automountServiceAccountToken: false
securityContext: {{ toJson .Values.pods.securityContext }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.pods.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{- define "sluice.container" -}}
{{- $repository := required "Set image.repository to where you have pushed the image of Sluice." .Values.image.repository -}}
image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [/opt/kafka/bin/sluice, image, pod]
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "sluice.env" -}}
- {name: XDG_CONFIG_HOME, value: /tmp}
- {name: SLUICE_CONTEXT, value: pod}
{{- end }}

{{/* Without subPath, so that the kubelet renews the files. */}}
{{- define "sluice.mounts" -}}
- {name: tmp, mountPath: /tmp}
- {name: release, mountPath: /etc/sluice/release, readOnly: true}
{{- if .Values.tls.secretName }}
- {name: tls, mountPath: /etc/sluice/tls, readOnly: true}
{{- end }}
{{- if .Values.logins.secretName }}
- {name: users, mountPath: /etc/sluice/users, readOnly: true}
{{- end }}
{{- end }}

{{/* Takes the root, and whether the pod may start without the ConfigMap and the Secrets. */}}
{{- define "sluice.volumes" -}}
{{- $root := first . -}}
{{- $optional := last . -}}
- {name: tmp, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
- {name: release, configMap: {name: {{ quote (include "sluice.fullname" $root) }}, optional: {{ $optional }}}}
{{- with $root.Values.tls.secretName }}
- {name: tls, secret: {secretName: {{ quote . }}, optional: {{ $optional }}}}
{{- end }}
{{- with $root.Values.logins.secretName }}
- {name: users, secret: {secretName: {{ quote . }}, optional: {{ $optional }}}}
{{- end }}
{{- end }}

{{/* A Job. Takes root, events, retries, and args, the first of which is its name. One that has failed stays, for its log. */}}
{{- define "sluice.hook" -}}
{{- $values := .root.Values -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "sluice.metadata" (list .root (print "-" (first .args))) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: {{ .retries }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        {{- merge (include "sluice.selector" .root | fromYaml) $values.pods.labels | toYaml | nindent 8 }}
        app.kubernetes.io/component: hook
      annotations: {{ toJson $values.pods.annotations }}
    spec:
      {{- include "sluice.pod" .root | nindent 6 }}
      restartPolicy: Never
      nodeSelector: {{ toJson $values.brokers.nodeSelector }}
      tolerations: {{ toJson $values.brokers.tolerations }}
      containers:
        - name: sluice
          {{- include "sluice.container" .root | nindent 10 }}
          args: {{ toJson .args }}
          resources: {{ toJson $values.hooks.resources }}
          env:
            {{- include "sluice.env" .root | nindent 12 }}
          volumeMounts:
            {{- include "sluice.mounts" .root | nindent 12 }}
      volumes:
        {{- include "sluice.volumes" (list .root (hasPrefix "pre-" .events)) | nindent 8 }}
{{- end }}
