# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Starts eventd, alone or as a cluster, and gives it objects."""

import contextlib
import datetime
import http.client
import json
import signal
import socket
import time

from .stage import (CONNECTED, LISTENING, Failed, cpu_s, free_port, sockets,
                    wait_for)

API = "/apis/messaging.knative.dev/v1/namespaces"


def http_get(address, path):
    """Status and body; status 0 where nobody answers."""
    try:
        with contextlib.closing(
                http.client.HTTPConnection(address, timeout=10)) as link:
            link.request("GET", path)
            answer = link.getresponse()
            return answer.status, answer.read()
    except OSError:
        return 0, b""


class Server:
    """One process that listens at an address."""

    def __init__(self, stage, name, address, argv):
        self.stage, self.name, self.address = stage, name, address
        self.argv = argv
        self.process = None

    @property
    def pid(self):
        return self.process.pid

    @property
    def url(self):
        return f"http://{self.address}"

    def launch(self):
        self.process = self.stage.start(self.argv, f"{self.name}.log")

    def check_alive(self):
        if self.process.poll() is None:
            return True
        log = (self.stage.path / f"{self.name}.log").read_text(errors="replace")
        raise Failed(f"{self.name} ended before it was ready: {log[-600:]!r}")

    def wait_ready(self):
        wait_for(self.name, self.is_ready, self.check_alive, limit_s=600,
                 pause_s=0.002)

    def wait_for_log(self, words: str, times: int) -> None:
        log = self.stage.path / f"{self.name}.log"
        wait_for(self.name, lambda: log.read_text().count(words) >= times,
                 self.check_alive, limit_s=600, pause_s=0.1)

    def start(self):
        self.launch()
        self.wait_ready()
        return self

    def is_ready(self):
        host, port = self.address.split(":")
        with socket.socket() as probe:
            return probe.connect_ex((host, int(port))) == 0

    def stop(self):
        self.stage.stop(self.process)

    def kill(self):
        self.stage.stop(self.process, signal.SIGKILL)


