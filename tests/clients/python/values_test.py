# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What the Python client does without a server."""

import enum
import json
import tempfile
import unittest
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Literal, NamedTuple, NewType, NotRequired, TypedDict
from uuid import UUID

import eventd
from eventd import Client, Event, aio, testing

NOON = datetime(2026, 3, 1, 12, tzinfo=timezone.utc)
ID = UUID(int=7)


class Colour(enum.Enum):
    RED = "red"


class Size(enum.Enum):
    BIG = 2


@dataclass
class Tree:
    size: int
    colour: Colour | None = None
    parts: list["Tree"] = field(default_factory=list)


class Point(NamedTuple):
    x: int
    y: int = 0


class Order(TypedDict):
    id: UUID
    note: "NotRequired[str]"


class OldSdkEvent:
    """Has the interface of `cloudevents.http.CloudEvent`."""

    def __init__(self, attributes, data):
        self.get_attributes = lambda: attributes
        self.get_data = lambda: data


class NewSdkEvent(OldSdkEvent):
    """Has the interface of `cloudevents.core.v1.event.CloudEvent`."""

    def get_time(self):
        return self.get_attributes()["time"]


class Values(unittest.TestCase):
    def test_data_becomes_the_type_that_is_asked_for(self):
        for data, kind, wanted in [
            ({"size": 1, "new": 2, "parts": [{"size": 2, "colour": "red"}]},
             Tree, Tree(1, None, [Tree(2, Colour.RED)])),
            ({"a": 1}, dict[str, float], {"a": 1.0}),
            ("2026-03-01T12:00:00Z", datetime, NOON),
            ("AP8=", bytes, b"\0\xff"),
            (None, int | None, None),
            ("b", Literal["a", "b"], "b"),
            (0.1, Decimal, Decimal("0.1")),
            ([1], Point, Point(1, 0)),
            ({"id": str(ID), "new": 2}, Order, {"id": ID}),
        ]:
            self.assertEqual(repr(Event("a", data).data_as(kind)), repr(wanted))

    def test_a_value_is_the_same_after_it_was_json(self):
        for value, kind, sent in [
            (ID, UUID, str(ID)),
            (Decimal("0.10"), Decimal, "0.10"),
            (date(2026, 3, 1), date, "2026-03-01"),
            (time(9, 30), time, "09:30:00"),
            ((1, "a"), tuple[int, str], [1, "a"]),
            ((ID,) * 2, tuple[UUID, ...], [str(ID)] * 2),
            ({"id": ID, "note": "a"}, Order, {"id": str(ID), "note": "a"}),
            ({ID: Point(1, 2)}, dict[UUID, Point], {str(ID): [1, 2]}),
            ({3: NOON}, dict[int, datetime], {"3": NOON.isoformat()}),
            ({3: 1}, dict[NewType("Id", int), int], {"3": 1}),
            ({Size.BIG: 1}, dict[Size, int], {"2": 1}),
            ({0.5: 1}, dict[float, int], {"0.5": 1}),
        ]:
            self.assertEqual(testing.call(lambda x: x, value).data, sent)
            self.assertEqual(repr(Event("a", sent).data_as(kind)), repr(value))

    def test_data_that_does_not_fit_is_refused_with_its_path(self):
        for data, kind, text in [
            ({}, Tree, "data.size is missing"),
            ({"size": True}, Tree, "data.size must be int, not bool"),
            ({"size": 1, "parts": [None]}, Tree, r"parts\[0\] must be dict"),
            ({"size": 1, "colour": "x"}, Tree, "colour: 'x' is not a valid"),
            (10 ** 400, float, "too large"),
            (True, Literal[1], "must be one of"),
            ({}, Order, "data.id is missing"),
            ({"id": "x"}, Order, "data.id: badly formed"),
            ("NaN", Decimal, "'NaN' is not a decimal number"),
            (True, Decimal, "must be str, not bool"),
            ("2026-03-01T12:00:00Z", date, "Invalid isoformat"),
            ([1, 2, 3], tuple[int, int], "must have 2 items, not 3"),
            ({"x": 1}, dict[int, int], "the key 'x' of data"),
        ]:
            with self.assertRaisesRegex(eventd.Failure, text) as caught:
                Event("a", data).data_as(kind)
            self.assertEqual(caught.exception.status, 400)

    def test_an_event_goes_to_each_sdk_and_back(self):
        event = Event("a", b"\xff", time=NOON, extensions={"zone": "b"})
        for kind, when in (OldSdkEvent, NOON.isoformat()), (NewSdkEvent, NOON):
            made = event.to_sdk(kind)
            self.assertEqual(made.get_data(), b"\xff")
            self.assertEqual(made.get_attributes(), {
                "specversion": "1.0", "type": "a", "source": event.source,
                "id": event.id, "time": when, "zone": "b"})
            self.assertEqual(Event.from_sdk(made), event)

    def test_a_leap_second_is_passed_on(self):
        fields = Event("a").to_dict() | {"time": "2016-12-31T23:59:60Z"}
        self.assertEqual(Event.from_dict(fields).to_dict(), fields)


