{{/* The fields that the pods of nodes and of jobs share. */}}
{{- define "millrace.pod" -}}
# The variables of a service named "millrace" or "kafka" would be taken for settings.
enableServiceLinks: false
securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
{{- with .Values.image.pullSecret }}
imagePullSecrets: [{name: {{ quote . }}}]
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "millrace.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{/* The volumes for /tmp and for a dict of Secrets by folder. */}}
{{- define "millrace.volumes" -}}
- {name: tmp, emptyDir: {}}
{{- range $folder, $secret := . }}
{{- if $secret }}
- {name: {{ $folder }}, secret: {secretName: {{ quote $secret }}, defaultMode: 288}} # 0440
{{- end }}
{{- end }}
{{- end }}

{{/* The mounts of those volumes. */}}
{{- define "millrace.mounts" -}}
# Native libraries are unpacked here.
- {name: tmp, mountPath: /tmp}
{{- range $folder, $secret := . }}
{{- if $secret }}
- {name: {{ $folder }}, mountPath: /etc/millrace/{{ $folder }}, readOnly: true}
{{- end }}
{{- end }}
{{- end }}
