# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""A Celery application. Usage: celery_app.py URL worker|client|ranked"""

import json
import sys

from celery import Celery  # type: ignore

app = Celery("shop", broker=sys.argv[1], backend="rpc://")
app.conf.task_queue_max_priority = 10


@app.task(name="divide")
def divide(a, b):
    return a / b


@app.task(name="note")
def note(text):
    print(f"note {text[:8]} {len(text)}")


def ranked():
    for text, priority in [("first", 1), ("large" * 500_000, 1), ("urgent", 9)]:
        note.apply_async((text,), priority=priority)


def client():
    calls = [divide.delay(n, 2) for n in range(4)]
    seen = {"results": [x.get() for x in calls]}
    seen["failure"] = repr(divide.delay(1, 0).get(propagate=False))
    seen["chain"] = (divide.s(8, 2) | divide.s(2))().get()
    # The worker holds these unacknowledged. They are more than its prefetch.
    for _ in range(6):
        divide.apply_async((1, 1), countdown=3600)
    seen["behind"] = divide.delay(9, 3).get()
    seen["due"] = divide.apply_async((8, 2), countdown=0.2).get()
    seen["ping"] = app.control.ping(["w1@test"], timeout=60)
    print(json.dumps(seen))


if __name__ == "__main__":
    if sys.argv[2] == "worker":
        # Unlike the other pools, "solo" leaves no process behind when killed.
        app.worker_main(["worker", "--pool=solo", "--concurrency=1",
                         "--hostname=w1@test", "--loglevel=info"])
    else:
        {"client": client, "ranked": ranked}[sys.argv[2]]()