class Eventd(Server):
    """The one launcher of eventd in Python. With `plain`, which is a second
    address, the node speaks TLS at its own and plain HTTP at that one."""

    def __init__(self, stage, bin_dir, io_threads=1, host="127.0.0.1",
                 name="eventd", more=(), file="eventd", plain=None):
        self.bin_dir, self.plain = bin_dir, plain
        self.data = stage.path / f"{name}.data"
        address = f"{host}:{free_port(host)}"
        tls = ["--tls", "--plain-listen", plain] if plain else []
        super().__init__(stage, name, address, [
            bin_dir / file, "--listen", address, "--data-dir", self.data,
            "--log-level", "warn", "--io-threads", io_threads, *tls, *more])

    def is_ready(self):
        if self.plain:
            # The line comes after the administrator's token is written.
            log = self.stage.path / f"{self.name}.log"
            return "ready https" in log.read_text()
        return http_get(self.address, "/readyz")[0] == 200

    def apply(self, manifests, lanes=1):
        """Applies Channels and Subscriptions, several at a time."""
        files = []
        for lane in range(lanes):
            part = manifests[lane::lanes]
            path = self.stage.path / f"manifests{lane}.yaml"
            # The mark makes it YAML: JSON is one document a file.
            path.write_text("".join(f"---\n{json.dumps(x)}\n" for x in part))
            files += [path] if part else []
        running = [self.stage.start(
            [self.bin_dir / "eventctl", "--server", self.url, "apply", "-f",
             file], "apply.log") for file in files]
        if any([child.wait() for child in running]):
            log = (self.stage.path / "apply.log").read_text().splitlines()
            wrong = [x for x in log if x.startswith("error")] or log[-1:]
            raise Failed("eventctl apply: " + " ".join(wrong[:1]))

    def publish_batch(self, events: list[bytes]) -> int:
        """Publishes to default/bench. Returns the number of duplicates."""
        for _ in range(600):
            with contextlib.closing(http.client.HTTPConnection(
                    self.address, timeout=600)) as link:
                link.request(
                    "POST", "/default/bench", b"[%b]" % b",".join(events),
                    {"Content-Type": "application/cloudevents-batch+json"})
                answer = link.getresponse()
                text = answer.read()
            if answer.status not in (429, 503):
                break
            time.sleep(0.1)
        if answer.status != 202:
            raise Failed(f"a publish got {answer.status}: {text!r}")
        return int(answer.getheader("Eventd-Duplicates", "0"))

    def metric(self, name: str) -> float:
        """Returns 0 if this build does not have the metric."""
        lines = http_get(self.address, "/metrics")[1].decode().splitlines()
        return sum(float(x.split()[1]) for x in lines
                   if x.startswith(f"{name} "))

    def wait_until_idle(self) -> None:
        """Compactions and indexing would count as the cost of a read."""
        def is_idle() -> bool:
            before = cpu_s(self.pid)
            time.sleep(0.5)
            return (cpu_s(self.pid) - before < 0.02
                    and self.metric("eventd_index_backlog_events") == 0)

        wait_for("an idle node", is_idle, self.check_alive, limit_s=600)

    def figures(self, channel):
        namespace, name = channel.split("/")
        _, body = http_get(self.address,
                           f"{API}/{namespace}/channels/{name}")
        return json.loads(body)["status"]["eventd"]

    def stored(self, channel):
        """How many events a channel has got so far."""
        return self.figures(channel).get("endOffset", 0)

    def deliveries(self):
        """How many attempts the node has made so far."""
        _, body = http_get(self.address, "/metrics")
        return sum(int(x.split()[-1]) for x in body.splitlines()
                   if x.startswith(b"eventd_delivery_duration_seconds_count"))

    def leader(self, channel):
        """The node of the cluster that leads a channel; 0: none does."""
        shard = self.figures(channel)["shard"]
        _, body = http_get(self.address, "/v1/cluster")
        return next(x["leader"] for x in json.loads(body)["shards"]
                    if x["shard"] == shard)


def channel(name="bench"):
    return {"apiVersion": "messaging.knative.dev/v1", "kind": "Channel",
            "metadata": {"namespace": "default", "name": name}}


def subscription(name, of, uri):
    return {"apiVersion": "messaging.knative.dev/v1", "kind": "Subscription",
            "metadata": {"namespace": "default", "name": name},
            "spec": {"channel": {"apiVersion": "messaging.knative.dev/v1",
                                 "kind": "Channel", "name": of},
                     "subscriber": {"uri": uri}}}


def broker():
    return {"apiVersion": "eventing.knative.dev/v1", "kind": "Broker",
            "metadata": {"namespace": "default", "name": "bench"}}


def trigger(name, event_type, uri):
    """Delivers all events of one type in the Broker "bench", old ones too."""
    return {"apiVersion": "eventing.knative.dev/v1", "kind": "Trigger",
            "metadata": {"namespace": "default", "name": name,
                         "annotations": {"eventd.dev/start": "earliest"}},
            "spec": {"broker": "bench", "subscriber": {"uri": uri},
                     "filters": [{"exact": {"type": event_type}}]}}


def far_schedule() -> str:
    """Half a year away, so that no tick comes while it is measured."""
    return f"0 0 1 {(datetime.date.today().month + 5) % 12 + 1} *"


def is_ready(document: dict) -> bool:
    conditions = document.get("status", {}).get("conditions", [])
    return any(x["type"] == "Ready" and x["status"] == "True"
               for x in conditions)


def sink(stage, bin_dir):
    """A subscriber that takes everything."""
    address = f"127.0.0.1:{free_port('127.0.0.1')}"
    return Server(stage, "sink", address, [
        bin_dir / "eventd-bench", "sink", "--listen", address]).start()


