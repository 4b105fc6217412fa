{{- $name := include "millrace.name" . }}
{{- $secrets := dict "tls" .Values.tls.secret "logins" .Values.logins.secret }}
{{- $jobs := dict "check-nodes" "pre-upgrade,pre-rollback" }}
{{- $before := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if not (.Values.upgrade).repair }}
{{- /* Not before a rollback, which repairs a failed upgrade. */}}
{{- $_ := set $jobs "check-health" "pre-upgrade" }}
{{- end }}
{{- if .Values.apply }}
{{- $_ := set $jobs "apply" "post-install,post-upgrade" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-apply
  {{- include "millrace.metadata" (list $ dict dict) }}
data:
  cluster.yaml: {{ toJson .Values.apply }}
{{- end }}
{{- range $task, $hooks := $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $task }}
  {{- include "millrace.metadata" (list $ dict (dict "helm.sh/hook" $hooks "helm.sh/hook-delete-policy" "before-hook-creation")) }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- include "millrace.metadata" (list $ (merge (dict "app" (print $name "-jobs")) (($.Values.jobs).podLabels | default dict) ($.Values.podLabels | default dict)) ($.Values.jobs).podAnnotations) | indent 4 | trimAll " " }}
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
            - {name: NODES_BEFORE, value: {{ $before | dig "spec" "replicas" 0 | quote }}}
            - {name: READY_BEFORE, value: {{ $before | dig "status" "readyReplicas" 0 | quote }}}
            - {name: WAIT_SECONDS, value: {{ $.Values.upgrade | default dict | dig "waitSeconds" 120 | quote }}}
          {{- with ($.Values.jobs).resources }}
          resources: {{ toJson . }}
          {{- else }}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          {{- end }}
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
