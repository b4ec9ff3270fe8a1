{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if .Values.monitoring.enabled }}
{{- $job := print .Release.Namespace "/" (include "eventd.name" .) }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "eventd.metadata" (list . "") }}
  {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: { {{- include "eventd.selector" . -}} }
  podMetricsEndpoints:
    - port: https
      scheme: https
      path: /metrics
      authorization:
        credentials:
          {name: {{ include "eventd.secret" (list . "tokens") }}, key: metrics}
      tlsConfig:
        serverName: {{ include "eventd.host" . }}
        ca:
          secret:
            {name: {{ include "eventd.secret" (list . "tls") }}, key: ca.crt}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        # A Pod keeps its name, but not its address.
        - action: replace
          targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name]
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "eventd.metadata" (list . "") }}
  {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    {{- range (.Files.Get "files/rules.yaml" | fromYaml).groups }}
    - name: {{ .name }}
      rules:
        {{- range .rules }}
        {{- if not (has .alert $.Values.monitoring.disabledAlerts) }}
        {{- /* Each release has its own rules, which see only its own job. */}}
        {{- $expr := regexReplaceAll `\beventd_\w+` .expr `${0}{job="eventd"}`
          | replace "}{" "," | replace `job="eventd"` (printf "job=%q" $job) }}
        - {{ set . "expr" $expr | toYaml | indent 10 | trim }}
        {{- end }}
        {{- end }}
    {{- end }}
{{- end }}
