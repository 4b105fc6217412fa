{{- $name := include "millrace.name" . -}}
{{- if ne (toString (.Values.networkPolicy).enabled) "false" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list $ dict dict) }}
spec:
  podSelector:
    matchLabels: {app: {{ $name }}}
  policyTypes: [Ingress]
  ingress:
    # Discovery and the bus have no passwords. This protects them only if the cluster's network plugin enforces policies.
    - from:
        - podSelector:
            matchLabels: {app: {{ $name }}}
      ports: [{port: 7800}, {port: 7801}]
    # Without log-ins, any client may do anything.
    - ports: [{port: 9092}, {port: 7070}, {port: 8080}{{ if .Values.external.domain }}, {port: 9094}{{ end }}]
      {{- with (.Values.networkPolicy).clients }}
      from: {{ concat . (list (dict "podSelector" (dict "matchLabels" (dict "app" $name))) (dict "podSelector" (dict "matchLabels" (dict "app" (print $name "-jobs"))))) | toJson }}
      {{- end }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list $ dict dict) }}
spec:
  # Each partition has three replicas, and writes need two.
  maxUnavailable: {{ .Values.disruptionBudget | default dict | dig "maxUnavailable" 1 }}
  selector:
    matchLabels: {app: {{ $name }}}
