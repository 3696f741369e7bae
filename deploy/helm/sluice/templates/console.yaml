{{- include "sluice.convertValues" . -}}
{{- if (.Values.console).enabled }}
{{- include "sluice.console.check" . }}
{{- $console := .Values.console }}
{{- $scheme := include "sluice.console.scheme" . }}
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (list . "-console") | nindent 2 }}
  annotations: {{ ($console.service).annotations | default dict | toJson }}
spec:
  type: {{ ($console.service).type | default "ClusterIP" }}
  # People need the console most while brokers are not ready.
  publishNotReadyAddresses: true
  # One pod, because a session is in the memory of one console, and ingress controllers bypass a Service's sessionAffinity.
  selector:
    {{- include "sluice.selector" . | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "sluice.fullname" . }}-broker-{{ int $console.broker }}
  ports:
    - {name: {{ $scheme }}, appProtocol: {{ $scheme }}, port: 8080, targetPort: console}
{{- if ($console.ingress).enabled }}
{{- $url := urlParse $console.url }}
{{- $annotations := eq $scheme "https" | ternary (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS") dict }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "sluice.metadata" (list . "-console") | nindent 2 }}
  annotations: {{ mergeOverwrite $annotations ($console.ingress.annotations | default dict) | toJson }}
spec:
  {{- with $console.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $console.ingress.tlsSecretName }}
  tls:
    - {hosts: [{{ quote $url.hostname }}], secretName: {{ quote . }}}
  {{- end }}
  rules:
    - host: {{ quote $url.hostname }}
      http:
        paths:
          - path: {{ trimSuffix "/" $url.path | default "/" | quote }}
            pathType: Prefix
            backend:
              service: {name: {{ include "sluice.fullname" . }}-console, port: {number: 8080}}
{{- end }}
{{- end }}
