# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Runs the Pods of the namespace eventd in podman, in place of a kubelet.

A hosts file stands in for the DNS, a folder for each volume, and a proxy for
the Service eventd. Each new Pod gets a new address. No container is restarted.
"""

import base64
import itertools
import os
import re
import select
import shlex
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from typing import Any

from control_plane import SERVICE, api, sh

PREFIX = f"eventd-test-{os.getpid()}"
# Probes do not check certificates.
PROBE_TLS = ssl._create_unverified_context()
# These two commands of kubectl would need a real kubelet.
KUBECTL = r"""
kubectl() {
  [[ $3 = exec || $3 = logs ]] || { command kubectl "$@"; return; }
  local verb=$3 pod container=eventd
  shift 3
  while [[ $# != 0 && $1 != -- ]]; do
    case $1 in
      -i) verb='exec -i' ;;
      -c) container=$2 && shift ;;
      deploy/*) container=files pod=$(command kubectl get pods -o name \
        -l app.kubernetes.io/name=${1#*/}) ;;
      *) pod=$1 ;;
    esac
    shift
  done
  podman $verb PREFIX-${pod#*/}-$container "${@:2}"
}
""".replace("PREFIX", PREFIX)


def files_of(kind: str, name: str) -> dict[str, str]:
    data = api(f"{kind}/{name}").get("data", {})
    return {key: base64.b64decode(text).decode() if kind == "secrets" else text
            for key, text in data.items()}


def background(work: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


class Pod(threading.Thread):
    def __init__(self, kubelet: "Kubelet", pod: Any, number: int) -> None:
        super().__init__(name=pod["metadata"]["name"])
        self.kubelet, self.spec, self.number = kubelet, pod["spec"], number
        self.uid = pod["metadata"]["uid"]
        self.address = f"10.77.0.{number}"
        self.network = f"{PREFIX}-{number}"
        self.log = Path(f"pod-{number}-{self.name}.log")
        self.deleted = threading.Event()
        self.ready = False
        self.pre_stop = ""
        self.exit_code: int | None = None

    def port(self, name: str) -> int:
        return next(port["containerPort"] for port
                    in self.spec["containers"][0]["ports"]
                    if port["name"] == name)

    def folder(self, volume: Any) -> Path:
        if source := volume.get("persistentVolumeClaim"):
            claim = api(f"persistentvolumeclaims/{source['claimName']}/status",
                        "PATCH", {"status": {"phase": "Bound"}})
            path = Path(claim["metadata"]["uid"])
            # Some storage drivers change all modes at each start.
            sh(f"mkdir -p {path}/lost+found; chmod -R g+rwX {path}")
        else:
            if source := volume.get("secret"):
                files = files_of("secrets", source["secretName"])
                assert files or source.get("optional")
            elif source := volume.get("configMap"):
                files = files_of("configmaps", source["name"])
            elif volume["name"].startswith("kube-api-access"):
                source = volume["projected"]
                files = {"ca.crt": Path("api.crt").read_text(), "token": sh(
                    "kubectl create token " + self.spec["serviceAccountName"])}
            else:
                source = volume["projected"]
                files = {item["path"]: files_of(
                    "secrets", part["secret"]["name"])[item["key"]]
                    for part in source["sources"]
                    for item in part["secret"]["items"]}
            path = Path(self.uid, volume["name"])
            (path / "..data").mkdir(parents=True)
            for name, text in files.items():
                (path / name).symlink_to("..data/" + name)
                (path / name).write_text(text)
                (path / name).chmod(source["defaultMode"])
        sh(f"chgrp -R {self.spec['securityContext']['fsGroup']} {path}")
        return path.resolve()

    def value(self, variable: Any) -> str:
        if "value" in variable:
            return variable["value"]
        if source := variable["valueFrom"].get("configMapKeyRef"):
            return files_of("configmaps", source["name"]).get(source["key"], "")
        fields = {"metadata.name": self.name, "metadata.namespace": "eventd",
                  "status.podIP": self.address}
        return fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]

    def command(self, container: Any, folders: dict[str, Path]) -> list[str]:
        env = {x["name"]: self.value(x) for x in container.get("env", [])}
        env.update(KUBERNETES_SERVICE_HOST=SERVICE,
                   KUBERNETES_SERVICE_PORT="6443")
        words = [re.sub(r"\$\((\w+)\)", lambda x: env.get(x[1], x[0]), word)
                 for word in container["command"] + container.get("args", [])]
        user = self.spec["securityContext"]
        return [
            "--pull=never", "--no-hosts", "--dns=none", "--no-healthcheck",
            f"--network=ns:/run/netns/{self.network}", "--http-proxy=false",
            f"--volume={Path.cwd()}/hosts:/etc/hosts:ro", "--read-only",
            f"--volume={Path.cwd()}/nsswitch.conf:/etc/nsswitch.conf:ro",
            "--read-only-tmpfs=false", "--image-volume=ignore",
            "--cap-drop=ALL", "--security-opt=no-new-privileges",
            f"--user={user['runAsUser']}:{user['runAsGroup']}",
            "--workdir=" + container.get("workingDir", "/"),
            *(f"--volume={folders[x['name']]}:{x['mountPath']}"
              + (":ro" if x.get("readOnly") else "")
              for x in container.get("volumeMounts", [])),
            *(f"--env={name}={value}" for name, value in env.items()),
            *self.kubelet.options, "--entrypoint", words[0],
            self.kubelet.image, *words[1:]]

    def passes(self, probe: Any) -> bool:
        address = f"{self.address}:{self.port(probe['httpGet']['port'])}"
        server = (HTTPSConnection(address, context=PROBE_TLS)
                  if probe["httpGet"]["scheme"] == "HTTPS"
                  else HTTPConnection(address))
        server.timeout = probe["timeoutSeconds"]
        with suppress(OSError):
            server.request("GET", probe["httpGet"]["path"])
            return server.getresponse().status == 200
        return False

    def report(self, phase: str, ready: bool) -> None:
        self.ready = ready
        api(f"pods/{self.name}/status", "PATCH", {"status": {
            "phase": phase, "conditions": [{
                "type": "Ready", "status": str(ready), "lastTransitionTime":
                time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}]}})

    def stop(self, container: Any, name: str) -> None:
        self.ready = False
        end = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        if self.kubelet.ending.is_set():
            end = 0
        elif hooks := container.get("lifecycle"):
            hook = shlex.join(hooks["preStop"]["exec"]["command"])
            self.pre_stop = sh(f"podman exec {name} {hook}", check=False)
        left = max(0, int(end - time.monotonic()))
        sh(f"podman stop --ignore --time {left} {name}", check=False)

    def run_container(self, container: Any, folders: dict[str, Path]) -> int:
        name = f"{PREFIX}-{self.name}-{container['name']}"
        sh(f"podman create --rm --name {name} "
           + shlex.join(self.command(container, folders)))
        with self.log.open("a") as log:
            process = subprocess.Popen(["podman", "start", "--attach", name],
                                       stdout=log, stderr=log)
        while process.poll() is None:
            if self.deleted.wait(1):
                self.stop(container, name)
                with suppress(subprocess.TimeoutExpired):
                    process.wait(10)
            elif container in self.spec["containers"]:
                ready = all(self.passes(container[key]) for key in container
                            if key.endswith("Probe"))
                if ready != self.ready:
                    self.report("Running", ready)
        return process.returncode

    def run(self) -> None:
        api(f"pods/{self.name}/binding", "POST",
            {"metadata": {"name": self.name}, "target": {"name": "machine"}})
        sh(f"""ip netns add {self.network}
          ip link add to{self.number} up master switch type veth \
            peer eth0 netns {self.network}
          ip -n {self.network} link set lo up
          ip -n {self.network} link set eth0 up
          ip -n {self.network} address add {self.address}/24 dev eth0""")
        try:
            folders = {x["name"]: self.folder(x)
                       for x in self.spec.get("volumes", [])}
            for container in (self.spec.get("initContainers", [])
                              + self.spec["containers"]):
                if code := self.run_container(container, folders):
                    break
            self.exit_code = code
            phase = "Failed" if code else "Succeeded"
            is_job = self.spec["restartPolicy"] == "Never"
            self.report(phase if is_job else "Running", False)
            self.deleted.wait()
        finally:
            sh(f"ip netns delete {self.network}")
        api("pods/" + self.name, "DELETE", {"gracePeriodSeconds": 0})


class Kubelet(threading.Thread):
    def __init__(self, image: str, options: list[str]) -> None:
        super().__init__()
        self.image, self.options = image, options
        self.pods: dict[str, Pod] = {}  # The latest of each name.
        self.ending = threading.Event()
        Path("hosts").touch()
        Path("nsswitch.conf").write_text("hosts: files\n")
        sh(f"""ip link add switch address 02:00:00:00:00:01 up type bridge
          ip address add {SERVICE}/24 dev switch""")
        for port in 443, 5671:
            background(self.accept, socket.create_server((SERVICE, port)))

    def accept(self, listener: socket.socket) -> None:
        while True:
            background(self.forward, listener.accept()[0])

    def forward(self, client: socket.socket) -> None:
        with client, suppress(OSError, StopIteration):
            pod = next(pod for pod in list(self.pods.values())
                       if pod.ready and "subdomain" in pod.spec)
            port = next(pod.port(x["targetPort"])
                        for x in api("services/eventd")["spec"]["ports"]
                        if x["port"] == client.getsockname()[1])
            with socket.create_connection((pod.address, port)) as server:
                while True:
                    sender = select.select([client, server], [], [])[0][0]
                    if not (data := sender.recv(65536)):
                        return
                    (server if sender is client else client).sendall(data)

    def write_hosts(self) -> None:
        lines = ["127.0.0.1 localhost", f"{SERVICE} eventd.eventd.svc"]
        lines += [f"{pod.address} {name}.{pod.spec['subdomain']}"
                  for name, pod in self.pods.items()
                  if "subdomain" in pod.spec and pod.is_alive()]
        # A reader must never find the file empty, so it keeps its size.
        with open("hosts", "r+") as hosts:
            hosts.write("\n".join(lines).ljust(2000, "\n"))

    def run(self) -> None:
        numbers = itertools.count(1)
        while not self.ending.wait(0.5):
            for item in api("pods")["items"]:
                if "nodeSelector" in item["spec"]:
                    continue
                pod = self.pods.get(item["metadata"]["name"])
                if not pod or pod.uid != item["metadata"]["uid"]:
                    pod = Pod(self, item, next(numbers))
                    self.pods[pod.name] = pod
                    pod.start()
                if "deletionTimestamp" in item["metadata"]:
                    pod.deleted.set()
            self.write_hosts()

    def close(self) -> None:
        self.ending.set()
        self.join()
        for pod in self.pods.values():
            pod.deleted.set()
        for pod in self.pods.values():
            pod.join()
