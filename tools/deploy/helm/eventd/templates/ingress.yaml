{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if (.Values.ingress).enabled }}
{{- $ingress := .Values.ingress }}
{{- $host := required "An Ingress needs ingress.host" $ingress.host }}
{{- $name := include "eventd.name" . }}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "eventd.metadata" (list . "") }}
  annotations: {{ toJson $ingress.annotations }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      secretName: {{ $ingress.tlsSecret | default (print $name "-ingress") }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ $name }}, port: {name: https}}
{{- end }}
