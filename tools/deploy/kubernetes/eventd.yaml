# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# A cluster of three nodes for Kubernetes 1.27 or newer. It needs the Secrets
# eventd-tls and eventd-cluster: see docs/how-to/kubernetes.md.
# Generated from the chart by tests/kubernetes/chart --write.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: eventd
  labels:
    app.kubernetes.io/name: eventd
    app.kubernetes.io/instance: "eventd"
    app.kubernetes.io/version: "0.15.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: eventd}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: eventd-scripts
  labels:
    app.kubernetes.io/name: eventd
    app.kubernetes.io/instance: "eventd"
    app.kubernetes.io/version: "0.15.0"
data:
  await-restore: |
    #!/bin/bash
    #
    # Holds an empty node 1 back for a restore. No cluster is founded without it.
    # It never restores by itself, so a lost volume cannot bring old data back.
    set -u
    [[ ${WAIT-} = true && $POD_NAME = *-1 && ! -d $EVENTD_DATA_DIR ]] || exit 0
    trap 'exit 1' TERM
    [ ! -e /scripts/transfer.cjs ] || node /scripts/transfer.cjs receive &
  
    echo "waiting for: kubectl -n $POD_NAMESPACE exec -i $POD_NAME -c restore" \
      "-- /scripts/restore <FILE"
    until [ -d "$EVENTD_DATA_DIR" ]; do
      # The Service has only ready nodes. They answer, or refuse us with code 4.
      timeout 5 eventctl --server "https://${POD_NAME%-1}.$POD_NAMESPACE.svc" \
        --ca /run/eventd/tls/ca.crt cluster &>/dev/null
      case $? in
        0 | 4) echo "the cluster runs, so this node joins it" && exit ;;
      esac
      sleep 1
    done
    # The sender needs its answer before this container ends.
    flock "$EVENTD_DATA_DIR.lock" sleep 2
  restore: |
    #!/bin/bash
    #
    # Restores the backup on standard input, while await-restore waits.
    set -eu
    exec 9>"$EVENTD_DATA_DIR.lock"
    flock 9
    if [ -d "$EVENTD_DATA_DIR" ]; then
      echo "this node has data, and a restore overwrites nothing" >&2
      exit 1
    fi
    rm -rf "$EVENTD_DATA_DIR.new"
    eventd --data-dir "$EVENTD_DATA_DIR.new" --restore - --restore-only
    touch "$EVENTD_DATA_DIR.alone"
    mv -T "$EVENTD_DATA_DIR.new" "$EVENTD_DATA_DIR"
    sync --file-system "$EVENTD_DATA_DIR"
  start: |
    #!/bin/bash
    #
    # Starts a node with these arguments.
    set -eu
    id=${POD_NAME##*-}
  
    fail() {
      echo "$1: see docs/how-to/kubernetes.md" >&2
      exit 2
    }
  
    # Waits first, because the node is only just starting.
    retry() {
      until sleep 3 && "$@"; do :; done
    }
  
    for folder in /run/eventd/{tls,cluster,tokens}; do
      [[ ! -d $folder || $(ls "$folder") ]] \
        || fail "the Secret for $folder is missing"
    done
    [[ ,$EVENTD_PEERS = *,$id=* ]] || fail "kubectl scale cannot add node $id"
  
    if [ -d /run/eventd/tokens ]; then
      retry eventctl apply -f /scripts/roles.yaml >/dev/null &
    fi
    # A restored node is alone. The mark stays until all others have joined.
    if [ -e "$EVENTD_DATA_DIR.alone" ]; then
      {
        for peer in ${EVENTD_PEERS//,/ }; do
          [[ $peer = 1=* ]] || retry eventctl cluster add "$peer"
        done
        rm "$EVENTD_DATA_DIR.alone"
      } &
    fi
    exec eventd --node-id="$id" "$@"
---
# Clients use this Service.
apiVersion: v1
kind: Service
metadata:
  name: eventd
  labels:
    app.kubernetes.io/name: eventd
    app.kubernetes.io/instance: "eventd"
    app.kubernetes.io/version: "0.15.0"
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: eventd}
  ports:
    - {name: https, port: 443, targetPort: https}
---
# This one gives each node a name, such as eventd-1.eventd-nodes.
apiVersion: v1
kind: Service
metadata:
  name: eventd-nodes
  labels:
    app.kubernetes.io/name: eventd
    app.kubernetes.io/instance: "eventd"
    app.kubernetes.io/version: "0.15.0"
spec:
  clusterIP: None
  # No node is ready before it has found the others.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: eventd}
  ports:
    - {name: cluster, port: 7001, targetPort: cluster}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: eventd
  labels:
    app.kubernetes.io/name: eventd
    app.kubernetes.io/instance: "eventd"
    app.kubernetes.io/version: "0.15.0"
spec:
  serviceName: eventd-nodes
  replicas: 3
  # The number of a Pod is its --node-id, and those begin at 1.
  ordinals: {start: 1}
  # The first node cannot become ready alone.
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels: {app.kubernetes.io/name: eventd}
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: eventd
        app.kubernetes.io/name: eventd
      annotations:
        kubectl.kubernetes.io/default-container: eventd
    spec:
      # These links are variables such as EVENTD_PORT, which look like settings.
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      automountServiceAccountToken: false
      # After preStop come the 7 s of --shutdown-delay, and 30 s for the stop.
      terminationGracePeriodSeconds: 100
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: eventd}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: eventd}
      initContainers:
        - name: restore
          image: localhost/eventd:0.15.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          command: [/scripts/await-restore]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # The root of a volume may have lost+found, and belongs to root.
            - {name: EVENTD_DATA_DIR, value: /var/lib/eventd/data}
            - name: WAIT
              valueFrom:
                configMapKeyRef:
                  {name: eventd-restore, key: wait, optional: true}
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/eventd}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            - {name: tls, mountPath: /run/eventd/tls, readOnly: true}
            - {name: cluster, mountPath: /run/eventd/cluster, readOnly: true}
      containers:
        - name: eventd
          image: localhost/eventd:0.15.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          command: [/scripts/start]
          args:
            - --listen=0.0.0.0:8443
            # Clients cannot use up the connections of this port.
            - --probe-listen=0.0.0.0:8081
            - --plain-listen=127.0.0.1:8080
            - --public-url=https://eventd.$(POD_NAMESPACE).svc
            - --shards=8
            # With a certificate, eventd also checks its callers.
            - --tls-cert=/run/eventd/tls/tls.crt
            - --tls-key=/run/eventd/tls/tls.key
            - --cluster-listen=0.0.0.0:7001
            - --cluster-tls-cert=/run/eventd/cluster/tls.crt
            - --cluster-tls-key=/run/eventd/cluster/tls.key
            - --cluster-tls-ca=/run/eventd/cluster/ca.crt
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # The root of a volume may have lost+found, and belongs to root.
            - {name: EVENTD_DATA_DIR, value: /var/lib/eventd/data}
            - name: EVENTD_PEERS
              value: 1=eventd-1.eventd-nodes:7001,2=eventd-2.eventd-nodes:7001,3=eventd-3.eventd-nodes:7001
            # In this container, eventctl is the administrator.
            - {name: EVENTD_SERVER, value: "http://127.0.0.1:8080"}
            - name: EVENTD_TOKEN_FILE
              value: /var/lib/eventd/data/access/admin.token
            - {name: EVENTD_MEMORY_BYTES_MAX, value: "1Gi"}
          ports:
            - {name: https, containerPort: 8443}
            - {name: probes, containerPort: 8081}
            - {name: cluster, containerPort: 7001}
          # Opening large data takes its time, so this waits for ten minutes.
          startupProbe:
            httpGet: {port: probes, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            httpGet: {port: probes, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # It passes once the node has the objects and knows all leaders. It
          # also passes on a full disk, so that you can still make room.
          readinessProbe:
            httpGet: {port: probes, path: /readyz/balancer}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                # The command timeout also ends a request that hangs.
                command:
                  - sh
                  - -c
                  - timeout 60 eventctl cluster
                    safe-to-stop "${POD_NAME##*-}" --wait --timeout 86400
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/eventd}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            - {name: tls, mountPath: /run/eventd/tls, readOnly: true}
            - {name: cluster, mountPath: /run/eventd/cluster, readOnly: true}
      volumes:
        # 365 is the mode 0555, and 288 is 0440.
        - name: scripts
          configMap: {name: eventd-scripts, defaultMode: 365}
        # With "optional", a Pod without its Secret fails and says why.
        - name: tls
          secret:
            secretName: eventd-tls
            defaultMode: 288
            optional: true
        - name: cluster
          secret:
            secretName: eventd-cluster
            defaultMode: 288
            optional: true
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
