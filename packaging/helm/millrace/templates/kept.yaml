{{- /* Checks, without objects. Helm resets each value that an upgrade does not repeat, which would open the cluster or delete records. */}}
{{- $name := include "millrace.name" . }}
{{- $pod := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "template" dict }}
{{- /* A change of storage deletes the StatefulSet, and leaves its pods and Services. */}}
{{- if and .Release.IsUpgrade (not $pod) }}
{{- if lookup "v1" "Service" .Release.Namespace (print $name "-nodes") }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- if eq (dig "subdomain" "" .spec) (print $name "-nodes") }}
{{- $pod = $pod | default . }}
{{- end }}
{{- end }}
{{- else if not (has "name" .Values.remove) }}
{{- range (lookup "v1" "Service" .Release.Namespace "").items }}
{{- $former := dig "selector" "app" "" .spec }}
{{- if and (eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name) (eq .metadata.name (print $former "-nodes")) (eq (dig "labels" "service" "" .metadata) "nodes") }}
{{- fail (printf "the nodes of this release are named %s, and the name %s would start an empty cluster; keep nameOverride and fullnameOverride as they were, or confirm with --set 'remove={name}'" $former $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* A mesh may put its own container first. */}}
{{- $node := dict }}
{{- range dig "spec" "containers" list $pod }}
{{- if eq .name "millrace" }}
{{- $node = . }}
{{- end }}
{{- end }}
{{- $runsOpen := false }}
{{- if $node }}
{{- $dropped := list }}
{{- $variables := list }}
{{- range $node.env }}
{{- $variables = append $variables .name }}
{{- end }}
{{- $runsOpen = not (and (has "MILLRACE_TLS_KEY_FILE" $variables) (has "MILLRACE_SECURITY_ADMIN_PASSWORD_FILE" $variables)) }}
{{- range $.Values.extraEnv }}
{{- $variables = without $variables .name }}
{{- end }}
{{- /* Values, each with a variable that only it gives to the nodes. */}}
{{- range $value, $variable := dict
  "logins.secret" "MILLRACE_SECURITY_ADMIN_PASSWORD_FILE"
  "objectStore.endpoint" "MILLRACE_REMOTE_STORAGE_S3_ENDPOINT"
  "objectStore.url" "MILLRACE_REMOTE_STORAGE_URL"
  "racksFromZones" "MILLRACE_BROKER_RACK"
  "tls.externalSecret" "MILLRACE_TLS_SNI_KEY_FILE"
  "tls.nodesSecret" "MILLRACE_CLUSTER_TLS_KEY"
  "tls.secret" "MILLRACE_TLS_KEY_FILE" }}
{{- $given := $.Values }}
{{- range splitList "." $value }}
{{- $given = index $given . }}
{{- end }}
{{- if and (has $variable $variables) (not $given) }}
{{- $dropped = append $dropped $value }}
{{- end }}
{{- end }}
{{- /* The names of settings that keep records, make them durable, deliver them, and guard them. */}}
{{- $kept := join "|" (list
  `retention\.(ms|minutes|hours|bytes)|expiration\.ms|cleanup\.policy|compaction\.lag|timestamp\.type|trash|delete\.topic`
  `flush|insync|min\.isr|replication\.factor|remote\.storage`
  `offset\.reset|isolation\.level|delivery\.count|share\.order`
  `security\.mode|authorizer|audit\.enable|\b(sasl|ssl|tls)\.`) }}
{{- range $node.args }}
{{- $setting := trimPrefix "--set=" . | splitList "=" | first }}
{{- if and (regexMatch $kept $setting) (not (hasKey (default dict $.Values.settings) $setting)) }}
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
{{- /* An installation that runs without the two Secrets stays as it is, or its clients would be locked out. */}}
{{- if not (or (and .Values.tls.secret .Values.logins.secret) .Values.insecure .Values.external.insecure $runsOpen) }}
{{- fail "the nodes need TLS and authentication: name two Secrets with --set tls.secret=NAME,logins.secret=NAME, or accept the risk with --set insecure=true, which an installation that runs without them needs in helm template" }}
{{- end }}
