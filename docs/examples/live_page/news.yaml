apiVersion: messaging.knative.dev/v1
kind: Channel
metadata:
  namespace: demo
  name: news
