# Objects that today's Knative knows, with and without a backend in eventd.
apiVersion: v1
kind: Namespace
metadata:
  name: library
  labels:
    team: loans
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: default-ch-webhook
  namespace: library
data:
  default-ch-config: |
    clusterDefault:
      apiVersion: messaging.knative.dev/v1
      kind: InMemoryChannel
binaryData:
  logo.png: iVBORw0KGgo=
immutable: false
---
apiVersion: messaging.knative.dev/v1
kind: InMemoryChannel
metadata:
  name: loans
  namespace: library
  annotations:
    messaging.knative.dev/async-handler: "true"
spec:
  delivery:
    retry: 5
    backoffPolicy: exponential
    backoffDelay: PT0.2S
    deadLetterSink:
      ref:
        apiVersion: v1
        kind: Service
        name: desk
---
apiVersion: messaging.knative.dev/v1beta1
kind: KafkaChannel
metadata:
  name: returns
  namespace: library
spec:
  numPartitions: 10
  replicationFactor: 3
  retentionDuration: PT168H
---
apiVersion: messaging.knative.dev/v1alpha1
kind: NatsJetStreamChannel
metadata:
  name: fines
  namespace: library
spec:
  stream:
    config:
      retention: Limits
      storage: File
      replicas: 1
  consumerConfigTemplate:
    deliverPolicy: New
    maxAckPending: 100
---
apiVersion: messaging.knative.dev/v1
kind: Subscription
metadata:
  name: reminders
  namespace: library
spec:
  channel:
    apiVersion: messaging.knative.dev/v1
    kind: InMemoryChannel
    name: loans
  subscriber:
    ref:
      apiVersion: serving.knative.dev/v1
      kind: Service
      name: reminders
    uri: /loans
  reply:
    ref:
      apiVersion: messaging.knative.dev/v1
      kind: InMemoryChannel
      name: loans
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: reminders
  namespace: library
  annotations:
    eventd.dev/url: http://127.0.0.1:9000
spec:
  template:
    metadata:
      annotations:
        autoscaling.knative.dev/min-scale: "1"
    spec:
      containers:
      - image: registry.example/reminders
        env:
        - name: DAYS
          value: "3"
---
apiVersion: v1
kind: Service
metadata:
  name: desk
  namespace: library
spec:
  selector:
    app: desk
  ports:
  - port: 80
    targetPort: http
  - name: metrics
    port: 9090
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: lender
  namespace: library
rules:
- apiGroups: [messaging.knative.dev]
  resources: [channels/events, inmemorychannels/events]
  resourceNames: [loans]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: lender
  namespace: library
subjects:
- kind: ServiceAccount
  name: desk
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: librarians
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lender
