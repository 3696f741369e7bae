{{- include "sluice.convertValues" . -}}
{{- include "sluice.check" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "sluice.metadata" (list . "") | nindent 2 }}
  annotations: {sluice/alias: {{ quote .Chart.Name }}}
data:
  release.json: |
    {{- include "sluice.release" . | nindent 4 }}
