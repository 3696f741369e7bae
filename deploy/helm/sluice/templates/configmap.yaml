{{- include "sluice.check" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "sluice.metadata" (list . "") | nindent 2 }}
data:
  release.json: |
    {{- include "sluice.release" . | nindent 4 }}
