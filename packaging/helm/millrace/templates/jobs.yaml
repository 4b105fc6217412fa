{{- $name := .Release.Name }}
{{- $secrets := dict "tls" .Values.tls.secret "logins" .Values.logins.secret }}
{{- $jobs := dict "check-nodes" "pre-upgrade,pre-rollback" }}
{{- if .Values.apply }}
{{- $_ := set $jobs "apply" "post-install,post-upgrade" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-apply
data:
  cluster.yaml: {{ toJson .Values.apply }}
{{- end }}
{{- range $task, $hooks := $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $task }}
  annotations:
    helm.sh/hook: {{ $hooks }}
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      {{- include "millrace.pod" $ | nindent 6 }}
      containers:
        - name: {{ $task }}
          {{- include "millrace.container" $ | nindent 10 }}
          command:
            - bash
            - -c
            - |
              {{- $.Files.Get "files/job.sh" | trim | nindent 14 }}
            - job.sh
            - {{ $task }}
          {{- if eq $task "apply" }}
          args: {{ toJson $.Values.applyOptions }}
          {{- end }}
          env:
            - {name: RELEASE, value: {{ quote $name }}}
            - {name: DOMAIN, value: "{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"}
            - {name: NODES, value: {{ quote $.Values.nodes }}}
            - {name: NODES_BEFORE, value: {{ lookup "apps/v1" "StatefulSet" $.Release.Namespace $name | dig "spec" "replicas" 0 | quote }}}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            {{- include "millrace.mounts" $secrets | nindent 12 }}
            {{- if eq $task "apply" }}
            - {name: apply, mountPath: /etc/millrace/apply, readOnly: true}
            {{- end }}
      volumes:
        {{- include "millrace.volumes" $secrets | nindent 8 }}
        {{- if eq $task "apply" }}
        - {name: apply, configMap: {name: {{ $name }}-apply}}
        {{- end }}
{{- end }}
