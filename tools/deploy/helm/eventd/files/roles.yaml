# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# These objects are for eventd, not for Kubernetes. Their users are those of
# tokens.csv.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: chart-metrics}
rules: [{nonResourceURLs: [/metrics], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: chart-metrics}
roleRef:
  {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: chart-metrics}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: chart-metrics}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: chart-backup}
rules: [{apiGroups: [eventd.dev], resources: [backups], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: chart-backup}
roleRef:
  {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: chart-backup}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: chart-backup}
