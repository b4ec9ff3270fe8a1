apiVersion: messaging.knative.dev/v1
kind: Channel
metadata:
  namespace: demo
  name: jobs
---
apiVersion: eventd.dev/v1
kind: Group
metadata:
  namespace: demo
  name: workers
---
apiVersion: messaging.knative.dev/v1
kind: Subscription
metadata:
  namespace: demo
  name: jobs-workers
  annotations:
    eventd.dev/mode: shared
    eventd.dev/start: earliest
spec:
  channel: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: jobs}
  subscriber:
    ref: {apiVersion: eventd.dev/v1, kind: Group, name: workers}
