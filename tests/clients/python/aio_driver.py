# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The driver of eventd.aio. See ../README.md."""

import asyncio
import contextlib
import json
import os
import signal
import sys
from typing import Any

import eventd
from driving import (Command, Work, about, answer_of, append_of, call_of,
                     client_of, declare_of, history_of, ms, position_of,
                     publish_of, read_of)
from eventd import aio

client = client_of(aio.Client)
released = asyncio.Event()
joined: asyncio.Queue[aio.Member] = asyncio.Queue()


def say(**fields: object) -> None:
    print(json.dumps(fields), flush=True)


async def handle(x: Work, failure: Exception) -> object:
    say(began=x.key)
    if x.crash:
        os.kill(os.getpid(), signal.SIGKILL)
    while x.hang and not released.is_set():
        with contextlib.suppress(asyncio.CancelledError):
            await released.wait()
    try:
        if x.hold:
            await released.wait()
    except asyncio.CancelledError:
        say(cancelled=x.key)
        raise
    if x.fail:
        raise failure
    say(done=x.key)
    return {"key": x.key}


async def join(command: Command) -> None:
    member = client.member(command["group"], command["member"], calls=8,
                           parallel=command.get("handlers", 8),
                           lease=command["leaseMs"] / 1000)

    @member.on_event("work")
    async def on_event(x: Work, context: aio.Context) -> None:
        if x.trace:
            say(traced=x.key, trace=context.trace)
        if x.position:
            say(placed=x.key, **position_of(context))
        x.postpone(context.attempt)
        await handle(x, RuntimeError("it failed"))

    @member.method
    async def work(x: Work) -> object:
        return await handle(x, eventd.Failure("E_WORK", "it failed"))

    joined.put_nowait(member)


async def publish(command: Command) -> int | None:
    return ms((await publish_of(client, command)).deliver_at)


async def read(command: Command) -> object:
    ids: list[str] = []
    async for event in read_of(client.read, command):
        if command.get("hold") and not ids:
            say(reading=event.id)
            await released.wait()
        ids.append(event.id)
    return ids


async def history(command: Command) -> object:
    return history_of(await read_of(client.history, command))


async def append(command: Command) -> object:
    return vars(await append_of(client, command))


async def scheduled(command: Command) -> object:
    return [[x.id, ms(x.deliver_at)]
            async for x in client.scheduled(command["channel"])]


async def cancel(command: Command) -> Any:
    return await about(client.cancel, command)


async def send(command: Command) -> Any:
    return await about(client.send_now, command)


async def get(command: Command) -> Any:
    found = await about(client.get_scheduled, command)
    return found and [ms(found.deliver_at), found.event.data]


async def declare(command: Command) -> Any:
    return await declare_of(client, command)


async def call(command: Command) -> Any:
    return await call_of(client, command)


async def release(command: Command) -> None:
    released.set()


async def answer(command: Command) -> None:
    try:
        say(id=command["id"], data=await globals()[command["op"]](command))
    except (eventd.Error, TypeError, ValueError) as error:
        say(id=command["id"], **answer_of(error))


async def read_commands() -> None:
    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(
        lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async with asyncio.TaskGroup() as tasks:
        async for line in lines:
            tasks.create_task(answer(json.loads(line)))
        os._exit(0)


async def main() -> None:
    async with client, asyncio.TaskGroup() as tasks:
        reader = tasks.create_task(read_commands())
        await (await joined.get()).run(signals=True)
        reader.cancel()


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # Until it has a member.
asyncio.run(main())
