# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

import asyncio
import contextlib
from collections.abc import AsyncIterator
from dataclasses import dataclass

import eventd
from eventd import aio

client = aio.Client(namespace="demo")
finished: asyncio.Queue[int] = asyncio.Queue(100)


@dataclass
class Job:
    n: int


async def work(job: Job) -> None:
    await asyncio.sleep(0.1)  # The work.
    await finished.put(job.n)


@contextlib.asynccontextmanager
async def lifespan(app: object) -> AsyncIterator[None]:
    worker = client.member("workers", channel="jobs", parallel=4,
                           join_in_background=True)
    worker.on_event(work)
    async with client, worker:
        yield


async def main() -> None:
    async with lifespan(None):
        await client.declare("jobs")  # The worker may not have got so far.
        await client.publish("jobs", eventd.Event("job", Job(1)))
        print("finished job", await finished.get())
        await client.publish("jobs", eventd.Event("job", Job(2)), delay=1)
        print("finished job", await finished.get(), "a second later")


if __name__ == "__main__":
    asyncio.run(main())
