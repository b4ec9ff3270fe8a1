# A subscriber that checks signatures. KEY stands for 32 random bytes in base64.
apiVersion: v1
kind: Secret
metadata:
  namespace: demo
  name: deploys-keys
stringData:
  key: whsec_KEY
---
apiVersion: messaging.knative.dev/v1
kind: Subscription
metadata:
  namespace: demo
  name: deploys
  annotations:
    eventd.dev/signing-secret: deploys-keys
spec:
  channel:
    apiVersion: messaging.knative.dev/v1
    kind: Channel
    name: github
  subscriber:
    uri: http://127.0.0.1:9103/
