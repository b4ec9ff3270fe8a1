apiVersion: messaging.knative.dev/v1
kind: Channel
metadata:
  name: orders
  namespace: prod
  labels: {app.kubernetes.io/part-of: shop, tier: "1"}
  annotations:
    eventd.dev/retention-age: P1DT12H
    eventd.dev/retention-bytes: "1073741824"
    eventd.dev/retention-events: "1000000"
    eventd.dev/dedup-window: PT0S
    eventd.dev/durability: memory
    example.com/note: |
      two
      lines
spec:
  channelTemplate:
    apiVersion: messaging.knative.dev/v1
    kind: InMemoryChannel
    spec: {partitions: 3,}
  delivery:
    retry: 6
    backoffPolicy: linear
    backoffDelay: PT0.25S
    timeout: PT10S
    retryAfterMax: PT1H
    deadLetterSink:
      ref: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: dead}
  subscribers: []
status: {}
