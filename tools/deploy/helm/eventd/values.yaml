# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# The manual is docs/how-to/kubernetes.md.

# NAME, with which the names of all objects begin. The default is the name of
# the release, with "eventd-" before it unless it begins with "eventd".
fullnameOverride: ""

image:
  repository: localhost/eventd
  tag: ""  # The default is the chart's version.
  pullPolicy: IfNotPresent
imagePullSecrets: []

# An upgrade alone cannot change these three: see the manual.
replicas: 3  # or 5; or 1, without high availability
shards: 8  # Take 15 for five nodes.
storage: {size: 20Gi, className: ""}

# An upgrade is refused while a node is down. Set this if it is the repair.
repair: false

# Hosts, .DOMAINs and networks for deliveries, such as .shop.svc.
allowTargets: []
# The default is the host of the Ingress, or else https://NAME.NAMESPACE.svc.
publicUrl: ""
ipv6: false  # Listen on IPv6 as well as IPv4.
service: {type: ClusterIP, annotations: {}}
amqp:
  enabled: false  # Port 5671, with TLS.
  plain: false  # Port 5672. It checks logins, but does not encrypt them.
  management: false  # RabbitMQ's API at 15672; with TLS, unless plain is on.
  definitionsSecret: ""  # A Secret with the key definitions.json.

ingress:
  enabled: false
  className: ""
  host: ""
  tlsSecret: ""  # The certificate for that host. The default is NAME-ingress.
  # The networks of the controller, whose X-Forwarded-For eventd then believes.
  trustedProxies: []
  # The backend has TLS. WebSockets and streams last long, and bodies are large.
  annotations:
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    haproxy.org/server-ssl: "true"

apiServerSource:
  # Mounts the Pod's token, so that sources watch Kubernetes instead of eventd.
  enabled: false
  # Creates the ServiceAccount NAME-source, with these rules in all namespaces.
  rules: []

# The names of your Secrets, if they are not NAME-tls and so on.
secrets:
  tls: ""
  cluster: ""
  tokens: ""
  # Helm refuses to install without them. Turn this off if they come later.
  check: true

certManager:
  enabled: false
  # Signs the certificate that clients check, and must supply ca.crt. The
  # default is a new authority. The nodes always get a separate one.
  issuerRef: {}
  extraDnsNames: []
  clusterDomain: cluster.local

# A PodMonitor and a PrometheusRule.
monitoring:
  enabled: false
  labels: {}  # Those that your Prometheus selects.
  disabledAlerts: []

backup:
  enabled: false
  schedule: 17 2 * * *
  timeZone: Etc/UTC
  keep: 7
  timeoutSeconds: 21600
  # It needs room for one backup more than it keeps.
  storage: {size: 100Gi, className: ""}
  existingClaim: ""
  resources:
    requests: {cpu: 10m, memory: 32Mi}

# A Pod waits at most this long until the cluster can do without it.
preStopSeconds: 60
# A new Pod counts as available once it has been ready for this long. Older
# versions of Kubernetes ignore this in upgrades, so rely on preStopSeconds.
minReadySeconds: 30

# With "required", a Pod waits until there is such a place.
spread: {hosts: preferred, zones: preferred}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# The rest is only for the nodes.
# eventd stays within the memory limit. Without one, it stays within the request,
# if that is a whole number of Mi or Gi, and at least 512Mi.
resources:
  requests: {cpu: 500m, memory: 1Gi}
serviceAccountName: ""
podLabels: {}
podAnnotations: {}
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
