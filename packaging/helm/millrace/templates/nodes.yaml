{{- $name := include "millrace.name" . }}
{{- $tls := not (empty .Values.tls.secret) }}
{{- $scheme := ternary ", scheme: HTTPS" "" $tls }}
{{- $secrets := dict "tls" .Values.tls.secret "nodes" .Values.tls.nodesSecret "logins" .Values.logins.secret "store" .Values.objectStore.secret "external" .Values.tls.externalSecret "links" (.Values.links).secret }}
{{- if and .Values.tls.externalSecret (not $tls) }}
{{- fail "tls.externalSecret is a second certificate: set tls.secret too" }}
{{- end }}
{{- $settings := deepCopy (.Values.settings | default dict) }}
{{- $hosts := list (get $settings "http.allowed.hosts") }}
{{- $_ := unset $settings "http.allowed.hosts" }}
{{- if (.Values.ingress).host }}
{{- $hosts = append $hosts .Values.ingress.host }}
{{- end }}
{{- with (.Values.ingress).trustedProxies }}
{{- $_ := set $settings "http.trusted.proxies" (append . (get $settings "http.trusted.proxies") | compact | join ",") }}
{{- end }}
{{- $annotations := deepCopy (.Values.podAnnotations | default dict) }}
{{- if not .Values.serviceMonitor.enabled }}
{{- $_ := merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "8080") (ternary (dict "prometheus.io/scheme" "https") dict $tls) }}
{{- end }}
{{- $seeds := list }}
{{- range until (int (min 3 .Values.nodes)) }}
{{- $seeds = append $seeds (printf "%s-%d.%s-nodes.$(DOMAIN):7800" $name . $name) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" (list $ dict dict) }}
spec:
  serviceName: {{ $name }}-nodes
  # Drain the last nodes before you lower this. Their volumes stay in any case.
  replicas: {{ .Values.nodes }}
  # All at once: the first start waits for all seeds.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      {{- include "millrace.metadata" (list $ (merge (dict "app" $name) (.Values.podLabels | default dict)) $annotations) | indent 4 | trimAll " " }}
    spec:
      terminationGracePeriodSeconds: 180
      {{- include "millrace.pod" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{ toJson . }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: {{ $name }}}
      {{- end }}
      {{- if or .Values.racksFromZones .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- include "millrace.items" .Values.topologySpreadConstraints | indent 8 | trimAll " " }}
      {{- end }}
      {{- if .Values.racksFromZones }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: {{ $name }}}
      {{- end }}
      {{- if or .Values.racksFromZones .Values.initContainers }}
      initContainers:
        {{- include "millrace.items" .Values.initContainers | indent 8 | trimAll " " }}
      {{- end }}
      {{- if .Values.racksFromZones }}
        # Without the label, a node would start without a rack, in silence.
        - name: zone
          {{- include "millrace.container" . | nindent 10 }}
          command: [bash, -c, ': "${ZONE:?racksFromZones needs the label topology.kubernetes.io/zone on pods}"']
          env:
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
          resources: {{ toJson .Values.resources }}
      {{- end }}
      containers:
        - name: millrace
          {{- include "millrace.container" . | nindent 10 }}
          {{- with $settings }}
          args:
            {{- range $setting, $value := . }}
            {{- /* toString would write a large number with an exponent. */}}
            - {{ printf "--set=%s=%s" $setting (ternary $value (toJson $value) (kindIs "string" $value)) | quote }}
            {{- end }}
          {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Clients are told the nodes' names, which must resolve in every namespace.
            - {name: DOMAIN, value: "$(POD_NAMESPACE).svc.{{ .Values.clusterDomain }}"}
            - {name: MILLRACE_CLUSTER_HOST, value: "$(POD_NAME).{{ $name }}-nodes.$(DOMAIN)"}
            - name: MILLRACE_CLUSTER_SEEDS
              value: {{ join "," $seeds | quote }}
            - {name: MILLRACE_CLUSTER_PRIVATE_NETWORK, value: "true"}
            # The chart checks the client ports itself. Between nodes, TLS is optional.
            - {name: MILLRACE_INSECURE_ALLOW, value: "true"}
            - name: MILLRACE_HTTP_ALLOWED_HOSTS
              value: "{{ $name }},{{ $name }}.$(POD_NAMESPACE),{{ $name }}.$(POD_NAMESPACE).svc,{{ $name }}.$(DOMAIN),$(POD_NAME).{{ $name }}-nodes,$(MILLRACE_CLUSTER_HOST){{ range compact $hosts }},{{ . }}{{ end }}"
            {{- if $tls }}
            - {name: MILLRACE_TCP_TLS_ENABLE, value: "true"}
            - {name: MILLRACE_HTTP_TLS_ENABLE, value: "true"}
            - {name: MILLRACE_KAFKA_TLS_ENABLE, value: "true"}
            - {name: MILLRACE_TLS_CERTIFICATE_FILE, value: /etc/millrace/tls/tls.crt}
            - {name: MILLRACE_TLS_KEY_FILE, value: /etc/millrace/tls/tls.key}
            # For commands in the pod: a name that the certificate has.
            - {name: MILLRACE_BOOTSTRAP_SERVER, value: "$(MILLRACE_CLUSTER_HOST):7070"}
            {{- end }}
            {{- if .Values.tls.externalSecret }}
            - {name: MILLRACE_TLS_SNI_CERTIFICATE_FILE, value: /etc/millrace/external/tls.crt}
            - {name: MILLRACE_TLS_SNI_KEY_FILE, value: /etc/millrace/external/tls.key}
            {{- end }}
            {{- if .Values.tls.nodesSecret }}
            - name: MILLRACE_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - {name: MILLRACE_CLUSTER_TLS_CERTIFICATE, value: "/etc/millrace/nodes/$(MILLRACE_NODE_ID).crt"}
            - {name: MILLRACE_CLUSTER_TLS_KEY, value: "/etc/millrace/nodes/$(MILLRACE_NODE_ID).key"}
            - {name: MILLRACE_CLUSTER_TLS_CA, value: /etc/millrace/nodes/ca.crt}
            {{- end }}
            {{- if .Values.logins.secret }}
            - {name: MILLRACE_SECURITY_MODE, value: enforce}
            - {name: MILLRACE_SECURITY_ADMIN_PASSWORD_FILE, value: /etc/millrace/logins/admin}
            - {name: MILLRACE_SECURITY_ADMIN_PASSWORD_APPLY, value: changed}
            {{- end }}
            {{- with .Values.external.domain }}
            {{- $protocol := print (ternary "" "SASL_" (empty $.Values.logins.secret)) (ternary "SSL" "PLAINTEXT" $tls) }}
            {{- $port := "9094" }}
            {{- with $.Values.external.firstNodePort }}
            {{- /* Variables cannot add, so the pod's number is the last digit. */}}
            {{- $port = printf "%d$(POD_INDEX)" (div . 10) }}
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            {{- end }}
            - {name: MILLRACE_LISTENERS, value: "{{ $protocol }}://:9092,OUTSIDE://:9094"}
            - {name: MILLRACE_ADVERTISED_LISTENERS, value: "{{ $protocol }}://$(MILLRACE_CLUSTER_HOST):9092,OUTSIDE://$(POD_NAME).{{ . }}:{{ $port }}"}
            - {name: MILLRACE_LISTENER_SECURITY_PROTOCOL_MAP, value: "{{ $protocol }}:{{ $protocol }},OUTSIDE:{{ $protocol }}"}
            {{- end }}
            {{- if .Values.racksFromZones }}
            - name: MILLRACE_BROKER_RACK
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            {{- if (.Values.links).secret }}
            - {name: MILLRACE_LINK_CONFIG_DIR, value: /etc/millrace/links}
            {{- end }}
            {{- with .Values.objectStore }}
            {{- if .url }}
            - {name: MILLRACE_REMOTE_STORAGE_URL, value: {{ quote .url }}}
            - {name: MILLRACE_REMOTE_STORAGE_S3_REGION, value: {{ quote .region }}}
            {{- with .endpoint }}
            - {name: MILLRACE_REMOTE_STORAGE_S3_ENDPOINT, value: {{ quote . }}}
            - {name: MILLRACE_REMOTE_STORAGE_S3_PATH_STYLE, value: "true"}
            {{- end }}
            {{- if .secret }}
            - {name: MILLRACE_REMOTE_STORAGE_S3_CREDENTIALS_FILE, value: /etc/millrace/store/credentials}
            {{- else }}
            - {name: MILLRACE_REMOTE_STORAGE_S3_CREDENTIALS_CHAIN, value: "true"}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- include "millrace.items" .Values.extraEnv | indent 12 | trimAll " " }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: tcp, containerPort: 7070}
            - {name: http, containerPort: 8080}
            - {name: discovery, containerPort: 7800}
            - {name: bus, containerPort: 7801}
            {{- if .Values.external.domain }}
            - {name: outside, containerPort: 9094}
            {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          # HTTP opens after the recovery of the logs and the wait for other nodes, which may take any time. A start that stalls ends by itself.
          startupProbe:
            httpGet: {path: /health/live, port: http{{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 2147483647
          livenessProbe:
            httpGet: {path: /health/live, port: http{{ $scheme }}}
            timeoutSeconds: 5
            failureThreshold: 6
          # Rollouts and evictions stop a node when the others are ready, so ready means in sync.
          readinessProbe:
            httpGet: {path: "/health/caught-up?current=true", port: http{{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            {{- include "millrace.mounts" $secrets | nindent 12 }}
            {{- include "millrace.items" .Values.extraVolumeMounts | indent 12 | trimAll " " }}
        {{- include "millrace.items" .Values.sidecars | indent 8 | trimAll " " }}
      volumes:
        {{- include "millrace.volumes" $secrets | nindent 8 }}
        {{- include "millrace.items" .Values.extraVolumes | indent 8 | trimAll " " }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
