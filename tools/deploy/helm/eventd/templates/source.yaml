{{- /*
Copyright 2026 The eventd authors.
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- with (.Values.apiServerSource).rules }}
{{- $name := print (include "eventd.name" $) "-source" }}
{{- $role := print $.Release.Namespace ":" $name }}
# A secured eventd never lends the token of its Pod to a source. So sources get
# an account of their own, whose token the operator copies into eventd.
apiVersion: v1
kind: ServiceAccount
{{ include "eventd.metadata" (list $ "-source") }}
---
apiVersion: v1
kind: Secret
{{ include "eventd.metadata" (list $ "-source") }}
  annotations: {kubernetes.io/service-account.name: {{ $name }}}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ quote $role }}}
rules: {{ toJson . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: {{ quote $role }}}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ quote $role }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ quote $.Release.Namespace }}
{{- end }}