def file_source(folder):
    """Sends the lines of all files of a folder to the channel "bench"."""
    return {"apiVersion": "eventd.dev/v1", "kind": "FileSource",
            "metadata": {"namespace": "default", "name": "logs"},
            "spec": {"directory": str(folder), "mode": "Lines",
                     "sink": {"ref": {
                         "apiVersion": "messaging.knative.dev/v1",
                         "kind": "Channel", "name": "bench"}}}}


def eventd(stage, bin_dir, io_threads=1):
    """A node that stands alone, with the channel default/bench."""
    server = Eventd(stage, bin_dir, io_threads).start()
    server.apply([channel()])
    return server


class Network:
    """The links of a cluster. Node n listens at `own[n]`, and the others dial
    `dialed[n]`. With a round trip, a proxy there delays their bytes."""

    def __init__(self, stage, bin_dir, round_trip_ms=0, count=3):
        self.stage, self.bin_dir = stage, bin_dir
        self.round_trip_ms = round_trip_ms
        self.ports = {n: free_port() for n in range(1, count + 1)}
        self.own = {n: f"127.0.1.{n}:{x}" for n, x in self.ports.items()}
        # The proxy has the node's port, because Erlang cannot name another.
        proxies = {n: f"127.0.0.1:{x}" for n, x in self.ports.items()}
        self.dialed = proxies if round_trip_ms else self.own

    def launch(self, n, node):
        """RabbitMQ would not start if the proxy had its port first."""
        node.launch()
        if self.round_trip_ms:
            wait_for(node.name, lambda: sockets(self.own[n], LISTENING),
                     node.check_alive, pause_s=0.05)
            Server(self.stage, "delay", self.dialed[n], [
                self.bin_dir / "eventd-bench", "delay", "--listen",
                self.dialed[n], "--to", self.own[n], "--round-trip",
                self.round_trip_ms]).start()

    def check(self):
        """Fails unless all links between the nodes pass the proxies."""
        def links(addresses):
            return sum(sockets(x, CONNECTED) for x in addresses.values())

        wait_for("the delay of all links between the nodes",
                 lambda: not self.round_trip_ms
                 or links(self.own) == links(self.dialed) > 0, limit_s=5)


def cluster_nodes(stage, bin_dir, count, io_threads=1, more=(), network=None,
                  kind=Eventd):
    """Starts a cluster, and returns its nodes by their ids."""
    network = network or Network(stage, bin_dir, count=count)
    nodes = {}
    for n, own in network.own.items():
        peers = ",".join(f"{k}={x}"
                         for k, x in {**network.dialed, n: own}.items())
        nodes[n] = kind(stage, bin_dir, io_threads, f"127.0.0.{n}",
                        f"eventd{n}", ["--node-id", n, "--cluster-listen", own,
                                       "--peers", peers, *more])
        network.launch(n, nodes[n])
    for node in nodes.values():
        node.wait_ready()
    return nodes


def wait_for_balance(nodes):
    """In its first seconds, a cluster moves each shard to its usual leader."""
    def is_balanced(node):
        status, body = http_get(node.address, "/v1/cluster")
        return status == 200 and all(x["leader"] == x["shard"] % len(nodes) + 1
                                     for x in json.loads(body)["shards"])

    wait_for("the balance of leaders",
             lambda: all(map(is_balanced, nodes.values())), pause_s=0.1)


def cluster(stage, bin_dir, io_threads=1, network=None):
    """Three nodes with the channel default/bench; its leader comes first."""
    nodes = cluster_nodes(stage, bin_dir, 3, io_threads, network=network)
    wait_for_balance(nodes)
    nodes[1].apply([channel()])
    wait_for("the channel's leader",
             lambda: nodes[1].leader("default/bench") > 0, pause_s=0.1)
    first = nodes.pop(nodes[1].leader("default/bench"))
    return [first, *nodes.values()]


def nothing(stage, bin_dir, io_threads=1):
    address = f"127.0.0.1:{free_port()}"
    return Server(stage, "nothing", address, [
        bin_dir / "eventd-bench", "nothing", "--listen", address,
        "--threads", io_threads]).start()
