{{- /* The objects that need little or no change; components add theirs. */}}
{{- $components := include "ensembled.components" . | fromYaml }}
{{- $files := list "base/service-account.yaml" "base/source-history.yaml" "base/service.yaml" "rights/finalizer-role/cluster-role.yaml" }}
{{- range $name, $component := $components }}
{{- range $component.resources }}{{ $files = append $files (printf "components/%s/%s" $name .) }}{{ end }}
{{- end }}
{{- range $file := $files }}
{{- range splitList "\n---\n" ($.Files.Get $file) }}
{{- $object := fromYaml . }}
{{- if eq $object.kind "ClusterRoleBinding" }}{{ $_ := set $object.metadata "name" (printf "%s-%s" $object.metadata.name $.Release.Namespace) }}{{ end }}
{{- if eq $object.kind "ServiceAccount" }}{{ with ($.Values.serviceAccount).annotations }}{{ $_ := set $object.metadata "annotations" . }}{{ end }}{{ end }}
{{- /* ClusterRoles come with the definition, and stay: bindings of people refer to them. Without the Prometheus Operator, the cluster would refuse monitors. */}}
{{- $shared := eq $object.kind "ClusterRole" }}
{{- if $shared }}{{ $_ := set $object.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}{{ end }}
{{- $monitor := eq $object.apiVersion "monitoring.coreos.com/v1" }}
{{- if and (or $.Values.definition (not $shared)) (or (not $monitor) ($.Capabilities.APIVersions.Has $object.apiVersion)) }}
{{- include "ensembled.object" (dict "object" $object "namespace" $.Release.Namespace "of" $.Release) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* The dashboard */}}
{{- range $name, $component := $components }}
{{- range $component.configMapGenerator }}
{{- if .files }}
{{- $data := dict }}
{{- range .files }}{{ $_ := set $data . ($.Files.Get (printf "components/%s/%s" $name .)) }}{{ end }}
{{- $object := dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" .name "labels" .options.labels) "data" $data }}
{{- include "ensembled.object" (dict "object" $object "namespace" $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}
