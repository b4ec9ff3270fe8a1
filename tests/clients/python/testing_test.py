# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""eventd.testing, and through it what handlers get and return."""

import asyncio
import functools
import logging
import unittest
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Optional, Protocol, TypeVar

import eventd
from eventd import Event, aio, testing

logging.disable(logging.ERROR)


@dataclass
class Job:
    price: Decimal


class HasId(Protocol):
    id: str


def work(job: Job, context: eventd.Context) -> Event:
    context.progress(job)
    if not job.price:
        raise eventd.Failure("E_FREE", "it is free", 429, retry_after=2)
    return Event(context.event.type, [1 / job.price, context.attempt])


def double(job: Job) -> Job:
    if not job.price:
        raise eventd.Failure("E_FREE", "it is free")
    return Job(2 * job.price)


class Outcomes(unittest.TestCase):
    def test_an_event_has_a_reply_or_a_failure_and_progress(self) -> None:
        got = testing.deliver(work, Event("a", Job(Decimal(4))), attempt=3)
        self.assertEqual((got.ok, got.reply.type, got.reply.data, got.progress),
                         (True, "a", ["0.25", 3], [{"price": "4"}]))
        for data, wanted in [
            ({"price": 0}, (429, "it is free", 2)),
            ({}, (400, "data.price is missing", None)),
        ]:
            got = testing.deliver(work, data)
            self.assertEqual((got.status, got.message, got.retry_after), wanted)

    def test_a_handler_gets_the_trace_context(self) -> None:
        async def echo(context: aio.Context) -> Event:
            return Event("traced", context.trace)

        for trace in ({}, {"traceparent": "p"},
                      {"traceparent": "p", "tracestate": "s"}):
            for got in (testing.deliver(echo, trace=trace),
                        asyncio.run(testing.deliver_async(echo, trace=trace))):
                self.assertEqual(got.reply.data, trace)

    def test_a_decorator_that_names_its_argument_gets_the_event(self) -> None:
        def price(job: Job) -> Event:
            return Event("priced", job.price)

        for wrapper in (lambda event: price(event.data_as(Job)),
                        lambda *arguments: price(*arguments)):
            got = testing.deliver(functools.wraps(price)(wrapper), {"price": 1})
            self.assertEqual(got.status, 200)

    def test_a_part_that_json_cannot_be_is_refused_at_once(self) -> None:
        @dataclass
        class Tagged:
            tags: list[set[str]] | None = None

        def handle(job: Tagged) -> None:
            pass

        with self.assertRaisesRegex(TypeError, r"data\.tags"):
            testing.deliver(handle, {})

    def test_a_call_has_an_answer_or_a_code(self) -> None:
        self.assertEqual(testing.call(double, {"price": 1}, returns=Job).data,
                         Job(Decimal(2)))
        for handler, code in [
            (double, "E_FREE"), (lambda: {1}, "TypeError"),
            (lambda: next(iter([])), "StopIteration"),
        ]:
            got = testing.call(handler, {"price": 0})
            self.assertEqual((got.ok, got.code), (False, code))

    def test_the_annotation_says_what_a_handler_of_events_gets(self) -> None:
        unknown = "only_for_type_checkers.Event"
        for kind, data, wanted in [
            (Event, 1, Event), ("eventd.Event", 1, Event), (object, 1, Event),
            (Event | None, 1, Event), (float, 1, float), (dict, {}, dict),
            (bytes, b"\xff", bytes), (Job | None, None, type(None)),
            (Optional["Event"], 1, Event), (Optional[unknown], 1, Event),
            (HasId, 1, Event), (TypeVar("E", bound=Event), 1, Event),
            (Any | None, 1, Event), (Optional["Job"], {"price": 1}, Job),
            (list["Job"], [{"price": 1}], list),
        ]:
            def handler(x: kind) -> Event:
                return Event(type(x).__name__)

            self.assertEqual(testing.deliver(handler, data).reply.type,
                             wanted.__name__)

    def test_a_result_after_the_timeout_does_not_count(self) -> None:
        async def stubborn(context: aio.Context) -> None:
            try:
                await asyncio.sleep(600)
            except asyncio.CancelledError:
                pass

        for got in [
            testing.call(lambda _, x: x.wait_cancelled(), timeout=0.05),
            asyncio.run(testing.deliver_async(stubborn, timeout=0.05)),
            asyncio.run(testing.call_async(stubborn, timeout=0.05)),
        ]:
            self.assertEqual(got.status, 504)

    def test_an_async_handler_runs_with_or_without_a_loop(self) -> None:
        async def later(job: Job) -> Job:
            await asyncio.sleep(0)
            return double(job)

        async def in_loop() -> testing.Outcome:
            with self.assertRaisesRegex(RuntimeError, "call_async"):
                testing.call(later, {"price": 1})
            return await testing.call_async(later, {"price": 1})

        for got in testing.call(later, {"price": 1}), asyncio.run(in_loop()):
            self.assertEqual(got.data, {"price": "2"})
