# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Fills a node with Triggers and busy channels, by HTTP alone."""

import concurrent.futures
import functools
import http.client
import json
import time
import typing

from . import servers
from .stage import Failed, free_port, wait_for

Json = dict[str, typing.Any]
Headers = typing.Optional[dict[str, str]]
EVENTING = "/apis/eventing.knative.dev/v1/namespaces/default"
TRIGGERS = f"{EVENTING}/triggers"
CHANNELS = f"{servers.API}/default/channels"
WINDOW = "eventd.dev/dedup-window"
CONNECTIONS = 8
BATCH_EVENTS = 1_000
PATIENCE_S = 60


class Client:
    """One connection to a node."""

    def __init__(self, node: servers.Eventd) -> None:
        self.link = http.client.HTTPConnection(node.address, timeout=PATIENCE_S)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.link.close()

    def ask(self, method: str, path: str, body: typing.Optional[bytes] = None,
            headers: Headers = None) -> tuple[http.client.HTTPMessage, bytes]:
        """Repeats the request while the node says that it is busy."""
        end = time.monotonic() + PATIENCE_S
        while True:
            try:
                self.link.request(method, path, body, headers or {})
                answer = self.link.getresponse()
                text = answer.read()
            except (http.client.HTTPException, OSError) as why:
                raise Failed(f"{method} {path}: {why}") from why
            if answer.status < 300:
                return answer.headers, text
            if answer.status not in (429, 503) or time.monotonic() > end:
                raise Failed(f"{method} {path}: {answer.status} {text!r}")
            time.sleep(0.01)

    def get(self, path: str) -> Json:
        return json.loads(self.ask("GET", path)[1])

    def create(self, path: str, manifest: Json) -> None:
        self.ask("POST", path, json.dumps(manifest).encode(),
                 {"Content-Type": "application/json"})

    def publish(self, channel: int, body: bytes,
                headers: Headers = None) -> http.client.HTTPMessage:
        return self.ask("POST", f"/default/c{channel}", body, headers or {
            "Content-Type": "application/cloudevents-batch+json"})[0]


def for_each(node: servers.Eventd, numbers: range,
             work: typing.Callable[[Client, int], object]) -> None:
    """Shares the numbers among several connections."""
    def run(first: int) -> None:
        with Client(node) as client:
            for number in numbers[first::CONNECTIONS]:
                work(client, number)

    with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(run, range(CONNECTIONS)))


@functools.cache
def batch(number: int, size: int) -> bytes:
    """Small events with ids like UUIDs. All channels get the same batches."""
    return json.dumps([
        {"specversion": "1.0", "id": f"{number:08x}-7c1e-4b5a-9d3f-{i:012x}",
         "source": "https://shop.example/services/checkout/orders",
         "type": "order.paid", "data": i} for i in range(size)]).encode()


def add_triggers(node: servers.Eventd, begin: int, end: int) -> None:
    """Their Broker gets no events, so nothing is sent to their subscriber."""
    uri = f"http://127.0.0.1:{free_port()}/"
    if begin == 0:
        with Client(node) as client:
            client.create(f"{EVENTING}/brokers", servers.broker())
    for_each(node, range(begin, end), lambda client, i: client.create(
        TRIGGERS, servers.trigger(f"t{i}", f"type{i}", uri)))
    # These are the last ones of each connection.
    for_each(node, range(begin, end)[-CONNECTIONS:], lambda client, i: wait_for(
        f"Trigger t{i}",
        lambda: servers.is_ready(client.get(f"{TRIGGERS}/t{i}")), pause_s=0.5))


def add_channels(node: servers.Eventd, count: int,
                 window: str = "PT2M") -> None:
    def create(client: Client, number: int) -> None:
        manifest = servers.channel(f"c{number}")
        manifest["metadata"]["annotations"] = {WINDOW: window}
        client.create(CHANNELS, manifest)

    for_each(node, range(count), create)


def add_pairs(node: servers.Eventd, channels: int) -> None:
    """Every second channel gets an event, and forwards it to the next one."""
    def subscribe(client: Client, i: int) -> None:
        client.create(f"{servers.API}/default/subscriptions",
                      servers.subscription(
                          f"s{i}", f"c{i}",
                          f"http://{node.address}/default/c{i + 1}"))

    for_each(node, range(channels), lambda client, i: client.create(
        CHANNELS, servers.channel(f"c{i}")))
    firsts = range(0, channels - 1, 2)
    for_each(node, firsts, subscribe)
    for_each(node, firsts, lambda client, i: client.publish(i, batch(i, 1)))


def add_busy_channels(node: servers.Eventd, count: int, events: int) -> None:
    """The windows are long, so that they are full on a slow machine, too."""
    add_channels(node, count, "PT1H")
    bodies = [batch(first, min(BATCH_EVENTS, events - first))
              for first in range(0, events, BATCH_EVENTS)]
    for_each(node, range(count * len(bodies)),
             lambda client, i: client.publish(i % count, bodies[i // count]))


def check_windows(node: servers.Eventd, count: int) -> None:
    """Fails unless each busy channel still knows its first event."""
    def check(client: Client, number: int) -> None:
        if client.publish(number, batch(0, 1))["Eventd-Duplicates"] != "1":
            raise Failed(f"channel c{number} has stored an event twice")

    for_each(node, range(count), check)


def end_windows(node: servers.Eventd, count: int) -> None:
    """Shortens the windows, which saves waiting for their end."""
    patch = json.dumps({"metadata": {"annotations": {WINDOW: "PT1S"}}}).encode()
    for_each(node, range(count), lambda client, i: client.ask(
        "PATCH", f"{CHANNELS}/c{i}", patch,
        {"Content-Type": "application/merge-patch+json"}))
