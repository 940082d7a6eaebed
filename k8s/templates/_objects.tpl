{{/*
This chart has no objects of its own: it takes those of base, rights and components, which kustomize uses too, and these templates do what kustomize
does with them.

`helm upgrade --reuse-values` ignores the defaults of the new chart, so the templates must work without the values that an earlier chart lacks.
*/}}

{{/* The kustomization of each component that the values ask for. */}}
{{- define "ensembled.components" }}
{{- $names := .Values.components }}
{{- if .Values.readNodes }}{{ $names = append $names "read-nodes" }}{{ end }}
{{- if .Values.metrics }}{{ $names = append $names "metrics" }}{{ end }}
{{- if .Values.webhooks }}{{ $names = append $names "webhooks" }}{{ end }}
{{- if .Values.backups }}{{ $names = append $names "backups" }}{{ end }}
{{- if gt (int .Values.replicas) 1 }}{{ $names = append $names "high-availability" }}{{ end }}
{{- range uniq $names }}
{{ . }}: {{ $.Files.Get (printf "components/%s/kustomization.yaml" .) | fromYaml | toJson }}
{{- end }}
{{- end }}

{{/* Changes .object by the patches of .components. */}}
{{- define "ensembled.patch" }}
{{- $object := .object }}
{{- range $name, $component := .components }}
{{- include "ensembled.checkComponent" (dict "name" $name "component" $component) }}
{{- range .patches }}
{{- if regexMatch (printf "^(%s)$" .target.kind) $object.kind }}
{{- if hasPrefix "-" .patch }}
{{- range fromYamlArray .patch }}{{ include "ensembled.add" (dict "object" $object "path" .path "value" .value) }}{{ end }}
{{- else }}
{{- include "ensembled.merge" (dict "deployment" $object "patch" (fromYaml .patch)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Adds .value to a list of .object, whose .path ends with "/-". */}}
{{- define "ensembled.add" }}
{{- $keys := .path | trimPrefix "/" | trimSuffix "/-" | splitList "/" }}
{{- $parent := .object }}
{{- range initial $keys }}
{{- if kindIs "slice" $parent }}{{ $parent = index $parent (int .) }}{{ else }}{{ $parent = get $parent . }}{{ end }}
{{- end }}
{{- $_ := set $parent (last $keys) (append (get $parent (last $keys)) .value) }}
{{- end }}

{{/* Merges .patch into .deployment, which has one container. */}}
{{- define "ensembled.merge" }}
{{- $pod := .deployment.spec.template.spec }}
{{- $patch := .patch.spec.template.spec }}
{{- $_ := mergeOverwrite .deployment.spec (omit .patch.spec "template") }}
{{- $_ := mergeOverwrite $pod (omit $patch "containers") }}
{{- $container := first $pod.containers }}
{{- $_ := set $container "env" (concat (first $patch.containers).env ($container.env | default list)) }}
{{- end }}

{{/* Prints .object in .namespace, for the service account of the release .of. */}}
{{- define "ensembled.object" }}
{{- $object := .object }}
{{- $_ := set $object.metadata "labels" (merge (dict "app.kubernetes.io/name" "ensembled") ($object.metadata.labels | default dict)) }}
{{- if and .namespace (not (hasPrefix "Cluster" $object.kind)) }}{{ $_ := set $object.metadata "namespace" .namespace }}{{ end }}
{{- range $object.subjects }}{{ $_ := set . "namespace" $.of.Namespace }}{{ end }}
---
{{ toYaml $object }}
{{- end }}
