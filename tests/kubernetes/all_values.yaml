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
ipv6: true
ingress:
  enabled: true
  className: nginx
  host: events.example.com
  tlsSecret: acme
  trustedProxies: [10.1.0.0/24, "fd00::/64"]
apiServerSource:
  enabled: true
  rules: [{apiGroups: [""], resources: [pods], verbs: [get, list, watch]}]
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
