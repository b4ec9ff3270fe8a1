# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

import time
from dataclasses import dataclass

import eventd


@dataclass
class Job:
    n: int


worker = eventd.Client().member("demo/workers", channel="demo/jobs", parallel=4)


@worker.on_event
def work(job: Job) -> None:
    time.sleep(0.1)  # The work.
    print(f"{worker.id} has finished job {job.n}\n", end="", flush=True)


worker.run()
