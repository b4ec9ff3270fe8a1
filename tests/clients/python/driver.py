# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The driver of the Python client. See ../README.md."""

import json
import os
import queue
import signal
import sys
import threading
import traceback

import eventd
from driving import (Work, about, answer_of, append_of, call_of, client_of,
                     declare_of, history_of, ms, position_of, publish_of,
                     read_of)

client = client_of(eventd.Client)
output = threading.Lock()
released = threading.Event()
joined = queue.SimpleQueue()


def say(**fields):
    with output:
        print(json.dumps(fields), flush=True)


def handle(x, context, failure):
    say(began=x.key)
    if x.crash:
        os.kill(os.getpid(), signal.SIGKILL)
    if x.hang:
        released.wait()
    while x.hold and not released.is_set():
        if context.wait_cancelled(0.02):
            say(cancelled=x.key)
            raise eventd.Failure("cancelled", "it was cancelled")
    if x.fail:
        raise failure
    say(done=x.key)
    return {"key": x.key}


def join(command):
    member = client.member(command["group"], command["member"], calls=8,
                           parallel=command.get("handlers", 8),
                           lease=command["leaseMs"] / 1000)

    @member.on_event("work")
    def on_event(event, context):
        x = event.data_as(Work)
        if x.trace:
            say(traced=x.key, trace=context.trace)
        if x.position:
            say(placed=x.key, **position_of(context))
        x.postpone(context.attempt)
        handle(x, context, RuntimeError("it failed"))

    @member.method
    def work(x: Work, context):
        return handle(x, context, eventd.Failure("E_WORK", "it failed"))

    joined.put(member)


def publish(command):
    return ms(publish_of(client, command).deliver_at)


def read(command):
    ids = []
    for event in read_of(client.read, command):
        if command.get("hold") and not ids:
            say(reading=event.id)
            released.wait()
        ids.append(event.id)
    return ids


def history(command):
    return history_of(read_of(client.history, command))


def append(command):
    return vars(append_of(client, command))


def scheduled(command):
    return [[x.id, ms(x.deliver_at)]
            for x in client.scheduled(command["channel"])]


def cancel(command):
    return about(client.cancel, command)


def send(command):
    return about(client.send_now, command)


def get(command):
    found = about(client.get_scheduled, command)
    return found and [ms(found.deliver_at), found.event.data]


def declare(command):
    return declare_of(client, command)


def call(command):
    return call_of(client, command)


def release(command):
    released.set()


def answer(command):
    try:
        say(id=command["id"], data=globals()[command["op"]](command))
    except (eventd.Error, TypeError, ValueError) as error:
        say(id=command["id"], **answer_of(error))


def end(code):
    with output:
        os._exit(code)


def read_commands():
    for line in sys.stdin:
        threading.Thread(target=answer, args=[json.loads(line)]).start()
    end(0)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # Until it has a member.
threading.Thread(target=read_commands).start()
try:
    joined.get().run()
except Exception:
    traceback.print_exc()
    end(1)
end(0)
