# This file comes before the one with the Channel, and the Service has no Pods:
# its annotation says where it is.
apiVersion: messaging.knative.dev/v1
kind: Subscription
metadata:
  name: billing
spec:
  channel:
    apiVersion: messaging.knative.dev/v1
    kind: Channel
    name: orders
  subscriber:
    ref:
      apiVersion: v1
      kind: Service
      name: billing
  delivery:
    retry: 30 # The event of the test is never given up, however slowly that runs.
    backoffPolicy: exponential
    backoffDelay: PT0.5S
---
apiVersion: v1
kind: Service
metadata:
  name: billing
  annotations:
    eventd.dev/url: http://127.0.0.1:9/
spec:
  selector:
    app: billing
  ports:
  - port: 80
