{{/*
The name of the cluster, from which its objects, hosts, volumes, selectors and id are derived. Without an override it is the name of the
release, also in a dependency or under an alias, because existing releases have volumes with that name.
*/}}
{{- define "sluice.fullname" -}}
{{- .Values.fullnameOverride | default (list .Release.Name .Values.nameOverride | compact | join "-") }}
{{- end }}

{{- define "sluice.checkName" -}}
{{- $name := include "sluice.fullname" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) }}
  {{- fail (print "The name " $name " becomes a part of host names. Use up to 40 letters, digits and hyphens, and begin with a letter. "
    "Choose another name for the release, or set fullnameOverride.") }}
{{- end }}

{{- /* Aliases can't see each other's values, but they share .Release. */}}
{{- $key := print "sluice/" $name }}
{{- if ne (get .Release $key | default .Template.BasePath) .Template.BasePath }}
  {{- fail (printf "Two clusters of this release are named %s. Give each new one its own nameOverride." $name) }}
{{- end }}
{{- $_ := set .Release $key .Template.BasePath }}

{{- /* The Job before an upgrade can't refuse a new name, because it would look for the old cluster under that name. */}}
{{- if and .Release.IsUpgrade (not (lookup "v1" "ConfigMap" .Release.Namespace $name).data) }}
  {{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
    {{- $annotations := .metadata.annotations | default dict }}
    {{- $isOfRelease := eq (get $annotations "meta.helm.sh/release-name") $.Release.Name }}
    {{- /* Older charts wrote no alias, and always had the label "sluice". */}}
    {{- $alias := get $annotations "sluice/alias" | default (dig "labels" "app.kubernetes.io/name" "" .metadata) }}
    {{- if and $isOfRelease (eq $alias $.Chart.Name) (hasKey (.data | default dict) "release.json") }}
      {{- fail (printf "This would replace the cluster %s with an empty one named %s. Undo the change of nameOverride or fullnameOverride."
        .metadata.name $name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
