{{- $values := .Values.networkPolicy | default dict }}
{{- if dig "enabled" true $values }}
{{- $policy := .Files.Get "base/network-policy.yaml" | fromYaml }}
{{- include "ensembled.patch" (dict "object" $policy "components" (include "ensembled.components" . | fromYaml)) }}
{{- /* The ports of the repository and of the destinations of backups, if they are not usual ones. */}}
{{- $addresses := list .Values.repository }}
{{- range .Values.backups }}{{ $addresses = append $addresses (.endpoint | default "") }}{{ end }}
{{- $open := list 0 22 443 6443 8443 16443 }}
{{- range $addresses }}
{{- $port := regexReplaceAll "^[a-z]+://[^/]+:([0-9]+)/.*" (printf "%s/" .) "${1}" | int }}
{{- if and (eq $port 0) (hasPrefix "http://" .) }}{{ $port = 80 }}{{ end }}
{{- if not (has $port $open) }}
{{- $_ := set $policy.spec "egress" (append $policy.spec.egress (dict "ports" (list (dict "port" $port "protocol" "TCP")))) }}
{{- $open = append $open $port }}
{{- end }}
{{- end }}
{{- range $direction := list "ingress" "egress" }}
{{- range get $values $direction | default list }}{{ include "ensembled.add" (dict "object" $policy "path" (printf "/spec/%s/-" $direction) "value" .) }}{{ end }}
{{- end }}
{{- /* The API server drops an empty list, which a tool that compares the two may report as drift. */}}
{{- if not $policy.spec.ingress }}{{ $_ := unset $policy.spec "ingress" }}{{ end }}
{{- include "ensembled.object" (dict "object" $policy "namespace" .Release.Namespace) }}
{{- end }}
