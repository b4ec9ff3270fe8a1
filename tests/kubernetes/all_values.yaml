# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Takes the branches of the templates that the defaults leave out.
replicas: 5
shards: 15
storage: {className: fast}
imagePullSecrets: [{name: pull}]
allowTargets: ["*"]
publicUrl: https://events.example.com
service: {type: LoadBalancer, annotations: {a: b}}
amqp: {enabled: true, plain: true, management: true}
secrets: {tokens: eventd-tokens}
certManager: {enabled: true, issuerRef: {kind: ClusterIssuer, name: company}}
monitoring: {enabled: true, labels: {a: b}, disabledAlerts: [EventdDown]}
backup: {enabled: true, existingClaim: mine}
spread: {hosts: required, zones: required}
nodeSelector: {pool: other}
tolerations: [{operator: Exists}]
serviceAccountName: default
podLabels: {a: b}
podAnnotations: {a: b}
extraArgs: [--log-format=json]
extraEnv: [{name: EVENTD_LOG_LEVEL, value: debug}]
extraVolumes: [{name: more, emptyDir: {}}]
extraVolumeMounts: [{name: more, mountPath: /more}]
