# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# The manifest of release 0.8.0. The current one must apply over it.

apiVersion: v1
kind: Service
metadata:
  name: eventd
spec:
  selector: {app.kubernetes.io/name: eventd}
  ports:
    - {name: https, port: 443, targetPort: https}
---
apiVersion: v1
kind: Service
metadata:
  name: eventd-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: eventd}
  ports:
    - {name: cluster, port: 7001, targetPort: cluster}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: eventd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: eventd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: eventd
spec:
  serviceName: eventd-nodes
  replicas: 3
  ordinals: {start: 1}
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels: {app.kubernetes.io/name: eventd}
  template:
    metadata:
      labels: {app.kubernetes.io/name: eventd}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: eventd}
      containers:
        - name: eventd
          image: localhost/eventd:0.8.0
          command:
            - sh
            - -ec
            - |
              id=${POD_NAME##*-} peers=
              for n in 1 2 3; do
                [ "$n" = "$id" ] || peers=$peers,$n=eventd-$n.eventd-nodes:7001
              done
              exec eventd --node-id="$id" --peers="${peers#,}" "$@"
            - eventd
          args:
            - --listen=0.0.0.0:8443
            - --public-url=https://eventd.$(POD_NAMESPACE).svc
            - --tls-cert=/run/eventd/tls/tls.crt
            - --tls-key=/run/eventd/tls/tls.key
            - --cluster-listen=$(POD_IP):7001
            - --cluster-tls-cert=/run/eventd/cluster/tls.crt
            - --cluster-tls-key=/run/eventd/cluster/tls.key
            - --cluster-tls-ca=/run/eventd/cluster/ca.crt
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: EVENTD_DATA_DIR
              value: /var/lib/eventd/data
          ports:
            - {name: https, containerPort: 8443}
            - {name: cluster, containerPort: 7001}
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /readyz/balancer}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 500m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/eventd}
            - {name: tls, mountPath: /run/eventd/tls, readOnly: true}
            - {name: cluster, mountPath: /run/eventd/cluster, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: eventd-tls, defaultMode: 288}
        - name: cluster
          secret: {secretName: eventd-cluster, defaultMode: 288}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
