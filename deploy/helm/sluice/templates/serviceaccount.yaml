{{- include "sluice.convertValues" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sluice.metadata" (list . "") | nindent 2 }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false
{{- if .Values.racks.enabled }}
{{- $role := printf "sluice:%s:%s" .Release.Namespace (include "sluice.fullname" .) | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote (include "sluice.fullname" .) }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
