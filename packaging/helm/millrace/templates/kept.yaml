{{- /* A check, without objects. Helm resets each value that an upgrade does not repeat, which would open the cluster or delete records. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $dropped := list }}
{{- range .spec.template.spec.volumes }}
{{- if and (has .name (list "tls" "logins")) (not (index $.Values .name "secret")) }}
{{- $dropped = append $dropped (print .name ".secret") }}
{{- end }}
{{- end }}
{{- range (first .spec.template.spec.containers).args }}
{{- $setting := trimPrefix "--set=" . | splitList "=" | first }}
{{- if and (regexMatch "retention\\.(ms|minutes|hours|bytes)|cleanup\\.policy|compaction\\.lag|security\\.mode|authorizer|client\\.auth" $setting) (not (hasKey $.Values.settings $setting)) }}
{{- $dropped = append $dropped $setting }}
{{- end }}
{{- end }}
{{- range $.Values.remove }}
{{- $dropped = without $dropped . }}
{{- end }}
{{- with join "," $dropped }}
{{- fail (printf "this upgrade lacks values that keep or protect records; give them again with --values or --reuse-values, or confirm with --set 'remove={%s}'" .) }}
{{- end }}
{{- end }}
