# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Accounts whose only record is their events."""

import eventd

client = eventd.Client(namespace="bank")


def booking(account: str, amount: int) -> eventd.Event:
    return eventd.Event("booked", {"amount": amount}, subject=account)


def withdraw(account: str, amount: int, *partners: str) -> str:
    while True:
        history = client.history("accounts", subject=[account, *partners])
        balance = sum(event.data["amount"] for event in history.events)
        if balance < amount:
            return f"refused: only {balance} left"
        try:
            client.publish_if("accounts", history.condition,
                              booking(account, -amount))
            return f"paid {amount}"
        except eventd.ConditionFailed:
            continue  # Another writer came first, so decide again.
