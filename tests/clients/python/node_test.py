# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The Python client with the real node that EVENTD_SERVER names."""

import json
import logging
import os
import queue
import sys
import threading
import time
import unittest
import urllib.request
import uuid
from dataclasses import dataclass
from datetime import datetime, timezone
from itertools import islice

import eventd
from eventd import Event

PATIENCE = 60
API = "messaging.knative.dev/v1"
logging.disable(logging.ERROR)


@dataclass
class Pair:
    a: int
    b: int = 0


def numbered(*numbers):
    return [Event("even" if n % 2 == 0 else "odd", n) for n in numbers]


def take(follower, n):
    return [event.data for event in islice(follower, n)]


def channel_ref(name):
    return {"apiVersion": API, "kind": "Channel", "name": name}


class Scene(unittest.TestCase):
    def setUp(self):
        self.namespace = uuid.uuid4().hex
        self.client = self.enterContext(eventd.Client(namespace=self.namespace))
        self.create("Channel", "c")

    def api(self, method, path, body=None):
        url = (f"{os.environ['EVENTD_SERVER']}/apis/{API}/namespaces/"
               f"{self.namespace}/{path}")
        request = urllib.request.Request(
            url, body and json.dumps(body).encode(),
            {"Content-Type": "application/json"}, method=method)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(request, timeout=PATIENCE) as answer:
            return json.load(answer)

    def create(self, kind, name, settings={}, **spec):
        annotations = {f"eventd.dev/{k}": x for k, x in settings.items()}
        self.api("POST", f"{kind.lower()}s", {
            "apiVersion": API, "kind": kind, "spec": spec,
            "metadata": {"name": name, "annotations": annotations}})

    def share(self, **spec):
        group = {"apiVersion": "eventd.dev/v1", "kind": "Group", "name": "g"}
        self.create("Subscription", "s", {"start": "earliest"},
                    channel=channel_ref("c"), subscriber={"ref": group}, **spec)

    def until(self, holds):
        end = time.monotonic() + PATIENCE
        while not holds():
            self.assertLess(time.monotonic(), end)
            time.sleep(0.02)


