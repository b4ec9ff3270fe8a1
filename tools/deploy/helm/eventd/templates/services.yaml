{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
# Clients use this Service.
apiVersion: v1
kind: Service
{{ include "eventd.metadata" (list . "") }}
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if .Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Otherwise clients would share their machine's address, and its limit.
  externalTrafficPolicy: Local
  {{- end }}
  selector: { {{- include "eventd.selector" . -}} }
  ports:
    - {name: https, port: 443, targetPort: https}
    {{- if .Values.amqp.enabled }}
    - {name: amqps, port: 5671, targetPort: amqps}
    {{- end }}
    {{- with .Values.amqp.plain }}
    - {name: amqp, port: 5672, targetPort: amqp}
    {{- end }}
    {{- with .Values.amqp.management }}
    - {name: management, port: 15672, targetPort: management}
    {{- end }}
---
# This one gives each node a name, such as eventd-1.eventd-nodes.
apiVersion: v1
kind: Service
{{ include "eventd.metadata" (list . "-nodes") }}
spec:
  clusterIP: None
  # No node is ready before it has found the others.
  publishNotReadyAddresses: true
  selector: { {{- include "eventd.selector" . -}} }
  ports:
    - {name: cluster, port: 7001, targetPort: cluster}
