# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""The rows of tools/bench/compare."""

import functools

from . import peers
from .report import BYTES, CPU, MB, MS, RATE, S, TIMES, Figure, Row, Work

PARTS = range(1, 13)
MILLION = 1_000_000

# The rows that say most about speed. `--only speed` selects them.
SPEED = ["P1.single-64.redis", "P1.single-1.redis", "P1.single-64.rabbitmq",
         "P1.single-1.rabbitmq", "P1.channels", "P1.tls",
         "P2.batch.redis", "P3.p50.redis", "P4.one", "P10.single",
         "P12.publish", "P12.call-64", "P12.crowd"]


def is_named(row, name):
    """Whether the row's key is this name, or begins with its words."""
    return f"{row.key}.".lower().startswith(f"{name}.".lower())


class Plan:
    """What to measure: each part is a function that gives its rows."""

    def __init__(self, works, options):
        self.works, self.options = works, options

    def rows(self):
        return [row for n in PARTS for row in getattr(self, f"p{n}")()]

    # -- the works that several parts share, each measured once a run --------

    def ours(self, name, field, measure, *args, **named):
        work = Work(name, functools.partial(measure, *args, **named))
        return Figure(work, field)

    def other(self, label, name, field, measure, *args):
        work = Work(name, functools.partial(measure, *args))
        return Figure(work, field, label)

    def single(self, n, field="events_per_s"):
        return self.ours(f"eventd single {n}", field,
                         self.works.eventd_single, n)

    def batch(self, field="events_per_s"):
        return self.ours("eventd batch", field, self.works.eventd_batch)

    def deliver(self, field, subscribers=1, rate=0, slow=0):
        return self.ours(
            f"eventd deliver {subscribers} rate {rate} slow {slow}", field,
            self.works.eventd_deliver, subscribers, rate, slow)

    def killed(self, events):
        return self.ours(f"eventd killed {events}", "ready_s",
                         self.works.eventd_killed, events)

    def stored(self, field):
        events = self.options.events
        return self.ours(f"eventd stored {events}", field,
                         self.works.eventd_stored, events)

    def nothing(self, n, field="events_per_s"):
        return self.other("do-nothing Beast", f"nothing single {n}", field,
                          self.works.nothing_single, n)

    def redis(self, clients, pipeline, field="events_per_s"):
        label = f"Redis always, {clients} x {pipeline}"
        return self.other(label, f"redis {clients}x{pipeline}", field,
                          self.works.redis_publish, clients, pipeline)

    def redis_stored(self, field):
        events = self.options.events
        return self.other("Redis always", f"redis stored {events}", field,
                          self.works.redis_stored, events)

    # -- the parts -----------------------------------------------------------

    def p1(self):
        for n in (64, 1):
            what = f"single POST, {n} connection{'s' if n > 1 else ''}"
            ours = self.single(n)
            yield Row(f"P1.single-{n}.beast", what, RATE, ours,
                      self.nothing(n))
            yield Row(f"P1.single-{n}.nginx", what, RATE, ours,
                      self.other("nginx return 204", f"nginx single {n}",
                                 "events_per_s", self.works.nginx_single, n))
            yield Row(f"P1.single-{n}.redis", what, RATE, ours,
                      self.redis(n, 1))
            yield Row(f"P1.single-{n}.rabbitmq", what, RATE, ours,
                      self.other("RabbitMQ, quorum queue with confirms",
                                 f"rabbitmq {n}", "events_per_s",
                                 self.works.rabbitmq_publish, n))
        yield Row("P1.single-1.disk", what, RATE, ours,
                  self.other("append 4 KiB + fdatasync", "disk append",
                             "events_per_s", self.works.disk_append))
        for n in (64, 1_000):
            yield Row(f"P1.channels.{n}",
                      f"single POST, 64 connections, {n} channels in turn",
                      RATE, self.ours(f"eventd channels {n}", "events_per_s",
                                      self.works.eventd_channels, n),
                      self.as_other(self.single(64), "eventd, one channel"))
        for key, what in (("token", "a token"), ("tls", "TLS and a token")):
            yield Row(f"P1.{key}.plain",
                      f"single POST, 64 connections, with {what}", RATE,
                      self.ours(f"eventd {key}", "events_per_s",
                                self.works.eventd_tls, key == "tls"),
                      self.as_other(self.single(64), "eventd, plain HTTP"))

    def p2(self):
        what = "batch POST of 100, 64 connections"
        yield Row("P2.batch.redis", what, RATE, self.batch(),
                  self.redis(64, 64))
        yield Row("P2.batch.rocksdb", what, RATE, self.batch(),
                  self.other("RocksDB, 4 096 packed, sync", "rocksdb packed",
                             "events_per_s", self.works.rocksdb_packed))

    def p3(self):
        others = (("redis", "Redis always, XADD to XREAD", peers.redis),
                  ("nats", "NATS JetStream, to a push consumer", peers.nats))
        for name, label, start in others:
            for part in ("p50", "p99"):
                field = f"{part}_ms"
                yield Row(f"P3.{part}.{name}",
                          f"POST to delivery at 1 000/s, {part}", MS,
                          self.deliver(field, 1, 1_000),
                          self.other(label, f"{name} latency", field,
                                     self.works.peer_latency, start, 1_000))

    def p4(self):
        field = "per_subscriber_per_s"
        all_ten = self.deliver("events_per_s", 10)
        yield Row("P4.one.beast", "HTTP in, HTTP out, 1 subscriber", RATE,
                  self.deliver("events_per_s"), self.nothing(64))
        yield Row("P4.ten.one", "the same, 10 subscribers together", RATE,
                  all_ten, self.as_other(self.deliver("events_per_s"),
                                         "eventd, 1 subscriber"))
        yield Row("P4.slow.ten",
                  "10 subscribers, 1 answers in 1 s: each of the others", RATE,
                  self.deliver(field, 10, 0, 1),
                  self.as_other(self.deliver(field, 10),
                                "eventd, 10 fast ones, each"))

    def p5(self):
        other = self.redis_stored("http_replay_per_s")
        yield Row("P5.tool.redis", "replay, files to NDJSON, by the tool",
                  RATE, self.stored("tool_replay_per_s"), other)
        yield Row("P5.http.redis", "replay over HTTP", RATE,
                  self.stored("http_replay_per_s"), other)

    def p6(self):
        seconds = self.options.rss_seconds
        field = "peak_rss_bytes"
        yield Row("P6.loaded.redis", f"peak RSS under P2 for {seconds:g} s",
                  MB, self.ours("eventd loaded", field,
                                self.works.eventd_loaded, seconds),
                  self.as_other(self.redis_stored("rss_bytes"),
                                f"Redis with {self.options.events} events"))
        idle = self.ours("eventd idle", "rss_bytes", self.works.eventd_idle)
        for name, label, start in (("redis", "Redis", peers.redis),
                                   ("nats", "NATS", peers.nats)):
            yield Row(f"P6.idle.{name}", "RSS idle", MB, idle,
                      self.other(label, f"{name} idle", "rss_bytes",
                                 self.works.peer_idle, start))
        count = self.options.resources
        yield Row("P6.resources.idle",
                  f"RSS with {count} channels and {count} subscriptions", MB,
                  self.ours("eventd resources", "rss_bytes",
                            self.works.eventd_resources, count),
                  self.as_other(idle, "eventd, idle"))

    def p7(self):
        usual = self.killed(self.options.events)
        yield Row("P7.million.redis",
                  f"ready after SIGKILL, {self.options.events} events", S,
                  usual, self.redis_stored("ready_s"))
        if self.options.long:
            yield Row("P7.ten-million.million",
                      "ready after SIGKILL, 10 000 000 events", S,
                      self.killed(10 * MILLION),
                      self.as_other(usual, f"eventd, {self.options.events}"))

    def p8(self):
        for key, field, what, unit in (
                ("disk", "disk_bytes_per_event", "disk per event", BYTES),
                ("written", "written_per_byte",
                 "bytes written per byte of event", TIMES)):
            yield Row(f"P8.{key}.redis", what, unit, self.stored(field),
                      self.redis_stored(field))

    def p9(self):
        field = "cpu_s_per_million"
        what = "CPU seconds of the server per million events"
        yield Row("P9.single.beast", f"{what}: single", CPU,
                  self.single(64, field), self.nothing(64, field))
        yield Row("P9.single.redis", f"{what}: single", CPU,
                  self.single(64, field), self.redis(64, 1, field))
        yield Row("P9.batch.redis", f"{what}: batch", CPU, self.batch(field),
                  self.redis(64, 64, field))
        yield Row("P9.in-out.beast", f"{what}: HTTP in and out", CPU,
                  self.deliver(field), self.nothing(64, field))

    def p10(self):
        for name, measure, one in (
                ("single", self.works.cluster_single, self.single(64)),
                ("batch", self.works.cluster_batch, self.batch())):
            yield Row(f"P10.{name}.one", f"three nodes, {name} POST", RATE,
                      self.ours(f"cluster {name}", "events_per_s", measure),
                      self.as_other(one, "eventd, one node"))

    def p11(self):
        lines = self.options.events
        yield Row("P11.lines.post", "lines of a log, by a FileSource", RATE,
                  self.ours("eventd lines", "events_per_s",
                            self.works.eventd_lines, lines),
                  self.other("eventd, 1 client, POST of 1 000",
                             "eventd posted lines", "events_per_s",
                             self.works.posted_lines, lines))

    def p12(self):
        works = self.works
        what = "single events over one WebSocket, 1 024 in flight"
        ours = self.ours("eventd ws publish", "events_per_s",
                         works.eventd_ws_publish)
        yield Row("P12.publish.redis", what, RATE, ours,
                  self.other("Redis always, as many in flight",
                             "redis pipeline", "events_per_s",
                             works.redis_pipeline))
        # Redis reads only 16 KiB of a connection between two syncs.
        yield Row("P12.publish.redis-64", what, RATE, ours, self.redis(64, 64))
        field = "cpu_s_per_million"
        what = "CPU seconds of the server per million"
        for n in (64, 1):
            yield Row(f"P12.call-{n}.nats", f"{what} calls, {n} in flight", CPU,
                      self.ours(f"eventd ws call {n}", field,
                                works.eventd_ws_call, n),
                      self.other("NATS, request and reply", f"nats call {n}",
                                 field, works.nats_call, n))
        n = self.options.sessions
        yield Row("P12.crowd.nats",
                  f"{what} copies, each event to {n} sessions", CPU,
                  self.ours("eventd ws crowd", field, works.eventd_ws_crowd, n),
                  self.other("NATS, which stores nothing", "nats crowd", field,
                             works.nats_crowd, n))

    @staticmethod
    def as_other(figure, label):
        return Figure(figure.work, figure.field, label)
