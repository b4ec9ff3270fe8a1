# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

import eventd

client = eventd.Client()
client.declare("demo/jobs")
jobs = [eventd.Event("job", {"n": n}) for n in range(1, 21)]
print(client.publish("demo/jobs", jobs).count, "jobs were added")
