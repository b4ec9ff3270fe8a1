apiVersion: messaging.knative.dev/v1
kind: KafkaChannel
metadata: {namespace: demo, name: orders}
spec:
  numPartitions: 3
  replicationFactor: 1
  retentionDuration: P7D
---
apiVersion: messaging.knative.dev/v1
kind: Subscription
metadata: {namespace: demo, name: orders}
spec:
  channel: {apiVersion: messaging.knative.dev/v1, kind: KafkaChannel, name: orders}
  subscriber: {uri: "http://127.0.0.1:9101/"}
