{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "eventd.name" . }}
{{- $selector := printf "{%s}" (include "eventd.selector" .) }}
{{- $hasTokens := or .Values.backup.enabled .Values.monitoring.enabled }}
{{- $secrets := list "tls" "cluster" (ternary "tokens" "" $hasTokens) }}
{{- $any := .Values.ipv6 | default false | ternary "[::]" "0.0.0.0" }}
{{- /* After helm upgrade --reuse-values, newer values are missing. */}}
{{- $ingress := .Values.ingress | default dict }}
{{- $source := .Values.apiServerSource | default dict }}
{{- $url := print "https://" $name ".$(POD_NAMESPACE).svc" }}
{{- $peers := list }}
{{- range untilStep 1 (add1 .Values.replicas | int) 1 }}
{{- $peers = printf "%d=%s-%d.%s-nodes:7001" . $name . $name | append $peers }}
{{- end -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "eventd.metadata" (list . "") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $selector }}
---
apiVersion: v1
kind: ConfigMap
{{ include "eventd.metadata" (list . "-scripts") }}
data:
  {{- (.Files.Glob "files/{start,await-restore,restore}").AsConfig
    | nindent 2 }}
  {{- if .Values.backup.enabled }}
  {{- (.Files.Glob "files/transfer.cjs").AsConfig | nindent 2 }}
  {{- end }}
  {{- if $hasTokens }}
  {{- (.Files.Glob "files/roles.yaml").AsConfig | nindent 2 }}
  {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "eventd.metadata" (list . "") }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # The number of a Pod is its --node-id, and those begin at 1.
  ordinals: {start: 1}
  # The first node cannot become ready alone.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/instance" .Release.Name)
          (fromYaml $selector) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "kubectl.kubernetes.io/default-container" "eventd")
          .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "eventd.pod" . | nindent 6 }}
      automountServiceAccountToken: {{ $source.enabled | default false }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # After preStop come the 7 s of --shutdown-delay, and 30 s for the stop.
      terminationGracePeriodSeconds: {{ add .Values.preStopSeconds 40 }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread.hosts "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ $selector }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ $selector }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.spread.zones "required"
            | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{ $selector }}
      initContainers:
        - name: restore
          {{- include "eventd.container" . | nindent 10 }}
          command: [/scripts/await-restore]
          env:
            {{- include "eventd.env" . | nindent 12 }}
            - name: WAIT
              valueFrom:
                configMapKeyRef:
                  {name: {{ $name }}-restore, key: wait, optional: true}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/eventd}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            - {name: tls, mountPath: /run/eventd/tls, readOnly: true}
            - {name: cluster, mountPath: /run/eventd/cluster, readOnly: true}
      containers:
        - name: eventd
          {{- include "eventd.container" . | nindent 10 }}
          command: [/scripts/start]
          args:
            - --listen={{ $any }}:8443
            # Clients cannot use up the connections of this port.
            - --probe-listen={{ $any }}:8081
            - --plain-listen=127.0.0.1:8080
            {{- if $ingress.enabled }}
            - --allow-origin={{ $url }}
            {{- $url = print "https://" $ingress.host }}
            {{- end }}
            - --public-url={{ .Values.publicUrl | default $url }}
            {{- if and $ingress.enabled $ingress.trustedProxies }}
            - --trusted-proxy={{ join "," $ingress.trustedProxies }}
            - --proxy-header=x-forwarded-for
            {{- else if or $ingress.enabled .Values.ipv6 }}
            # Many clients share a proxy's address, or an IPv6 /64 network.
            - --connections-per-address-max=16384
            {{- end }}
            - --shards={{ .Values.shards }}
            # With a certificate, eventd also checks its callers.
            - --tls-cert=/run/eventd/tls/tls.crt
            - --tls-key=/run/eventd/tls/tls.key
            - --cluster-listen={{ $any }}:7001
            - --cluster-tls-cert=/run/eventd/cluster/tls.crt
            - --cluster-tls-key=/run/eventd/cluster/tls.key
            - --cluster-tls-ca=/run/eventd/cluster/ca.crt
            {{- if $hasTokens }}
            - --token-auth-file=/run/eventd/tokens/tokens.csv
            {{- end }}
            {{- if .Values.amqp.enabled }}
            - --amqp-listen={{ $any }}:5671
            {{- end }}
            {{- with .Values.amqp.plain }}
            - --amqp-plain-listen={{ $any }}:5672
            {{- end }}
            {{- with .Values.amqp.management }}
            - --amqp-management-listen={{ $any }}:15672
            {{- end }}
            {{- with .Values.amqp.definitionsSecret }}
            - --amqp-definitions=/run/eventd/amqp/definitions.json
            {{- end }}
            {{- range .Values.allowTargets }}
            - {{ print "--allow-target=" . | quote }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            {{- include "eventd.env" . | nindent 12 }}
            - name: EVENTD_PEERS
              value: {{ join "," $peers }}
            # In this container, eventctl is the administrator.
            - {name: EVENTD_SERVER, value: "http://127.0.0.1:8080"}
            - name: EVENTD_TOKEN_FILE
              value: /var/lib/eventd/data/access/admin.token
            {{- $memory := toString ((.Values.resources).requests).memory }}
            {{- $from512Mi := "^([1-9][0-9]*([.][0-9]+)?Gi?|(51[2-9]|5[2-9][0-9]|[6-9][0-9]{2}|[0-9]{4,})Mi)$" }}
            {{- if and (regexMatch $from512Mi $memory) (not ((.Values.resources).limits).memory) }}
            - {name: EVENTD_MEMORY_BYTES_MAX, value: {{ quote $memory }}}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: https, containerPort: 8443}
            - {name: probes, containerPort: 8081}
            - {name: cluster, containerPort: 7001}
            {{- if .Values.amqp.enabled }}
            - {name: amqps, containerPort: 5671}
            {{- end }}
            {{- with .Values.amqp.plain }}
            - {name: amqp, containerPort: 5672}
            {{- end }}
            {{- with .Values.amqp.management }}
            - {name: management, containerPort: 15672}
            {{- end }}
          # Opening large data takes its time, so this waits for ten minutes.
          startupProbe:
            httpGet: {port: probes, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            httpGet: {port: probes, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # It passes once the node has the objects and knows all leaders. It
          # also passes on a full disk, so that you can still make room.
          readinessProbe:
            httpGet: {port: probes, path: /readyz/balancer}
            periodSeconds: 2
            timeoutSeconds: 2
          {{- if gt (int .Values.replicas) 1 }}
          lifecycle:
            preStop:
              exec:
                # The command timeout also ends a request that hangs.
                command:
                  - sh
                  - -c
                  - timeout {{ .Values.preStopSeconds }} eventctl cluster
                    safe-to-stop "${POD_NAME##*-}" --wait --timeout 86400
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/eventd}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            {{- range compact $secrets }}
            - {name: {{ . }}, mountPath: /run/eventd/{{ . }}, readOnly: true}
            {{- end }}
            {{- with .Values.amqp.definitionsSecret }}
            - {name: amqp, mountPath: /run/eventd/amqp, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        # 365 is the mode 0555, and 288 is 0440.
        - name: scripts
          configMap: {name: {{ $name }}-scripts, defaultMode: 365}
        # With "optional", a Pod without its Secret fails and says why.
        {{- range compact $secrets }}
        - name: {{ . }}
          secret:
            secretName: {{ include "eventd.secret" (list $ .) }}
            defaultMode: 288
            optional: true
        {{- end }}
        {{- with .Values.amqp.definitionsSecret }}
        - name: amqp
          secret: {secretName: {{ quote . }}, defaultMode: 288, optional: true}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- /* The released manifest has no annotation. */}}
        {{- if ne (include "eventd.layout" .) "3 replicas, 8 shards" }}
        # Kubernetes refuses changes here, so no upgrade drops voters unnoticed.
        annotations:
          eventd.dev/layout: {{ include "eventd.layout" . }}
        {{- end }}
      spec: {{- include "eventd.claim" .Values.storage | nindent 8 }}
