# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""eventd.aio with the real node that EVENTD_SERVER names."""

import asyncio
import contextlib
import multiprocessing
import os
import signal
import socket
import threading
import unittest
from collections.abc import AsyncIterator, Awaitable
from typing import Any

import eventd
import node_test
from eventd import Event, aio
from node_test import PATIENCE, Pair, numbered


def sockets() -> int:
    links = []
    for name in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError):
            links.append(os.readlink(f"/proc/self/fd/{name}"))
    return sum(x.startswith("socket:") for x in links)


async def soon(work: Awaitable[Any]) -> Any:
    return await asyncio.wait_for(work, PATIENCE)


async def cancel(task: asyncio.Task[Any]) -> None:
    task.cancel()
    await asyncio.wait([task], timeout=PATIENCE)
    assert task.cancelled()


class Asyncio(node_test.Scene, unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        self.steps: asyncio.Queue[object] = asyncio.Queue()
        self.sockets = sockets()
        self.aio = aio.Client(namespace=self.namespace)

    async def asyncTearDown(self) -> None:
        """No test may leave a task or a socket behind."""
        await self.aio.close()
        self.client.close()
        self.assertEqual(asyncio.all_tasks(), {asyncio.current_task()})
        self.assertEqual(sockets(), self.sockets)

    async def stubborn(self, context: aio.Context) -> None:
        """Returns as if all were well when it is cancelled."""
        self.steps.put_nowait("began")
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.sleep(600)
        self.steps.put_nowait("cancelled" if context.cancelled else "?")

    async def expect(self, *steps: object) -> None:
        for step in steps:
            self.assertEqual(await soon(self.steps.get()), step)

    async def test_a_member_needs_no_thread_and_no_signal(self) -> None:
        before = threading.enumerate(), signal.getsignal(signal.SIGTERM)
        changes = self.aio.watch("g")
        self.assertEqual((await anext(changes)).kind, "snapshot")
        member = self.aio.member("g", "a", parallel=4)
        meeting = asyncio.Barrier(4)
        member.on_hold(self.steps.put)

        @member.on_event
        async def work(n: int) -> None:
            await meeting.wait()
            self.steps.put_nowait("met")

        @member.method
        async def swap(x: Pair) -> Pair:
            return Pair(x.b, x.a)

        self.share()
        running = asyncio.create_task(member.run())
        await self.expect(1)
        self.assertEqual((await anext(changes)).roster,
                         await self.aio.members("g"))
        await self.aio.publish("c", numbered(1, 2, 3, 4))
        await self.expect(*["met"] * 4)
        self.assertEqual(await self.aio.call("g", "swap", Pair(1), returns=Pair,
                                             timeout=PATIENCE), Pair(0, 1))
        results = await self.aio.call_all("g", "none", timeout=PATIENCE)
        self.assertEqual([x.error.code for x in results], ["unknown_method"])
        self.assertLessEqual(set(threading.enumerate()), set(before[0]))
        self.assertEqual(signal.getsignal(signal.SIGTERM), before[1])
        member.drain()
        await soon(running)
        await self.expect(0)

    async def test_a_cancelled_read_closes_and_loses_nothing(self) -> None:
        events = await self.aio.follow("c")
        reading = asyncio.ensure_future(anext(events))
        await asyncio.sleep(0)
        with self.assertRaisesRegex(RuntimeError, "another task"):
            await anext(events)
        await cancel(reading)
        self.assertEqual(sockets(), self.sockets)
        await self.aio.publish("c", numbered(1, 2))
        self.assertEqual([(await anext(events)).data for _ in "12"], [1, 2])
        reading = asyncio.ensure_future(anext(events, "closed"))
        await asyncio.sleep(0)
        await events.close()
        self.assertEqual(await soon(reading), "closed")

    async def test_a_follower_resumes_at_the_failed_event(self) -> None:
        await self.aio.publish("c", numbered(1, 2))
        with self.assertRaises(KeyError):
            async with self.aio.follow("c", start="earliest") as first:
                raise KeyError(await anext(first))
        async with self.aio.follow("c", recover=first.position) as second:
            self.assertEqual((await anext(second)).data, 1)

    async def test_a_caller_that_gives_up_cancels_the_handler(self) -> None:
        member = self.aio.member("g")
        member.method("m")(self.stubborn)
        async with member:
            call = asyncio.create_task(self.aio.call("g", "m", timeout=300))
            await self.expect("began")
            await cancel(call)
            await self.expect("cancelled")

    async def test_a_cancelled_job_is_not_acknowledged(self) -> None:
        async def in_block(member: aio.Member) -> None:
            async with member:
                await asyncio.sleep(600)

        self.share(delivery={"timeout": "PT600S", "backoffDelay": "PT0S",
                             "retry": 9})
        await self.aio.publish("c", Event("a"))
        # Each member gets the job that the one before has left.
        for run in aio.Member.run, in_block, aio.Member.run:
            member = self.aio.member("g")
            member.on_event(self.stubborn)
            running = asyncio.create_task(run(member))
            await self.expect("began")
            await cancel(running)
            self.assertEqual(self.steps.get_nowait(), "cancelled")
            self.assertEqual((await self.aio.members("g")).members, {})

    async def test_a_drain_that_takes_too_long_cancels(self) -> None:
        member = self.aio.member("g", drain_timeout=0.1)
        member.on_event(self.stubborn)
        self.share()
        await self.aio.publish("c", Event("a"))
        with self.assertRaisesRegex(eventd.Error, "has not drained"):
            async with member:
                await self.expect("began")
        self.assertEqual(self.steps.get_nowait(), "cancelled")

    async def test_a_member_that_is_replaced_ends(self) -> None:
        old = self.aio.member("g", "a")
        await old.start()
        await self.aio.member("g", "a").start()
        with self.assertRaises(eventd.MemberGone):
            await old.wait(PATIENCE)

    async def test_a_thread_of_a_handler_reports_progress(self) -> None:
        member = self.aio.member("g", lease=600)

        @member.method
        async def slow(context: aio.Context) -> None:
            await asyncio.to_thread(context.progress, "half")
            self.steps.put_nowait(await context.wait_cancelled(0))

        async with member:
            await self.aio.call("g", "slow", timeout=PATIENCE)
        await self.expect(False)

    async def test_many_publishes_share_few_connections(self) -> None:
        await asyncio.gather(*(self.aio.publish("c", x, timeout=PATIENCE)
                               for x in numbered(*range(300))))
        self.assertLessEqual(sockets(), self.sockets + 32)
        last = await self.aio.publish("c", Event("a"))
        self.assertEqual(last.offset, 300)

    @contextlib.asynccontextmanager
    async def silent_node(self) -> AsyncIterator[str]:
        async def serve(reader: asyncio.StreamReader,
                        writer: asyncio.StreamWriter) -> None:
            head = await reader.readuntil(b"\r\n\r\n")
            self.steps.put_nowait(b"Bearer t\r\n" in head)
            await reader.read()
            writer.close()
            await writer.wait_closed()
            self.steps.put_nowait("closed")

        async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
            yield f"localhost:{server.sockets[0].getsockname()[1]}"

    async def test_a_silent_node_blocks_nothing(self) -> None:
        async def token() -> str:
            return "t"

        async with self.silent_node() as url:
            client = aio.Client(url, token=token)
            for work in client.publish("c", []), client.member("g").run():
                task = asyncio.create_task(work)
                await self.expect(True)
                await cancel(task)
                await self.expect("closed")

    async def test_a_cancelled_task_still_passes_a_silent_node(self) -> None:
        async def clean_up(client: aio.Client) -> eventd.Published:
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.sleep(600)
            return await client.publish("c", Event("a"), timeout=PATIENCE)

        with socket.create_server(("127.0.0.1", 0)) as silent:
            urls = [f"127.0.0.1:{silent.getsockname()[1]}",
                    os.environ["EVENTD_SERVER"]]
            async with aio.Client(urls, namespace=self.namespace) as client:
                task = asyncio.create_task(clean_up(client))
                await asyncio.sleep(0)
                task.cancel()
                self.assertEqual((await soon(task)).count, 1)


class Forks(node_test.Scene):
    def test_a_child_can_use_a_client_that_has_had_threads(self) -> None:
        url = os.environ["EVENTD_SERVER"].replace("127.0.0.1", "localhost")
        client = aio.Client(url, namespace=self.namespace)

        async def publish() -> None:
            async with client:
                await soon(client.publish("c", Event("a")))

        asyncio.run(publish())
        child = multiprocessing.get_context("fork").Process(
            target=lambda: asyncio.run(publish()))
        child.start()
        child.join()
        self.assertEqual(child.exitcode, 0)
