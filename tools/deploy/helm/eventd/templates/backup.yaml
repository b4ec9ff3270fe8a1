{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
{{- $nodes := include "eventd.name" . }}
{{- $name := print $nodes "-backup" }}
{{- $claim := $backup.existingClaim | default $name }}
{{- if not $backup.existingClaim }}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "eventd.metadata" (list . "-backup") }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec: {{- include "eventd.claim" $backup.storage | nindent 2 }}
{{- end }}
---
# This idle Pod lets you list, read and restore the backups. It also binds the
# claim, for which helm --wait would otherwise wait until the first night.
apiVersion: apps/v1
kind: Deployment
{{ include "eventd.metadata" (list . "-backup") }}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}}
    spec:
      {{- include "eventd.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: files
          {{- include "eventd.container" . | nindent 10 }}
          command: [sh, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
          workingDir: /backups
          env: [{name: RESTORE_HOST, value: {{ $nodes }}-1.{{ $nodes }}-nodes}]
          resources: {{ toJson $backup.resources }}
          volumeMounts:
            - {name: backups, mountPath: /backups}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            - {name: cluster, mountPath: /run/eventd/cluster, readOnly: true}
      volumes:
        - {name: backups, persistentVolumeClaim: {claimName: {{ $claim }}}}
        - name: scripts
          configMap: {name: {{ $nodes }}-scripts, defaultMode: 365}
        - name: cluster
          secret:
            secretName: {{ include "eventd.secret" (list . "cluster") }}
            defaultMode: 288
---
apiVersion: batch/v1
kind: CronJob
{{ include "eventd.metadata" (list . "-backup") }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: {{ quote $backup.timeZone }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ int $backup.timeoutSeconds }}
      template:
        metadata:
          labels: {app.kubernetes.io/name: {{ $name }}-job}
        spec:
          {{- include "eventd.pod" . | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          # Only one machine can mount the claim.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {app.kubernetes.io/name: {{ $name }}}
          containers:
            - name: backup
              {{- include "eventd.container" . | nindent 14 }}
              command:
                - bash
                - -c
                - | {{- .Files.Get "files/backup" | trim | nindent 18 }}
              workingDir: /backups
              env:
                - {name: KEEP, value: {{ quote $backup.keep }}}
                - name: EVENTD_SERVER
                  value: https://{{ include "eventd.host" . }}
                - {name: EVENTD_CA, value: /run/eventd/ca.crt}
                - {name: EVENTD_TOKEN_FILE, value: /run/eventd/token}
              resources: {{ toJson $backup.resources }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: access, mountPath: /run/eventd, readOnly: true}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ $claim }}}}
            - name: access
              projected:
                defaultMode: 288
                sources:
                  - secret:
                      name: {{ include "eventd.secret" (list . "tls") }}
                      items: [{key: ca.crt, path: ca.crt}]
                  - secret:
                      name: {{ include "eventd.secret" (list . "tokens") }}
                      items: [{key: backup, path: token}]
{{- end }}
