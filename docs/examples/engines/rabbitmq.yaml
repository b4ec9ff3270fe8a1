apiVersion: v1
kind: Secret
metadata: {namespace: demo, name: rabbit}
stringData: {uri: "amqp://127.0.0.1:5672", username: guest, password: guest}
---
apiVersion: messaging.knative.dev/v1
kind: Channel
metadata: {namespace: demo, name: jobs}
---
apiVersion: sources.knative.dev/v1alpha1
kind: RabbitmqSource
metadata: {namespace: demo, name: jobs}
spec:
  rabbitmqClusterReference: {connectionSecret: {name: rabbit}}
  rabbitmqResourcesConfig: {exchangeName: jobs, queueName: jobs}
  sink:
    ref: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: jobs}
---
apiVersion: eventd.dev/v1
kind: RabbitmqSink
metadata: {namespace: demo, name: jobs}
spec:
  rabbitmqClusterReference: {connectionSecret: {name: rabbit}}
  exchange: jobs
