# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What a Python member takes and acknowledges. The test plays the node."""

import asyncio
import contextlib
import functools
import json
import logging
import queue
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

import eventd

PATIENCE = 60
logging.getLogger("eventd").addHandler(logging.NullHandler())


def job(delivery, name="j", timeout_ms=600_000):
    event = {"specversion": "1.0", "id": name, "source": "/", "type": "a"}
    return {"op": "event", "delivery": delivery, "job": name, "event": event,
            "timeoutMs": timeout_ms}


def traced(function):
    return functools.wraps(function)(lambda x: function(x))


class Played(BaseHTTPRequestHandler):
    def do_PUT(self):
        self.body()
        self.answer(200, {"lease": "1"})

    do_DELETE = do_PUT

    def do_POST(self):
        url, reply = urlsplit(self.path), queue.Queue()
        if url.path.endswith("take"):
            self.server.takes.put((dict(parse_qsl(url.query)), reply))
            with contextlib.suppress(queue.Empty):
                self.answer(*reply.get(timeout=PATIENCE))
            return
        messages = json.loads(self.body())
        fenced = {"op": "error", "status": 409, "detail": "fenced"}
        self.answer(200, {"items": [
            fenced if x.get("delivery") == "old" else {"op": "acked"}
            for x in messages]})
        for x in messages:
            self.server.acks.put(x)

    def body(self):
        return self.rfile.read(int(self.headers["Content-Length"] or 0))

    def answer(self, status, value):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())

    def log_message(self, *_):
        pass


class Takes(unittest.TestCase):
    def start(self, on_event, method=None, **options):
        self.node = node = ThreadingHTTPServer(("127.0.0.1", 0), Played)
        node.takes, node.acks = queue.Queue(), queue.Queue()
        threading.Thread(target=node.serve_forever, args=[0.01]).start()
        self.addCleanup(node.server_close)
        self.addCleanup(node.shutdown)
        client = eventd.Client(f"127.0.0.1:{node.server_port}")
        member = self.enterContext(client).member("g", lease=600, **options)
        member.on_event(on_event)
        if method:
            member.method("")(method)
        member.start()

    def hold(self, **options):
        """Starts a member whose handlers each wait for a `release`."""
        self.begun, gate = queue.Queue(), threading.Semaphore(0)
        self.release = gate.release
        self.start(lambda _, x: self.begun.put(x) or gate.acquire(), **options)

    def take(self, **wanted):
        """Answers takes without items, until one has these parameters."""
        for _ in range(10_000):
            query, self.reply = self.node.takes.get(timeout=PATIENCE)
            if all(query.get(k) == x for k, x in wanted.items()):
                return query
            self.give()
        self.fail(query)

    def give(self, *items, cursor="c"):
        self.reply.put((200, {"items": items, "cursor": cursor}))

    def ack(self):
        message = self.node.acks.get(timeout=PATIENCE)
        # On a busy machine, a job may start late and ask for more time.
        return self.ack() if message["op"] == "progress" else message

    def test_a_handler_is_not_free_until_it_returns(self):
        self.hold()
        self.take(events="1", calls="0")
        self.give(job("d", timeout_ms=1000))
        self.assertTrue(self.begun.get(timeout=PATIENCE).wait_cancelled())
        self.take()
        self.give(cursor="last")
        self.assertEqual(self.take(busy=None)["events"], "0")
        replaced = self.reply
        with self.assertLogs("eventd") as logs:
            self.release()
            self.take(events="1", after="last")
        self.assertIn("event 'j' has ended too late", logs.output[0])
        # Only the answer of the newer take counts.
        replaced.put((200, {"items": [job("lost", "k")], "cursor": "lost"}))
        self.give(job("next", "l"))
        self.release()
        self.assertEqual(self.ack(), {"op": "ack", "delivery": "next"})

    def test_a_running_job_adopts_its_new_delivery(self):
        self.hold(parallel=2)
        self.take()
        self.give(job("old", timeout_ms=60_000))
        context = self.begun.get(timeout=PATIENCE)
        deadline = context._deadline
        self.take(events="1", busy="j")
        self.give(job("new"))
        self.take(events="1", busy="j")
        self.assertGreater(context._deadline, deadline + 500)
        self.release()
        self.assertEqual(self.ack(), {"op": "ack", "delivery": "new"})
        self.assertTrue(self.begun.empty())

    def test_a_fenced_result_is_sent_again_and_then_forgotten(self):
        runs = []
        self.start(lambda x: runs.append(x) or 1 / 0)
        self.take()
        self.give(job("old"))
        first = self.ack()
        self.take(events="1", busy="j")
        self.give(job("new"))
        self.assertEqual(self.ack(), first | {"delivery": "new"})
        self.take(busy=None)
        self.assertEqual((first["status"], len(runs)), (500, 1))

    def test_only_a_handler_that_has_not_stopped_outlives_its_lease(self):
        for asks in False, True:
            self.hold(parallel=2)
            self.take()
            self.give(job("old"))
            context = self.begun.get(timeout=PATIENCE)
            self.take(busy="j")
            self.reply.put((404, {"type": "/errors/not_found", "detail": "",
                                  "reason": "lease-expired"}))
            self.take(after="0", busy="j")
            self.assertEqual(asks and context.cancelled, asks)
            self.give(job("new"))
            self.take(events="0" if asks else "1")
            self.release(2)
            self.assertEqual(self.ack(), {"op": "ack", "delivery": "new"})
            self.assertEqual(self.begun.qsize(), asks)

    def test_slow_handlers_take_nothing_ahead(self):
        self.hold(parallel=2, credit=500)
        self.assertEqual(self.take()["events"], "2")

    def test_an_older_node_gets_only_max(self):
        self.hold(parallel=3)
        self.take(events="3")
        self.reply.put((400, {"type": "/errors/invalid_request", "detail": ""}))
        self.take(events=None, max="3")
        self.give(job("d"))
        self.take(events=None, busy=None, max="2")

    def test_only_work_that_has_run_is_a_success(self):
        async def later(_):
            await asyncio.sleep(0)
            runs.append(1)

        async def fails(_):
            raise asyncio.CancelledError

        async def stream(_):
            yield

        class Later:
            async def __call__(self, x):
                await later(x)

        def interrupted(_):
            raise KeyboardInterrupt

        threads = self.enterContext(ThreadPoolExecutor())
        for handler, status in [
            (later, None), (traced(later), None), (Later(), None),
            (functools.partial(lambda x, f: f(x), f=later), None),
            (traced(fails), 500), (traced(stream), 500),
            (lambda x: (later(x) for _ in "a"), 500),
            (lambda _: threads.submit(lambda: 1 / 0), 500),
            (lambda _: sys.exit(0), 500), (interrupted, 500),
        ]:
            runs = []
            self.start(handler, handler)
            self.take()
            self.give(job("d"), {"op": "call", "call": "c"})
            self.assertEqual([self.ack().get("status") for _ in range(2)],
                             [status] * 2, handler)
            self.assertEqual(len(runs), 0 if status else 2)
