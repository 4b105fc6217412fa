{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "millrace.name" . }}
{{- if and .Values.logins.secret (not (and .Values.tls.secret .Values.serviceMonitor.secret)) }}
{{- fail "with logins.secret, Prometheus must authenticate over TLS: set serviceMonitor.secret and tls.secret" }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list $ .Values.serviceMonitor.labels dict) }}
spec:
  jobLabel: app
  selector:
    matchLabels: {app: {{ $name }}, service: nodes}
  endpoints:
    - port: http
      {{- with .Values.tls.secret }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
      {{- end }}
      {{- with .Values.serviceMonitor.secret }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
{{- end }}
