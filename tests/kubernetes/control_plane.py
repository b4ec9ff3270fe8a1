# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Kubernetes' own servers. They need a network namespace of their own."""

import json
import os
import re
import secrets
import ssl
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack
from http.client import HTTPSConnection
from pathlib import Path
from typing import Any

TOKEN = secrets.token_hex(16)
# Pods reach the Service eventd and the API server at this address.
SERVICE = "10.77.0.254"
SERVERS = [
    """etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379
    --advertise-client-urls http://127.0.0.1:2379
    --listen-peer-urls http://127.0.0.1:2380""",
    """kube-apiserver --etcd-servers http://127.0.0.1:2379 --secure-port 6443
    --bind-address 0.0.0.0 --advertise-address 127.0.0.1
    --authorization-mode RBAC
    --endpoint-reconciler-type none --token-auth-file api.csv
    --tls-cert-file api.crt --tls-private-key-file api.key
    --service-account-key-file api.key --service-account-issuer test
    --service-account-signing-key-file api.key""",
    """kube-controller-manager --kubeconfig kubeconfig --secure-port 0
    --leader-elect=false --controllers statefulset,serviceaccount,disruption
    --controllers serviceaccount-token --root-ca-file api.crt
    --service-account-private-key-file api.key
    --controllers deployment,replicaset,job,garbagecollector,pvc-protection"""]


def sh(script: str, check: bool = True) -> str:
    """Returns the output. Without `check`, that includes the errors."""
    done = subprocess.run(
        ["timeout", "600", "bash", "-eo", "pipefail", "-c", script],
        text=True, capture_output=True, stdin=subprocess.DEVNULL)
    if check and done.returncode != 0:
        raise RuntimeError(f"{script}\n{done.stdout}{done.stderr}")
    return done.stdout if check else done.stdout + done.stderr


def until(claim: str, pattern: str, ask: str | Callable[[], object]) -> None:
    end = time.monotonic() + 180
    while True:
        said = sh(ask, check=False) if isinstance(ask, str) else str(ask())
        if re.search(pattern, said, re.S):
            return print("ok:", claim)
        assert time.monotonic() < end, f"not true: {claim}: {said}"
        time.sleep(1)


def api(path: str, method: str = "GET", body: object = None) -> Any:
    """Asks about core objects of the namespace eventd."""
    server = HTTPSConnection(
        "127.0.0.1", 6443, context=ssl.create_default_context(cafile="api.crt"))
    media = "merge-patch+json" if method == "PATCH" else "json"
    server.request(method, "/api/v1/namespaces/eventd/" + path,
                   json.dumps(body) if body else None,
                   {"Authorization": "Bearer " + TOKEN,
                    "Content-Type": "application/" + media})
    return json.load(server.getresponse())


def define(group: str, kind: str) -> None:
    """Lets the API server store an operator's kind, without its schema."""
    plural = kind.lower() + "s"
    sh(f"""kubectl create -f - <<END
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {{name: {plural}.{group}}}
      spec:
        group: {group}
        scope: Namespaced
        names: {{kind: {kind}, plural: {plural}}}
        versions:
        - {{name: v1, served: true, storage: true, schema: {{openAPIV3Schema:
           {{type: object, x-kubernetes-preserve-unknown-fields: true}}}}}}
END""")


def start(cleanup: ExitStack) -> None:
    os.environ["KUBECONFIG"] = str(Path("kubeconfig").resolve())
    sh(f"""ip link set lo up
      openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=api -keyout api.key \
        -out api.crt -addext subjectAltName=IP:127.0.0.1,IP:{SERVICE}
      echo {TOKEN},admin,1,system:masters >api.csv
      kubectl config set-cluster test --server https://127.0.0.1:6443 \
        --certificate-authority api.crt
      kubectl config set-credentials test --token {TOKEN}
      kubectl config set-context test --cluster test --user test \
        --namespace eventd
      kubectl config use-context test""")
    for words in map(str.split, SERVERS):
        with open(words[0] + ".log", "w") as log:
            server = subprocess.Popen(words, stdout=log, stderr=log)
        cleanup.enter_context(server)
        cleanup.callback(server.kill)
        if words[0] == "kube-apiserver":
            until("the API server runs", "^ok", "kubectl get --raw /readyz")
    for kind in "PodMonitor", "PrometheusRule":
        define("monitoring.coreos.com", kind)
    for kind in "Issuer", "Certificate":
        define("cert-manager.io", kind)
