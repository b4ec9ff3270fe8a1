# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# For eventd. It watches the ConfigMaps of all namespaces of Kubernetes.
apiVersion: sources.knative.dev/v1
kind: ApiServerSource
metadata: {name: maps}
spec:
  serviceAccountName: kubernetes
  namespaceSelector: {}
  resources: [{apiVersion: v1, kind: ConfigMap}]
  sink:
    ref: {apiVersion: messaging.knative.dev/v1, kind: Channel, name: maps}
