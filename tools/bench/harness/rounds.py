# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Clients that work in rounds. They send some events, and then wait until the
node has finished all of them."""

import http.client
import json
import select
import socket
import struct
import uuid
from typing import Protocol

from .stage import Failed
from .works import SIZE

PATIENCE_S = 60


class Client(Protocol):
    def send(self) -> None: ...

    def wait(self) -> None: ...


def connect(address: str) -> socket.socket:
    host, port = address.split(":")
    link = socket.create_connection((host, int(port)), PATIENCE_S)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return link


def new_event() -> bytes:
    event = {"specversion": "1.0", "id": str(uuid.uuid4()), "source": "/bench",
             "type": "dev.eventd.bench", "data": {"fill": ""}}
    event["data"] = {"fill": "x" * (SIZE - len(json.dumps(event)))}
    return json.dumps(event).encode()


class Publishers:
    """Each has a connection, and POSTs one event to its channel in a round."""

    def __init__(self, address: str, channels: list[str]) -> None:
        self.links = {connect(address): x.encode() for x in channels}

    def send(self) -> None:
        for link, channel in self.links.items():
            link.sendall(
                b"POST /default/%b HTTP/1.1\r\nHost: 127.0.0.1\r\n"
                b"Content-Type: application/cloudevents+json\r\n"
                b"Content-Length: %d\r\n\r\n%b" % (channel, SIZE, new_event()))

    def wait(self) -> None:
        for link in self.links:
            answer = link.recv(4096)
            if not answer.startswith(b"HTTP/1.1 202"):
                raise Failed(f"a publish got the answer {answer!r}")


class Subscriber:
    """Answers deliveries with 202, but only while `take` runs."""

    def __init__(self) -> None:
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}/"
        self.links = [self.listener]

    def take(self, count: int) -> None:
        while count > 0:
            ready = select.select(self.links, [], [], PATIENCE_S)[0]
            if not ready:
                raise Failed(f"{count} deliveries have not come")
            for link in ready:
                if link is self.listener:
                    self.links.append(link.accept()[0])
                elif self.answer(link):
                    count -= 1
                else:
                    self.links.remove(link)

    @staticmethod
    def answer(link: socket.socket) -> bool:
        """Returns false if the node has closed the connection."""
        with link.makefile("rb") as request:
            if not request.readline():
                return False
            fields = http.client.parse_headers(request)
            request.read(int(fields["Content-Length"]))
        link.sendall(b"HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n")
        return True


class PublishersWithSubscriber(Publishers):
    def __init__(self, address: str, channels: list[str],
                 subscriber: Subscriber) -> None:
        super().__init__(address, channels)
        self.subscriber = subscriber

    def wait(self) -> None:
        super().wait()
        self.subscriber.take(len(self.links))


def frame(kind: int, channel: int, payload: bytes) -> bytes:
    return struct.pack(">BHI", kind, channel, len(payload)) + payload + b"\xce"


class AmqpPublisher:
    """Sends persistent messages to a durable queue, and waits for confirms."""

    # The numbers of class and method in AMQP 0-9-1.
    START, START_OK, TUNE, TUNE_OK = (10, 10), (10, 11), (10, 30), (10, 31)
    OPEN, OPEN_CHANNEL, DECLARE = (10, 40), (20, 10), (50, 10)
    CONFIRM, PUBLISH, ACK = (85, 10), (60, 40), (60, 80)

    def __init__(self, address: str, count: int) -> None:
        self.link = connect(address)
        self.answers = self.link.makefile("rb")
        self.count, self.sent = count, 0
        no_table, queue = bytes(4), b"\x05bench"
        self.link.sendall(b"AMQP\0\0\x09\x01")
        self.expect(self.START)
        login = b"\x05PLAIN\0\0\0\x0c\0guest\0guest\x05en_US"
        self.link.sendall(self.method(self.START_OK, no_table + login))
        without_heartbeats = self.expect(self.TUNE)[:6] + bytes(2)
        self.link.sendall(self.method(self.TUNE_OK, without_heartbeats))
        self.call(self.OPEN, b"\x01/\0\0")
        self.call(self.OPEN_CHANNEL, b"\0")
        durable = b"\x02"
        self.call(self.DECLARE, bytes(2) + queue + durable + no_table)
        self.call(self.CONFIRM, b"\0")
        persistent = b"\x10\0\x02"
        self.message = (
            self.method(self.PUBLISH, bytes(3) + queue + b"\0")
            + frame(2, 1, struct.pack(">HHQ", 60, 0, SIZE) + persistent)
            + frame(3, 1, b"x" * SIZE))

    def method(self, name: tuple[int, int], fields: bytes) -> bytes:
        channel = 0 if name[0] == self.OPEN[0] else 1
        return frame(1, channel, struct.pack(">HH", *name) + fields)

    def expect(self, name: tuple[int, int]) -> bytes:
        size = int.from_bytes(self.answers.read(7)[3:], "big")
        payload = self.answers.read(size + 1)[:-1]
        if not payload.startswith(struct.pack(">HH", *name)):
            raise Failed(f"AMQP: expected the method {name}, got {payload!r}")
        return payload[4:]

    def call(self, name: tuple[int, int], fields: bytes) -> None:
        self.link.sendall(self.method(name, fields))
        self.expect((name[0], name[1] + 1))

    def send(self) -> None:
        self.link.sendall(self.message * self.count)
        self.sent += self.count

    def wait(self) -> None:
        while int.from_bytes(self.expect(self.ACK)[:8], "big") < self.sent:
            pass
