{{- if (.Values.ingress).host }}
{{- $name := include "millrace.name" . }}
{{- with .Values.ingress }}
{{- if not (or $.Values.logins.secret $.Values.external.insecure) }}
{{- fail "ingress.host would expose all records: set logins.secret, or accept the risk with external.insecure=true" }}
{{- end }}
{{- if and $.Values.logins.secret (not (or $.Values.tls.secret .trustedProxies (hasKey (default dict $.Values.settings) "http.trusted.proxies"))) }}
{{- fail "no client could authenticate through the Ingress: list the addresses of its controller in ingress.trustedProxies, or set tls.secret" }}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list $ dict .annotations) }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls: [{hosts: [{{ quote .host }}], secretName: {{ quote .tlsSecret }}}]
  {{- end }}
  rules:
    - host: {{ quote .host }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: {{ $name }}, port: {name: http}}}}
{{- end }}
{{- end }}
