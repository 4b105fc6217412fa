{{- $name := .Release.Name -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {app: {{ $name }}, service: nodes}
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
  labels: {app: {{ $name }}}
spec:
  selector: {app: {{ $name }}}
  ports:
    - {name: kafka, port: 9092}
    - {name: tcp, port: 7070}
    - {name: http, port: 8080}
{{- if .Values.external.domain }}
{{- if not (or .Values.external.insecure (and .Values.tls.secret .Values.logins.secret)) }}
{{- fail "external.domain would expose all records: set tls.secret and logins.secret, or accept the risk with external.insecure=true" }}
{{- end }}
{{- range until (int .Values.nodes) }}
{{- $pod := printf "%s-%d" $name . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}
  labels: {app: {{ $name }}}
  annotations: {{ merge (dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $pod $.Values.external.domain)) $.Values.external.annotations | toJson }}
spec:
  type: LoadBalancer
  # Limits and ACLs need the client's own address.
  externalTrafficPolicy: Local
  # A node may lead some partitions while it still catches up on others.
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $pod }}}
  ports:
    - {name: kafka, port: 9094}
    - {name: tcp, port: 7070}
    - {name: http, port: 8080}
{{- end }}
{{- end }}
