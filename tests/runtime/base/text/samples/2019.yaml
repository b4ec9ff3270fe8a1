# In the style of the samples of 2019: objects of many kinds in one file, with
# what only a cluster needs.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: watcher
  namespace: default
---
apiVersion: rbac.authorization.k8s.io/v1beta1
kind: ClusterRole
metadata:
  name: watcher:events
rules:
- apiGroups: [""]
  resources: [events]
  verbs: [get, list, watch]
- nonResourceURLs: [/healthz]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1beta1
kind: ClusterRoleBinding
metadata:
  name: watcher:events
subjects:
- kind: ServiceAccount
  name: watcher
  namespace: default
roleRef:
  kind: ClusterRole
  name: watcher:events
  apiGroup: rbac.authorization.k8s.io
---
apiVersion: v1
kind: Secret
metadata:
  name: cloud-key
type: Opaque
data:
  key.json: |
    eyJ0eXBlIjogImFjY291
    bnQifQ==
---
apiVersion: eventing.knative.dev/v1alpha1
kind: ClusterChannelProvisioner
metadata:
  name: kafka
spec: {}
---
apiVersion: eventing.knative.dev/v1alpha1
kind: Channel
metadata:
  name: clicks
spec:
  provisioner:
    apiVersion: eventing.knative.dev/v1alpha1
    kind: ClusterChannelProvisioner
    name: in-memory-channel
---
apiVersion: eventing.knative.dev/v1alpha1
kind: Channel
metadata:
  name: clicks-in-kafka
spec:
  provisioner:
    apiVersion: eventing.knative.dev/v1alpha1
    kind: ClusterChannelProvisioner
    name: kafka
  arguments:
    NumPartitions: 3
---
# Each click is passed on as it is.
apiVersion: eventing.knative.dev/v1alpha1
kind: Subscription
metadata:
  name: copy
spec:
  channel:
    apiVersion: eventing.knative.dev/v1alpha1
    kind: Channel
    name: clicks
  reply:
    channel:
      apiVersion: eventing.knative.dev/v1alpha1
      kind: Channel
      name: clicks-in-kafka
---
apiVersion: eventing.knative.dev/v1alpha1
kind: Subscription
metadata:
  name: print
  namespace: default
spec:
  channel:
    apiVersion: eventing.knative.dev/v1alpha1
    kind: Channel
    name: clicks
  subscriber:
    ref:
      apiVersion: serving.knative.dev/v1alpha1
      kind: Service
      name: printer
---
apiVersion: serving.knative.dev/v1alpha1
kind: Service
metadata:
  name: printer
spec:
  runLatest:
    configuration:
      revisionTemplate:
        spec:
          container:
            image: registry.example/printer@sha256:0123
