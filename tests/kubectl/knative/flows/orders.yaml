apiVersion: eventing.knative.dev/v1
kind: Broker
metadata:
  name: shop
  annotations:
    eventd.dev/event-types: "true"
---
apiVersion: eventing.knative.dev/v1
kind: Trigger
metadata:
  name: paid
spec:
  broker: shop
  filter:
    attributes: {type: order.paid}
  subscriber:
    ref: {apiVersion: flows.knative.dev/v1, kind: Sequence, name: checkout}
---
apiVersion: flows.knative.dev/v1
kind: Sequence
metadata:
  name: checkout
spec:
  channelTemplate: {apiVersion: messaging.knative.dev/v1, kind: InMemoryChannel}
  steps:
    - ref: {apiVersion: flows.knative.dev/v1, kind: Parallel, name: notify}
---
apiVersion: flows.knative.dev/v1
kind: Parallel
metadata:
  name: notify
spec:
  branches:
    - subscriber:
        ref: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: mails}
---
apiVersion: eventing.knative.dev/v1beta3
kind: EventType
metadata:
  name: refund
spec:
  reference: {apiVersion: eventing.knative.dev/v1, kind: Broker, name: shop}
  attributes:
    - {name: type, value: order.refunded, required: true}
    - {name: source, value: /bank, required: true}
