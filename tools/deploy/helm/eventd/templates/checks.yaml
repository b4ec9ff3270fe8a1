{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "eventd.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $manual := "See docs/how-to/kubernetes.md." }}

{{- /* In helm template, lookup returns nothing, not even an empty list. */}}
{{- if and .Values.secrets.check (lookup "v1" "Secret" $namespace "") }}
  {{- $needed := dict }}
  {{- if not .Values.certManager.enabled }}
    {{- $keys := list "tls.crt" "tls.key" "ca.crt" }}
    {{- $needed = dict "tls" $keys "cluster" $keys }}
  {{- end }}
  {{- if or .Values.backup.enabled .Values.monitoring.enabled }}
    {{- $_ := set $needed "tokens" (list "tokens.csv" "backup" "metrics") }}
  {{- end }}
  {{- range $use, $keys := $needed }}
    {{- $secret := include "eventd.secret" (list $ $use) }}
    {{- $data := dig "data" dict (lookup "v1" "Secret" $namespace $secret) }}
    {{- range $keys }}
      {{- if not (hasKey $data .) }}
        {{- fail (print "The Secret " $secret " is missing, or lacks " .
          ". In the chart's folder is a script that makes it:\n  make-secrets "
          (ternary "--only-tokens " "" (eq $use "tokens")) $namespace " " $name
          " | kubectl create -f -\n" $manual) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Kubernetes refuses these changes too, but does not say what to do. */}}
{{- with lookup "apps/v1" "StatefulSet" $namespace $name }}
  {{- $old := first .spec.volumeClaimTemplates | dig "metadata" "annotations"
    "eventd.dev/layout" "3 replicas, 8 shards" }}
  {{- if ne $old (include "eventd.layout" $) }}
    {{- fail (print "The cluster has " $old ". Shards cannot change, and "
      "replicas only with eventctl cluster add or remove. " $manual) }}
  {{- end }}
{{- end }}
