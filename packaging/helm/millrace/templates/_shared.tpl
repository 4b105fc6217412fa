{{/* "helm upgrade --reuse-values" does not add the defaults of new values, so each of those may be absent. */}}

{{/* The name of the objects, which is also the label that selects the nodes. */}}
{{- define "millrace.name" -}}
{{- .Values.fullnameOverride | default (list .Release.Name .Values.nameOverride | compact | join "-") }}
{{- end }}

{{/* The labels and annotations of an object, from a list of the root, its own labels and its own annotations. */}}
{{- define "millrace.metadata" -}}
{{- $values := (first .).Values }}
{{- with merge dict (index . 1 | default dict) ($values.commonLabels | default dict) }}
  labels: {{ toJson . }}
{{- end }}
{{- with merge dict (index . 2 | default dict) ($values.commonAnnotations | default dict) }}
  annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* The fields that the pods of nodes and of jobs share. */}}
{{- define "millrace.pod" -}}
# The variables of a service named "millrace" or "kafka" would be taken for settings.
enableServiceLinks: false
{{- with .Values.podSecurityContext }}
securityContext: {{ toJson . }}
{{- else }}
securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- if kindIs "bool" .Values.automountServiceAccountToken }}
automountServiceAccountToken: {{ .Values.automountServiceAccountToken }}
{{- end }}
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
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- with .Values.containerSecurityContext }}
securityContext: {{ toJson . }}
{{- else }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}
{{- end }}

{{/* The elements of a list, to continue another. */}}
{{- define "millrace.items" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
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
