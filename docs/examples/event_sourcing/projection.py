# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Keeps the balances in the SQLite file that its argument names."""

import sqlite3
import sys

import eventd

client = eventd.Client(namespace="bank")
db = sqlite3.connect(sys.argv[1])
db.executescript("""
    CREATE TABLE IF NOT EXISTS balances (account TEXT PRIMARY KEY, balance INT);
    CREATE TABLE IF NOT EXISTS checkpoint (id INT PRIMARY KEY, position TEXT);
    INSERT OR IGNORE INTO checkpoint VALUES (1, NULL);
""")

[position] = db.execute("SELECT position FROM checkpoint").fetchone()
with client.follow("accounts", start="earliest", recover=position) as events:
    for event in events:
        with db:  # One transaction.
            [balance] = db.execute(
                "INSERT INTO balances VALUES (?, ?) ON CONFLICT DO UPDATE "
                "SET balance = balance + excluded.balance RETURNING balance",
                [event.subject, event.data["amount"]]).fetchone()
            db.execute("UPDATE checkpoint SET position = ?", [events.position])
        print(events.position, event.subject, balance, flush=True)
