{{- $components := include "ensembled.components" . | fromYaml }}
{{- $everySecret := .Files.Get "components/all-secrets/kustomization.yaml" | fromYaml }}
{{- range $namespace := .Values.namespaces }}
{{- $secrets := get $.Values.secrets $namespace }}
{{- if and (dig "createNamespaces" true $.Values.AsMap) (not $secrets) (ne $namespace $.Release.Namespace) }}
{{- $existing := lookup "v1" "Namespace" "" $namespace }}
{{- $ours := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $existing) $.Release.Name }}
{{- /* One that others have made is left as it is. The annotation keeps the namespace at an uninstall, and all ensembles with it. */}}
{{- if or $ours (not $existing) }}
{{- $object := $.Files.Get "base/namespace.yaml" | fromYaml }}
{{- $_ := set $object.metadata "name" $namespace }}
{{- $_ := set $object.metadata.annotations "helm.sh/resource-policy" "keep" }}
{{- /* helm template and Argo CD see no namespace, not even kube-system. This one may then have other pods, which the labels for Pod Security would reject. */}}
{{- if not $ours }}
{{- if not (lookup "v1" "Namespace" "" "kube-system") }}{{ $_ := unset $object.metadata "labels" }}{{ end }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- $role := $.Files.Get "rights/role.yaml" | fromYaml }}
{{- if $secrets }}
{{- $rule := dict "apiGroups" (list "") "resources" (list "secrets") "resourceNames" $secrets "verbs" (list "get" "patch") }}
{{- $_ := set $role "rules" (append $role.rules $rule) }}
{{- else }}
{{- include "ensembled.patch" (dict "object" $role "components" (dict "all-secrets" $everySecret)) }}
{{- end }}
{{- include "ensembled.patch" (dict "object" $role "components" $components) }}
{{- include "ensembled.object" (dict "object" $role "namespace" $namespace) }}
{{- $binding := $.Files.Get "rights/role-binding.yaml" | fromYaml }}
{{- include "ensembled.object" (dict "object" $binding "namespace" $namespace "of" $.Release) }}
{{- /* The daemon does not outlive its own namespace, so it could not release the RoleBinding there.
  A release without cluster-wide objects may be installed by someone who cannot bind a ClusterRole. */}}
{{- if and (ne $namespace $.Release.Namespace) (or $.Values.definition $.Values.readNodes) }}
{{- $finalizer := $.Files.Get "rights/finalizer-binding/role-binding.yaml" | fromYaml }}
{{- include "ensembled.object" (dict "object" $finalizer "namespace" $namespace "of" $.Release) }}
{{- end }}
{{- end }}
