{{- include "sluice.convertValues" . -}}
# The names that nodes advertise. They need one another to get ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (list . "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "sluice.selector" . | nindent 4 }}
    sluice/node: "true"
  ports:
    - {name: tcp-internal, port: 9091}
    - {name: tcp-clients, port: 9092}
    - {name: tcp-controller, port: 9093}
    - {name: http, port: 9404}
---
# For bootstrap.servers.
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "sluice.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: tcp-clients, port: 9092, targetPort: clients}
    {{- if ($.Values.schemaRegistry).enabled }}
    - {name: tcp-registry, port: 8081, targetPort: registry}
    {{- end }}
{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- range $id := until (int .Values.brokers.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.metadata" (list $ (printf "-external-%d" $id)) | nindent 2 }}
  annotations: {{ toJson $external.annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ $external.type }}
  # A broker may lead some partitions while it still copies others.
  publishNotReadyAddresses: true
  {{- if eq $external.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson $external.loadBalancerSourceRanges }}
  {{- end }}
  selector:
    {{- include "sluice.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "sluice.fullname" $ }}-broker-{{ $id }}
  ports:
    - name: tcp-external
      port: {{ $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $id }}
      {{- end }}
{{- end }}
{{- end }}
