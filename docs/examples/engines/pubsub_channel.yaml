apiVersion: eventing.knative.dev/v1alpha1
kind: Channel
metadata: {namespace: demo, name: cloud}
spec:
  provisioner:
    apiVersion: eventing.knative.dev/v1alpha1
    kind: ClusterChannelProvisioner
    name: gcp-pubsub
