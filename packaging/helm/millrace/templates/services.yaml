{{- $name := include "millrace.name" . }}
{{- $type := (.Values.service).type | default "ClusterIP" }}
{{- $mayExpose := or .Values.external.insecure (and .Values.tls.secret .Values.logins.secret) }}
{{- if and (ne $type "ClusterIP") (not $mayExpose) }}
{{- fail "service.type would expose all records: set tls.secret and logins.secret, or accept the risk with external.insecure=true" }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  {{- include "millrace.metadata" (list $ (dict "app" $name "service" "nodes") dict) }}
spec:
  # The nodes look for each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ $name }}}
  ports:
    - {name: discovery, port: 7800}
    - {name: bus, port: 7801}
    - {name: http, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list $ (dict "app" $name) (.Values.service).annotations) }}
spec:
  {{- if ne $type "ClusterIP" }}
  type: {{ $type }}
  {{- end }}
  selector: {app: {{ $name }}}
  ports:
    - {name: kafka, port: 9092}
    - {name: tcp, port: 7070}
    - {name: http, port: 8080}
{{- if .Values.external.domain }}
{{- if not $mayExpose }}
{{- fail "external.domain would expose all records: set tls.secret and logins.secret, or accept the risk with external.insecure=true" }}
{{- end }}
{{- $first := .Values.external.firstNodePort }}
{{- if and $first (gt (int .Values.nodes) 10) }}
{{- fail "external.firstNodePort works for up to 10 nodes" }}
{{- end }}
{{- range until (int .Values.nodes) }}
{{- $pod := printf "%s-%d" $name . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}
  {{- include "millrace.metadata" (list $ (dict "app" $name) (merge (dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $pod $.Values.external.domain)) $.Values.external.annotations)) }}
spec:
  type: {{ empty $first | ternary "LoadBalancer" "NodePort" }}
  # Limits and ACLs need the client's own address.
  externalTrafficPolicy: Local
  # A node may lead some partitions while it still catches up on others.
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $pod }}}
  ports:
    - {name: kafka, port: 9094{{ if $first }}, nodePort: {{ add $first . }}{{ end }}}
    - {name: tcp, port: 7070}
    - {name: http, port: 8080}
{{- end }}
{{- end }}
