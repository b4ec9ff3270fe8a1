# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What the Python client repeats. These servers fail in a chosen way."""

import contextlib
import json
import logging
import socket
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import eventd
from eventd import Client, Event
from eventd._outbox import Outbox
from eventd._runtime import finish

logging.disable(logging.WARNING)
OK = 200, "fine"
HANG_UP = 0, None


def problem(status, name):
    return status, {"type": f"/errors/{name}", "detail": "no"}


class Scripted(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.answer(*OK)

    def do_POST(self):
        self.body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.seen.append(
            (self.body, self.headers["Authorization"], self.client_address))
        self.answer(*self.server.script.pop(0))

    def answer(self, status, value):
        self.close_connection = not status
        if status:
            body = json.dumps(value).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", len(body))
            self.send_header("Location", "/elsewhere")
            self.end_headers()
            self.wfile.write(body)
        elif value:
            with contextlib.suppress(ConnectionError):
                self.wfile.write(value)

    def log_message(self, *_):
        pass


class Repeats(unittest.TestCase):
    def serve(self, *script, before=(), **options):
        """Returns a client, and the list of the POSTs that it has made."""
        server = ThreadingHTTPServer(("127.0.0.1", 0), Scripted)
        server.script, server.seen = list(script), []
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        urls = [*before, f"http://127.0.0.1:{server.server_port}"]
        return self.enterContext(Client(urls, **options)), server.seen

    def port(self, listens):
        holder = self.enterContext(socket.socket())
        holder.bind(("127.0.0.1", 0))
        if listens:
            holder.listen()
        return f"http://127.0.0.1:{holder.getsockname()[1]}"

    def test_a_call_is_repeated_if_no_member_got_it(self):
        client, seen = self.serve(
            problem(503, "shutting_down"), problem(503, "not_leader"),
            problem(429, "overloaded"), problem(401, "unauthorized"), OK)
        self.assertEqual(client.call("g", "m", timeout=60), "fine")
        self.assertEqual(len(seen), 5)

    def test_a_call_is_not_repeated_otherwise(self):
        for answer, kind in [
            (HANG_UP, eventd.OutcomeUnknown),
            ((503, "a proxy"), eventd.OutcomeUnknown),
            (problem(503, "timeout"), eventd.OutcomeUnknown),
            (problem(504, "reply-timeout"), eventd.ReplyTimeout),
            (problem(503, "no-responders"), eventd.NoResponders),
            ((307, "a redirect"), eventd.Error),
        ]:
            client, seen = self.serve(answer, OK)
            with self.assertRaises(eventd.Error) as caught:
                client.call("g", "m", timeout=60)
            self.assertEqual((type(caught.exception), len(seen)), (kind, 1))

    def test_a_call_passes_a_dead_and_a_frozen_node(self):
        client, _ = self.serve(OK, before=[self.port(False), self.port(True)])
        self.assertEqual(client.call("g", "m", timeout=60), "fine")

    def test_a_publish_is_repeated_with_the_same_id(self):
        client, seen = self.serve(HANG_UP, problem(503, "timeout"), OK)
        client.publish("c", Event("a"))
        self.assertEqual([body for body, *_ in seen], [seen[0][0]] * 3)

    def test_a_failed_publish_says_whether_it_was_sent(self):
        for listens, kind in [(False, eventd.Unreachable),
                              (True, eventd.OutcomeUnknown)]:
            with self.assertRaises(kind):
                Client(self.port(listens)).publish("c", Event("a"), timeout=0.5)

    def test_an_answer_is_read_however_it_is_framed(self):
        head = b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
        chunked = head + b"Transfer-Encoding: chunked\r\n\r\n"
        for answer in [
            head + b"\r\n123",
            b"HTTP/1.1 100 Continue\r\n\r\n" + head + b"\r\n123",
            chunked + b"1;a=b\r\n1\r\n2\r\n23\r\n0\r\nA: b\r\n\r\n",
        ]:
            self.assertEqual(self.serve((0, answer))[0].call("g", "m"), 123)
        for answer in [
            b"SSH-2.0\r\n\r\n", head + b"A: b\r\n" * 30_000,
            head + b"Content-Length: 4\r\n\r\n123",
            head + b"Content-Length: -1\r\n\r\n123",
            chunked + b"3\r\n123\r\n", chunked + b"1\r\n123\r\n0\r\n\r\n",
        ]:
            with self.assertRaises(eventd.OutcomeUnknown):
                self.serve((0, answer))[0].call("g", "m")

    def test_a_drain_that_fails_in_a_batch_is_repeated(self):
        acked = {"op": "acked"}
        failed = {"op": "error", "status": 503, "detail": "no leader"}
        client, seen = self.serve((200, {"items": [acked, failed]}),
                                  (200, {"items": [acked]}))
        outbox = Outbox(client._cluster, "/m", "1", 60)
        outbox.put({"op": "ack"})
        outbox.put({"op": "drain"})
        finish(outbox._send(finish(outbox._next_batch())))
        self.assertEqual([json.loads(body) for body, *_ in seen[1:]],
                         [[{"op": "drain"}]])

    def test_a_call_is_cancelled_after_its_deadline_without_eventd(self):
        job = eventd.Context({"call": "1", "timeoutMs": 1}, None,
                             threading.Condition())
        self.assertFalse(job.wait_cancelled(0))
        self.assertTrue(job.wait_cancelled(60))

    def test_a_kept_connection_gets_each_new_token(self):
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "token")
        file.write_text("first\n")
        client, seen = self.serve(*[OK] * 4, token_file=file)
        for text, encoding in [("a\r\n", "utf-8-sig"), ("b\r\n", "utf-16"),
                               ("cc", "utf-16-be"), ("", "ascii")]:
            file.write_bytes(text.encode(encoding))
            client.call("g", "m", timeout=60)
        self.assertEqual([token for _, token, _ in seen],
                         ["Bearer a", "Bearer b", "Bearer cc", "Bearer cc"])
        self.assertEqual(len({address for *_, address in seen}), 1)
