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
from dataclasses import dataclass

import eventd

config = json.loads(sys.argv[1])
client = eventd.Client(config["urls"], namespace=config["namespace"],
                       token_file=config.get("tokenFile"),
                       ca=config.get("caFile"))
output = threading.Lock()
released = threading.Event()
joined = queue.SimpleQueue()


@dataclass
class Work:
    key: str
    crash: bool = False
    hold: bool = False
    hang: bool = False
    fail: bool = False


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

    @member.on_event
    def on_event(event, context):
        handle(event.data_as(Work), context, RuntimeError("it failed"))

    @member.method
    def work(x: Work, context):
        return handle(x, context, eventd.Failure("E_WORK", "it failed"))

    joined.put(member)


def publish(command):
    client.publish(command["channel"], eventd.Event(
        "work", command["data"], id=command["key"], source="/driver"))


def call(command):
    return {"data": client.call(
        command["group"], command["method"], command.get("data"),
        member=command.get("member"), holder=command.get("holder", False),
        timeout=command["timeoutMs"] / 1000)}


def release(command):
    released.set()


def answer(command):
    operation = {x.__name__: x for x in (join, publish, call, release)}
    try:
        fields = operation[command["op"]](command) or {}
    except eventd.HandlerError as error:
        fields = dict(error=error.type, code=error.code, message=error.message)
    except eventd.Error as error:
        fields = dict(error=error.type, message=error.detail)
    say(id=command["id"], **fields)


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
