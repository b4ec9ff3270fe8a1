apiVersion: messaging.knative.dev/v1
kind: Channel
metadata:
  name: clock
  namespace: demo
---
apiVersion: sources.knative.dev/v1
kind: PingSource
metadata:
  name: clock
  namespace: demo
spec:
  schedule: "* * * * * *"
  contentType: application/json
  data: '{"tick": true}'
  sink:
    ref:
      apiVersion: messaging.knative.dev/v1
      kind: Channel
      name: clock
