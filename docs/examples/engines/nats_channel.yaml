apiVersion: messaging.knative.dev/v1alpha1
kind: NatsJetStreamChannel
metadata: {namespace: demo, name: clicks}
spec:
  stream:
    config: {maxAge: 24h}
---
apiVersion: messaging.knative.dev/v1
kind: Subscription
metadata: {namespace: demo, name: clicks}
spec:
  channel: {apiVersion: messaging.knative.dev/v1alpha1, kind: NatsJetStreamChannel, name: clicks}
  subscriber: {uri: "http://127.0.0.1:9101/"}
