# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Models of the Pydantic that is installed, which may be version 1 or 2."""

import logging
import unittest
from datetime import datetime, timezone
from uuid import UUID

import pydantic
from eventd import Event, testing

logging.disable(logging.ERROR)


class Order(pydantic.BaseModel):
    order_id: UUID = pydantic.Field(alias="orderId")
    due: datetime
    count: int = pydantic.Field(1, gt=0)

    if pydantic.VERSION >= "2":
        model_config = {"strict": True}


ORDER = Order(orderId=UUID(int=1), due=datetime.now(timezone.utc))


def echo(order: Order) -> Event:
    return Event("done", order)


class Models(unittest.TestCase):
    def test_an_event_and_its_reply_carry_a_model(self) -> None:
        reply = testing.deliver(echo, ORDER).reply
        assert reply
        self.assertEqual(reply.data["orderId"], str(ORDER.order_id))
        self.assertEqual(reply.data_as(Order), ORDER)

    def test_a_call_carries_models_inside_other_types(self) -> None:
        def first(orders: list[Order | None]) -> object:
            return {"first": orders[0]}

        got = testing.call(first, [ORDER, None], returns=dict[str, Order])
        self.assertEqual(got.data, {"first": ORDER})

    def test_data_that_the_model_refuses_fails_with_400(self) -> None:
        for data in {"count": 0}, None, "text", b"\xff":
            self.assertEqual(testing.deliver(echo, data).status, 400)
        self.assertIn("count", testing.deliver(echo, {"count": 0}).message)
