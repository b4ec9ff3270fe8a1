apiVersion: eventing.knative.dev/v1alpha1
kind: KafkaSink
metadata: {namespace: demo, name: payments}
spec:
  bootstrapServers: ["127.0.0.1:9092"]
  topic: payments
  numPartitions: 1
---
apiVersion: messaging.knative.dev/v1
kind: Channel
metadata: {namespace: demo, name: payments}
---
apiVersion: sources.knative.dev/v1
kind: KafkaSource
metadata: {namespace: demo, name: payments}
spec:
  bootstrapServers: ["127.0.0.1:9092"]
  topics: [payments]
  initialOffset: earliest
  sink:
    ref: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: payments}
