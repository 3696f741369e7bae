{{- include "sluice.convertValues" . -}}
{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "sluice.metadata" (list . "") | nindent 2 }}
    {{- with .Values.podMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "sluice.selector" . | nindent 6 }}
      sluice/node: "true"
  podMetricsEndpoints:
    - port: http
      interval: {{ .Values.podMonitor.interval }}
      # The alarms and the dashboard need a job that begins with "sluice". The address of a pod changes with each restart.
      relabelings:
        - {action: replace, targetLabel: job, replacement: sluice-{{ .Release.Namespace }}-{{ include "sluice.fullname" . }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
