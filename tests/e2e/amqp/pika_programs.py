# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Programs like RabbitMQ's tutorials. Usage: pika_programs.py URL NAME"""

import sys
from datetime import datetime
from decimal import Decimal

import pika  # type: ignore


def connect():
    return pika.BlockingConnection(pika.URLParameters(sys.argv[1])).channel()


def listen(queue, channel=None, auto_ack=True):
    """Starts a consumer. Returns a function that waits for its next message."""
    channel = channel or connect()
    got = []
    channel.basic_consume(queue, lambda _, *x: got.append(x), auto_ack)

    def take():
        while not got:
            channel.connection.process_data_events(None)
        return got.pop(0)
    return take


def expect(got, wanted):
    assert got == wanted, f"{got!r} is not {wanted!r}"


def hello():
    sender = connect()
    sender.queue_declare("hello", durable=True,
                         arguments={"x-queue-type": "quorum"})
    sender.basic_publish("", "hello", "Hello World!")
    sender.connection.close()
    expect(listen("hello")()[2], b"Hello World!")


def work():
    sender, slow, fast = connect(), connect(), connect()
    sender.queue_declare("tasks", durable=True)
    for body in "abc":
        sender.basic_publish("", "tasks", body,
                             pika.BasicProperties(delivery_mode=2))
    for worker in slow, fast:
        worker.basic_qos(prefetch_count=1)
    expect(listen("tasks", slow, False)()[2], b"a")
    take = listen("tasks", fast, False)
    for wanted in b"b", b"c":
        method, _, body = take()
        expect(body, wanted)
        fast.basic_ack(method.delivery_tag)
    slow.connection.close()
    method, _, body = take()
    expect((body, method.redelivered), (b"a", True))


def route(kind, keys, receivers):
    """Each receiver is its binding keys, and the keys that it must get."""
    sender = connect()
    sender.exchange_declare("logs", kind)
    takes = []
    for patterns, _ in receivers:
        channel = connect()
        queue = channel.queue_declare("", exclusive=True).method.queue
        for pattern in patterns.split() + ["end"]:
            channel.queue_bind(queue, "logs", pattern)
        takes.append(listen(queue, channel))
    for key in keys.split() + ["end"]:
        sender.basic_publish("logs", key, "text")
    for take, (_, wanted) in zip(takes, receivers):
        expect(" ".join(iter(lambda: take()[0].routing_key, "end")), wanted)


def fanout():
    route("fanout", "a b", [("", "a b"), ("a", "a b")])


def direct():
    route("direct", "info debug error",
          [("error", "error"), ("info error", "info error")])


def topic():
    route("topic", "kern.info cron.fatal kern.fatal kern",
          [("kern.* *.fatal", "kern.info cron.fatal kern.fatal"),
           ("kern.#", "kern.info kern.fatal kern")])


def rpc():
    server, client = connect(), connect()
    server.queue_declare("rpc_queue")
    calls = listen("rpc_queue", server)
    own = client.queue_declare("", exclusive=True).method.queue
    for queue in own, "amq.rabbitmq.reply-to":
        replies = listen(queue, client)
        client.basic_publish("", "rpc_queue", "12", pika.BasicProperties(
            reply_to=queue, correlation_id=queue))
        _, call, body = calls()
        server.basic_publish(
            "", call.reply_to, str(int(body) ** 2),
            pika.BasicProperties(correlation_id=call.correlation_id))
        _, reply, body = replies()
        expect((reply.correlation_id, body), (queue, b"144"))


def properties():
    sent = pika.BasicProperties(
        content_type="not a type", content_encoding="gzip", delivery_mode=2,
        priority=7, correlation_id="c", reply_to="r", expiration="600000",
        message_id="m", timestamp=1700000000, type="t", user_id="guest",
        app_id="a", cluster_id="k", headers={
            "text": "grüß", "bytes": b"\xff\0", "flag": True, "none": None,
            "int": -5, "long": 2 ** 62 + 1, "price": Decimal("3.14"),
            "when": datetime(2020, 1, 2), "Odd Name": [1, {"a": ["b"]}]})
    channel = connect()
    for queue, durable in ("disk", True), ("memory", False):
        channel.queue_declare(queue, durable=durable)
        channel.basic_publish("", queue, bytes(range(256)), sent)
        _, got, body = channel.basic_get(queue)
        expect((vars(got), body), (vars(sent), bytes(range(256))))


if __name__ == "__main__":
    globals()[sys.argv[2]]()
