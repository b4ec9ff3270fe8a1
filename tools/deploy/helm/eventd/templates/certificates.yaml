{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if .Values.certManager.enabled }}
{{- $name := include "eventd.name" . }}
{{- $host := include "eventd.host" . }}
{{- $values := .Values.certManager }}
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "eventd.metadata" (list . "-self-signed") }}
spec: {selfSigned: {}}
{{- /* Any certificate of the nodes' authority can join, so it is separate. */}}
{{- range $use, $issuer := dict "tls" $values.issuerRef "cluster" dict }}
{{- $authority := print $name "-" $use "-ca" }}
{{- if not $issuer }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "eventd.metadata" (list $ (print "-" $use "-ca")) }}
spec:
  isCA: true
  commonName: {{ $authority }}
  secretName: {{ $authority }}
  duration: 87600h
  # With a new key, renewed nodes would no longer trust the others.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "eventd.metadata" (list $ (print "-" $use "-ca")) }}
spec:
  ca: {secretName: {{ $authority }}}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "eventd.metadata" (list $ (print "-" $use)) }}
spec:
  commonName: {{ $name }}
  secretName: {{ include "eventd.secret" (list $ $use) }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {{ $issuer | default (dict "name" $authority) | toJson }}
  {{- if eq $use "cluster" }}
  usages: [digital signature, server auth, client auth]
  {{- else }}
  usages: [digital signature, server auth]
  dnsNames: {{ concat $values.extraDnsNames (list $name $host
    (trimSuffix ".svc" $host) (print $host "." $values.clusterDomain)
    "localhost") | toJson }}
  {{- end }}
{{- end }}
{{- end }}
