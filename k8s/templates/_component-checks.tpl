{{/*
_objects.tpl implements only the part of Kustomize that the components use. These checks reject the rest, which the chart would otherwise ignore or
apply differently.
*/}}

{{/* Fails if .component, the kustomization of the component .name, uses an unsupported feature. */}}
{{- define "ensembled.checkComponent" }}
{{- $error := printf "components/%s: the chart does not support" .name }}
{{- include "ensembled.checkFields" (list $error .component "apiVersion" "kind" "resources" "configMapGenerator" "patches") }}
{{- range .component.patches }}
{{- include "ensembled.checkFields" (list $error . "target" "patch") }}
{{- $target := .target | default dict }}
{{- include "ensembled.checkFields" (list $error $target "kind" "name") }}
{{- if not (and (has $target.kind (list "Deployment" "NetworkPolicy" "(Cluster)?Role")) (eq (toString $target.name) "ensembled")) }}
{{- fail (printf "%s the target %s" $error (toJson $target)) }}
{{- end }}
{{- if hasPrefix "-" .patch }}
{{- range fromYamlArray .patch }}
{{- if ne (toString .op) "add" }}{{ fail (printf "%s the op %v, only add" $error .op) }}{{ end }}
{{- if not (hasSuffix "/-" .path) }}{{ fail (printf "%s the path %s, only the end of a list (/-)" $error .path) }}{{ end }}
{{- end }}
{{- else if eq $target.kind "Deployment" }}
{{- include "ensembled.checkMerge" (dict "error" $error "patch" (fromYaml .patch)) }}
{{- else }}
{{- fail (printf "%s a strategic merge patch of a %s" $error $target.kind) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Fails if the strategic merge .patch sets a field that "ensembled.merge" does not merge as Kustomize does. */}}
{{- define "ensembled.checkMerge" }}
{{- include "ensembled.checkFields" (list .error .patch "apiVersion" "kind" "metadata" "spec") }}
{{- include "ensembled.checkFields" (list .error .patch.metadata "name") }}
{{- include "ensembled.checkFields" (list .error .patch.spec "replicas" "strategy" "template") }}
{{- include "ensembled.checkFields" (list .error .patch.spec.template "spec") }}
{{- $pod := .patch.spec.template.spec }}
{{- include "ensembled.checkFields" (list .error $pod "containers" "topologySpreadConstraints") }}
{{- range $pod.containers }}
{{- if ne (toString .name) "ensembled" }}{{ fail (printf "%s the container %v" $.error .name) }}{{ end }}
{{- include "ensembled.checkFields" (list $.error . "name" "env") }}
{{- range .env }}{{ include "ensembled.checkFields" (list $.error . "name" "value" "valueFrom") }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes a list: the start of the error message, a map, and the fields that the map may have. */}}
{{- define "ensembled.checkFields" }}
{{- range $field, $_ := index . 1 }}
{{- if not (has $field (slice $ 2)) }}{{ fail (printf "%s the field %s" (first $) $field) }}{{ end }}
{{- end }}
{{- end }}