class Channels(Scene):
    def test_a_timer_can_have_a_uuid_as_its_id(self):
        timer = Event("a", id=uuid.uuid4())
        for replaced in 0, 1:
            timer.data = replaced
            got = self.client.publish("c", timer, delay=3600, replace=True)
            self.assertEqual(got.replaced, replaced)
        self.assertTrue(self.client.cancel("c", timer.id))

    def test_an_event_comes_back_as_it_was_and_can_be_passed_on(self):
        events = [
            Event("a", {"ü": "\n\u2028😀"}, subject="<b>", extensions={"n": 1},
                  time=datetime(2026, 3, 1, tzinfo=timezone.utc)),
            Event("b", b"\0\xff", datacontenttype="image/png"),
            Event("c", "x" * 500_000, datacontenttype="text/plain")]
        self.assertEqual(self.client.publish("c", events),
                         eventd.Published(0, 3, 0))
        got = list(islice(self.client.follow("c", start="earliest"), 3))
        self.assertGreater(got[1].time, events[0].time)
        events[1].time = events[2].time = got[1].time
        self.assertEqual([x.to_dict() for x in got],
                         [x.to_dict() for x in events])
        self.assertEqual(got[2].extensions["eventdoffset"], "2")
        self.assertEqual(self.client.publish("c", got).duplicates, 3)

    def test_a_repeat_is_dropped_only_within_a_dedup_window(self):
        self.create("Channel", "off", {"dedup-window": "PT0S"})
        event = Event("a")
        for channel, second in ("c", (0, 0, 1)), ("off", (1, 1, 0)):
            self.client.publish(channel, event)
            self.assertEqual(self.client.publish(channel, event),
                             eventd.Published(*second))

    def test_bytes_that_come_back_as_text_are_not_read_as_base64(self):
        self.client.publish(
            "c", Event("a", b"test", datacontenttype="text/plain"))
        event = next(self.client.follow("c", start="earliest"))
        self.assertEqual([event.data_as(x) for x in (bytes, bytes | str)],
                         [b"test", "test"])

    def test_an_address_needs_no_scheme(self):
        address = os.environ["EVENTD_SERVER"].removeprefix("http://")
        with eventd.Client(address, namespace=self.namespace) as client:
            self.assertEqual(client.publish("c", Event("a")).count, 1)

    def test_refusals_have_their_names(self):
        client = self.client
        for name, mistake in [
            ("not_found", lambda: client.publish("none", Event("a"))),
            ("not_found", lambda: client.follow("none")),
            ("invalid_event", lambda: client.publish("c", Event(""))),
            ("invalid_request", lambda: client.follow("c", filter="type =")),
            ("invalid_request", lambda: client.member("g", "a/b?c").start()),
            ("payload_too_large",
             lambda: client.publish("c", Event("a", "x" * 20_000_000))),
        ]:
            with self.assertRaises(eventd.Error) as caught:
                mistake()
            self.assertEqual(caught.exception.type, name)

    def test_a_follower_filters_and_another_resumes(self):
        self.client.publish("c", numbered(0))
        wanted = "type = 'even' OR type = '&+%'"
        with self.client.follow("c", filter=wanted) as first:
            self.client.publish("c", numbered(*range(1, 9)))
            self.assertEqual(take(first, 2), [2, 4])
        self.assertEqual(list(first), [])
        second = self.client.follow("c", filter=wanted, recover=first.position)
        self.assertEqual(take(second, 2), [6, 8])
        threading.Timer(0.1, second.close).start()
        self.assertEqual(list(second), [])

    def test_a_follower_resumes_at_the_event_that_has_failed(self):
        self.client.publish("c", numbered(0, 1, 2))
        for failed in 0, 1:
            with self.assertRaises(ZeroDivisionError):
                with self.client.follow("c", start="earliest") as first:
                    for event in first:
                        1 / (event.data - failed)
            with self.client.follow("c", recover=first.position) as second:
                self.assertEqual(take(second, 1), [failed])

    def test_trimmed_events_are_a_gap(self):
        self.create("Channel", "short", {"retention-events": "1"})
        position = self.client.follow("short").position
        for n in range(3):
            self.client.publish("short", numbered(n))
        self.until(lambda: take(self.client.follow("short", start="earliest"),
                                1) == [2])
        for where in {"recover": position}, {"start": 0}:
            with self.assertRaises(eventd.Gap):
                self.client.follow("short", **where)
            gaps = []
            follower = self.client.follow("short", on_gap=gaps.append, **where)
            self.assertEqual(take(follower, 1), [2])
            self.assertEqual([x.type for x in gaps], ["offset_trimmed"])

    def test_a_channel_that_is_created_again_is_a_gap(self):
        for name, durability in ("disk", "fsync"), ("memory", "memory"):
            self.create("Channel", name, {"durability": durability})
            gaps = []
            follower = self.client.follow(name, on_gap=gaps.append)
            self.api("DELETE", f"channels/{name}")
            self.create("Channel", name, {"durability": durability})
            self.client.publish(name, numbered(7))
            self.assertEqual(take(follower, 1), [7])
            self.assertEqual([x.type for x in gaps], ["epoch_mismatch"])