class Mistakes(unittest.TestCase):
    def test_wrong_arguments_name_their_cause(self):
        client = Client("http://127.0.0.1:1")
        member = client.member("g")

        def later(event):
            yield

        def takes_set(data: set):
            pass

        def publish(**when):
            client.publish("c", Event("a"), **when)

        for text, mistake in {
            "not a URL": lambda: Client("ftp://localhost:8080"),
            "retry_after": lambda: eventd.Failure("a", "b", 429, float("inf")),
            "at least one": lambda: Client([]),
            "cannot have a user": lambda: Client("http://a:b@localhost"),
            "only to loopback": lambda: Client("http://a.invalid", token="t"),
            "exactly one token": lambda: Client(token="a\r\nb: c"),
            "NAMESPACE/NAME": lambda: client.members("a/b/c"),
            "not a name": lambda: client.members("a/.."),
            "eventd.Event": lambda: client.publish("c", {"type": "a"}),
            "data.tags: a set cannot be sent as JSON":
                lambda: client.publish("c", Event("a", {"tags": {1}})),
            "Decimal NaN": lambda: client.call("g", "m", Decimal("NaN")),
            "has no zone": lambda: publish(at=datetime(2030, 1, 1)),
            "must be a datetime": lambda: publish(at="tomorrow"),
            "10 years": lambda: publish(delay=timedelta.max),
            "replace needs": lambda: publish(replace=True),
            "not nan": lambda: publish(delay=float("nan")),
            "`delay`, not both": lambda: publish(at=NOON, delay=1),
            "cannot be read as": lambda: member.on_event(takes_set),
            "async def": lambda: aio.Client("127.0.0.1:1").member("g").on_event(
                lambda: 0),
            "no zone": lambda: client.follow("c", start=datetime(2026, 1, 1)),
            "position": lambda: client.follow("c", recover="1:2\r\n"),
            "timeout must": lambda: client.call("g", "m", timeout=5000),
            "not both": lambda: client.call("g", "m", member="a", holder=True),
            "credit must": lambda: client.member("g", parallel=4, credit=2),
            "generator": lambda: member.on_event(later),
            "use a dataclass": lambda: member.method("m")(lambda a, b, c: 0),
            "128 letters": lambda: member.method(lambda: 0),
        }.items():
            with self.assertRaisesRegex((ValueError, TypeError), text):
                mistake()

    def test_wrong_files_name_their_cause(self):
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "file")
        with_program = json.dumps({
            "current-context": "a",
            "contexts": [
                {"name": "a", "context": {"cluster": "a", "user": "a"}}],
            "clusters": [{"name": "a", "cluster": {"server": "http://a"}}],
            "users": [{"name": "a", "user": {"exec": {}}}]})
        for name in "ca", "token_file":
            with self.assertRaisesRegex(eventd.Error, "cannot read .*file"):
                Client(**{name: file})
        for content, use, text in [
            ("kind: Config", Client.from_kubeconfig, "kubeconfig -o json"),
            ("[]", Client.from_kubeconfig, "kubeconfig -o json"),
            (with_program, Client.from_kubeconfig, "has no token"),
            ("", lambda x: Client(ca=x), "no certificate"),
            ("\n", lambda x: Client(token_file=x), "exactly one token"),
        ]:
            file.write_text(content)
            with self.assertRaisesRegex(ValueError, text):
                use(file)
