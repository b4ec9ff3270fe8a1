{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/* A CronJob's name has at most 52 characters, and ours ends in -backup. */}}
{{- define "eventd.name" -}}
{{- $name := .Release.Name | replace "." "-" -}}
{{- if not (hasPrefix "eventd" $name) -}}
{{- $name = print "eventd-" $name -}}
{{- end -}}
{{- $name = .Values.fullnameOverride | default $name -}}
{{- if gt (len $name) 45 -}}
{{- $name = print (trunc 36 $name) "-" (sha256sum $name | trunc 8) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "eventd.host" -}}
{{ include "eventd.name" . }}.{{ .Release.Namespace }}.svc
{{- end -}}

{{/*
The selector of the released manifest has only this label, and a selector cannot
change. So this label must also tell two releases apart.
*/}}
{{- define "eventd.selector" -}}
app.kubernetes.io/name: {{ include "eventd.name" . }}
{{- end -}}

{{/* Takes the context and the end of the name. It ends with the labels. */}}
{{- define "eventd.metadata" -}}
{{- $top := first . -}}
metadata:
  name: {{ include "eventd.name" $top }}{{ last . }}
  namespace: {{ quote $top.Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ include "eventd.name" $top }}
      {{- if eq (last .) "-backup" }}-backup{{ end }}
    app.kubernetes.io/instance: {{ quote $top.Release.Name }}
    app.kubernetes.io/version: {{ quote $top.Chart.AppVersion }}
    app.kubernetes.io/managed-by: {{ $top.Release.Service }}
{{- end -}}

{{/* Takes the context, and tls, cluster or tokens. */}}
{{- define "eventd.secret" -}}
{{ get (first .).Values.secrets (last .)
  | default (print (include "eventd.name" (first .)) "-" (last .)) }}
{{- end -}}

{{- define "eventd.pod" -}}
# These links are variables such as EVENTD_PORT, which look like settings.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $key, $value := pick .Values
  "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "eventd.container" -}}
{{- $image := .Values.image -}}
{{- $tag := $image.tag -}}
{{- /* Helm would print the tag 1234567 from a file as 1.234567e+06. */ -}}
{{- if kindIs "float64" $tag }}{{ $tag = int64 $tag }}{{ end -}}
image: {{ $image.repository }}:{{ $tag | default .Chart.AppVersion }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "eventd.env" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: POD_NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
# The root of a volume may have lost+found, and belongs to root.
- {name: EVENTD_DATA_DIR, value: /var/lib/eventd/data}
{{- end -}}

{{- define "eventd.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end -}}

{{- define "eventd.layout" -}}
{{ .Values.replicas }} replicas, {{ .Values.shards }} shards
{{- end -}}
