{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if and (gt (int .Values.replicas) 1) (not .Values.repair) }}
{{- $name := include "eventd.name" . }}
{{- /* A Job cannot change, and kubectl apply takes a hook for a plain Job. */}}
{{- $hash := list .Values .Chart.Version | toJson | sha256sum | trunc 6 }}
# Kubernetes would restart the other nodes even while one is down.
apiVersion: batch/v1
kind: Job
{{ include "eventd.metadata" (list . (print "-nodes-up-" $hash)) }}
  annotations:
    # Argo CD runs it before each sync, also before the first.
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}-nodes-up}
    spec:
      {{- include "eventd.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: check
          {{- include "eventd.container" . | nindent 10 }}
          command:
            - node
            - --eval
            - | {{- .Files.Get "files/check-nodes.cjs" | trim | nindent 14 }}
          env:
            - {name: NAME, value: {{ $name }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {cpu: 500m, memory: 256Mi}
{{- end }}