class Groups(Scene):
    def serve(self, id, **methods):
        member = self.client.member("g", id)
        for name, function in methods.items():
            member.method(name)(function)
        member.start()
        return member

    def is_all_done(self):
        status = self.api("GET", "subscriptions/s")["status"]["eventd"]
        return status["lag"] == 0

    def test_a_watcher_sees_members_come_and_go(self):
        changes = self.client.watch("g")
        self.assertEqual(next(changes).roster.members, {})
        with self.client.member("g", "a", meta={"zone": "b"}):
            roster = self.client.members("g")
            self.assertEqual(roster.holder, "a")
            self.assertEqual(roster.members["a"].meta, {"zone": "b"})
            self.assertEqual(next(changes).roster, roster)
        left = next(x for x in changes if x.kind == "leave")
        self.assertEqual((left.member.id, left.reason, left.roster.members),
                         ("a", "left", {}))

    def test_the_role_passes_on_and_calls_follow_it(self):
        fences = queue.Queue()
        first = self.serve("a", name=lambda: "a")
        second = self.client.member("g", "b")
        second.on_hold(fences.put)
        second.method("name")(lambda _, call: f"b{call.fence}")
        with second:
            self.assertEqual((first.fence, second.fence), (1, 0))
            self.assertEqual(self.client.call("g", "name", holder=True), "a")
            first.close()
            self.assertEqual((first.fence, fences.get(timeout=PATIENCE)),
                             (0, 2))
            self.assertEqual(self.client.call("g", "name", holder=True), "b2")
        self.assertEqual(fences.get_nowait(), 0)

    def test_a_holder_steps_back_before_it_drains(self):
        fences, may_return = queue.Queue(), threading.Event()
        member = self.client.member("g", "a")
        member.on_hold(lambda x: fences.put(x) or x or may_return.wait())
        with member:
            self.assertEqual(fences.get(timeout=PATIENCE), 1)
            member.drain()
            self.assertEqual((member.fence, fences.get(timeout=PATIENCE)),
                             (0, 0))
            self.assertFalse(member.wait(0.3))
            self.assertEqual(self.client.members("g").holder, "a")
            may_return.set()

    def test_a_drain_that_takes_too_long_ends_the_handlers(self):
        jobs = queue.Queue()
        member = self.client.member("g", drain_timeout=0.1)
        member.on_event(lambda _, job: jobs.put(job) or job.wait_cancelled())
        self.share()
        self.client.publish("c", Event("a"))
        with self.assertRaisesRegex(eventd.Error, "has not drained"), member:
            job = jobs.get(timeout=PATIENCE)
        self.assertTrue(job.cancelled)

    def test_a_hung_handler_does_not_outlast_a_drain_from_outside(self):
        began, never = threading.Event(), threading.Event()
        member = self.client.member("g", drain_timeout=0.1)
        member.on_event(lambda: began.set() or never.wait())
        self.share(delivery={"timeout": "PT1S"})
        self.client.publish("c", Event("a"))
        member.start()
        self.assertTrue(began.wait(PATIENCE))
        member._poller.drain()  # This sets no timer, like `eventctl drain`.
        with self.assertRaisesRegex(eventd.Error, "has not drained"):
            member.wait(PATIENCE)

    def test_an_event_is_cancelled_after_its_timeout(self):
        ends = queue.Queue()
        member = self.client.member("g")

        @member.on_event
        def slow(job: eventd.Context):
            job.progress()
            ends.put(job.wait_cancelled(PATIENCE))

        self.share(delivery={"timeout": "PT1S"})
        self.client.publish("c", Event("a"))
        with member:
            self.assertTrue(ends.get(timeout=PATIENCE))

    def test_a_member_that_is_replaced_ends(self):
        old = self.serve("a")
        self.serve("a")
        with self.assertRaises(eventd.MemberGone) as caught:
            old.wait(PATIENCE)
        self.assertEqual((caught.exception.reason, old.fence), ("replaced", 0))

    def test_methods_have_types_and_errors(self):
        def swap(x: Pair) -> Pair:
            return Pair(x.b, x.a)

        self.serve("a", swap=swap, exit=lambda: sys.exit(1), odd=lambda: {1},
                   huge=lambda: "x" * 2_000_000, **{"": lambda x: x})
        call = self.client.call
        self.assertEqual(call("g", "swap", Pair(1), returns=Pair), Pair(0, 1))
        for value in None, 0, "", "a", [], False:
            self.assertEqual(call("g", "", value, member="a"), value)
        for method, code in [
            ("swap", "invalid_argument"), ("none", "unknown_method"),
            ("exit", "SystemExit"), ("odd", "TypeError"),
            ("huge", "payload_too_large"),
        ]:
            with self.assertRaises(eventd.HandlerError) as caught:
                call("g", method, {"a": "1"}, timeout=PATIENCE)
            self.assertEqual((caught.exception.member, caught.exception.code),
                             ("a", code))
        with self.assertRaisesRegex(eventd.Error, "must be int, not dict"):
            call("g", "swap", Pair(1), returns=int)

    def test_a_call_to_all_has_a_result_for_each(self):
        with self.assertRaises(eventd.NoResponders):
            self.client.call_all("g", "m")
        self.serve("good", m=lambda: Pair(1))
        self.serve("other", m=lambda: "text")
        self.serve("bad", m=lambda: 1 / 0)
        self.serve("slow", m=lambda _, call: call.wait_cancelled())
        results = self.client.call_all("g", "m", returns=Pair, timeout=2)
        good, *others = results
        self.assertEqual((results.ok, good.data), (False, Pair(1)))
        self.assertEqual([x.error.type for x in others],
                         ["invalid_result", "handler-error", "reply-timeout"])
        with self.assertRaisesRegex(eventd.HandlerError, "division by zero"):
            others[1].data

    def test_a_kept_call_reaches_a_later_member(self):
        got = queue.Queue()
        self.assertEqual(list(self.client.call_all("g", "set", 5, keep=True)),
                         [])
        self.serve("a", set=lambda x, call: got.put((x, call.kept_number)))
        self.assertEqual(got.get(timeout=PATIENCE), (5, 1))
        results = self.client.call_all("g", "set", 6, keep=True)
        self.assertEqual((results.ok, results.kept_number), (True, 2))

    def test_progress_keeps_an_event_beyond_its_timeout(self):
        attempts = queue.Queue()
        member = self.client.member("g", parallel=2)

        @member.on_event
        def slow(job: eventd.Context):
            attempts.put(job.attempt)
            for _ in range(30):
                job.progress()
                time.sleep(0.1)

        self.share(delivery={"timeout": "PT2S", "backoffDelay": "PT0S"})
        self.client.publish("c", Event("a"))
        with member:
            self.assertEqual(attempts.get(timeout=PATIENCE), 1)
        self.assertTrue(attempts.empty())
        self.until(self.is_all_done)

    def test_events_run_in_parallel_and_each_once(self):
        meeting, done = threading.Barrier(4), []
        member = self.client.member("g", parallel=4, credit=200)

        @member.on_event
        def work(event):
            if event.data < 4:
                meeting.wait(PATIENCE)
            done.append(event.data)

        self.share()
        self.client.publish("c", numbered(*range(1000)))
        with member:
            self.until(lambda: len(done) >= 1000)
        self.assertEqual(sorted(done), list(range(1000)))
        self.until(self.is_all_done)

    def test_a_reply_is_passed_on_and_a_bad_event_is_a_dead_letter(self):
        self.create("Channel", "out")
        out = {"ref": channel_ref("out")}
        self.share(reply=out, delivery={"deadLetterSink": out})
        member = self.client.member("g", credit=8)
        member.on_event(lambda x: Event("reply" * x.data_as(Pair).a))
        self.client.publish("c", [Event("a", Pair(1)), Event("bad data", 2),
                                  Event("bad reply", Pair(0))])
        with member:
            got = islice(self.client.follow("out", start="earliest"), 3)
            codes = {x.type: x.extensions.get("knativeerrorcode") for x in got}
        self.assertEqual((codes["reply"], int(codes["bad data"])), (None, 400))
        self.assertIn("bad reply", codes)
