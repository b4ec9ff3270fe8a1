# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Publishes the rows of an outbox table: relay.py DATABASE CHANNEL_URL

import sys
import time
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import psycopg2  # type: ignore

# PostgreSQL writes the JSON, so no number is rounded on the way.
TAKE = """
WITH taken AS (
  DELETE FROM outbox WHERE seq = ANY (ARRAY (
    SELECT seq FROM outbox WHERE error IS NULL
    ORDER BY seq LIMIT %s FOR UPDATE SKIP LOCKED))
  RETURNING *)
SELECT seq, json_build_object('specversion', '1.0', 'id', id, 'time', time,
  'source', source, 'type', type, 'data', data)::text FROM taken ORDER BY seq"""


def publish(url, events):
    request = Request(url, f"[{','.join(events)}]".encode(),
                      {"Content-Type": "application/cloudevents-batch+json"})
    try:
        with urlopen(request, timeout=10) as answer:
            return answer.status, ""
    except HTTPError as error:
        return error.code, error.read().decode(errors="replace")
    except (OSError, HTTPException) as error:
        return None, str(error)


database, url = sys.argv[1:]
db = psycopg2.connect(database)
sql = db.cursor()
# If this relay hangs, PostgreSQL releases its rows.
sql.execute("SET idle_in_transaction_session_timeout = '30s'")
db.commit()
limit = 64
while True:
    sql.execute(TAKE, [limit])
    rows = sql.fetchall()
    if not rows:
        db.rollback()
        time.sleep(0.2)
        continue
    status, why = publish(url, [event for _, event in rows])
    if status == 202:
        db.commit()
        limit = min(limit * 2, 64)
        continue
    db.rollback()
    print(f"{len(rows)} rows not published: {status} {why}", file=sys.stderr)
    limit = max(len(rows) // 2, 1)  # Narrows down a bad row, or a large batch.
    if status not in (413, 422) and "/errors/invalid_event" not in why:
        time.sleep(1)
    elif len(rows) == 1:
        sql.execute("UPDATE outbox SET error = %s WHERE seq = %s",
                    [why, rows[0][0]])
        db.commit()
