# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""The measurements of tools/bench/payloads."""

import contextlib
import functools
import http.client
import json
import os
import pathlib
import re
import statistics
import subprocess
import time

from . import access, peers, servers, webhooks
from .stage import (Failed, NotInstalled, cpu_s, disk_bytes, free_port,
                    read_bytes, settled_bytes, wait_for, written_bytes)
from .works import BATCH, CLIENTS, Works

PEERS = ("redis", "nats", "s2")
TOOLS = ("tool", "tool-null")  # eventd, read with the program replay.
POOL_BYTES = 12_000_000  # More than any of the servers compresses at once.
BATCH_BYTES = 800_000    # A request may have 1 MiB.
BATCH_CLIENTS = 8
SHORT_S = 5
# Redis frees disk space only by rewriting its file. By default, it would do
# that far more often.
REDIS_REWRITE = ("--auto-aof-rewrite-percentage", 100,
                 "--auto-aof-rewrite-min-size", "2gb")


def counters(pid):
    """Includes child processes that have ended, such as Redis's rewrites."""
    stat = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2]
    children_s = sum(map(int, stat.split()[13:15])) / os.sysconf("SC_CLK_TCK")
    return cpu_s(pid) + children_s, read_bytes(pid), written_bytes(pid)


def cost(server, before, load):
    cpu, read, written = (a - b for a, b in zip(counters(server.pid), before))
    return {"cpu_us": cpu * 1e6 / load["events"], "read": read / load["bytes"],
            "written": written / load["bytes"]}


def restart_cold(server):
    """Restarts a server with none of its files in the page cache."""
    settled_bytes(server.data, quiet_s=0.5)
    server.stop()
    for path in filter(pathlib.Path.is_file, server.data.rglob("*")):
        with open(path, "rb") as file:
            os.fsync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    server.start()
    settled_bytes(server.data, quiet_s=0.5)


def post(server, channel, turn, payloads):
    body = ",".join(f'{{"specversion":"1.0","id":"{turn}-{i}","type":"bench",'
                    f'"source":"/bench","data":{data}}}'
                    for i, data in enumerate(payloads))
    with contextlib.closing(
            http.client.HTTPConnection(server.address, timeout=60)) as link:
        link.request("POST", f"/default/{channel}", f"[{body}]",
                     {"Content-Type": "application/cloudevents-batch+json"})
        if (answer := link.getresponse()).status != 202:
            raise Failed(f"a publish got {answer.status}: {answer.read()!r}")
    return len(body)


def batch_size(kb):
    return min(BATCH, BATCH_BYTES // (kb * 1000)) if kb else BATCH


class PayloadWorks(Works):
    """A measurement takes the name of a server, and the size of an event in
    KB. The size 0 means the small events of eventd-bench."""

    def __init__(self, options, pools):
        super().__init__(options.bin, options.dir,
                         min(options.seconds, SHORT_S), options.warmup)
        self.options, self.pools = options, pools

    @functools.cache
    def pool(self, kb):
        path, size = self.pools / f"{kb}.jsonl", kb * 1000
        path.write_text("\n".join(webhooks.generate(size, POOL_BYTES // size)))
        return path

    def payloads(self, kb):
        return ["--payloads", self.pool(kb)] if kb else []

    def variant(self, name, *flags):
        return {"file": self.options.other if name == "other" else "eventd",
                "more": [*flags, *["--compression", "none"] * (name == "none")]}

    def start(self, stage, name, *flags, retention=0, sync="always"):
        """Starts a server with the channel or stream "bench"."""
        if name == "redis":
            return peers.Redis(stage, REDIS_REWRITE).start()
        if name in PEERS:
            # A replay has no flow control, and must not count as too slow.
            server = peers.Nats(stage, more="max_pending: 2000MB",
                                sync_interval=sync).start()
            if "compression" not in server.create_stream(
                    max_bytes=retention or -1,
                    compression="s2" if name == "s2" else "none"):
                raise NotInstalled("needs nats-server 2.10, as in Debian 13")
            return server
        server = servers.Eventd(stage, self.bin, **self.variant(name, *flags))
        channel = servers.channel()
        if retention:
            channel["metadata"]["annotations"] = {
                "eventd.dev/retention-bytes": str(retention)}
        server.start().apply([channel])
        return server

    def drive(self, server, *args, tick=lambda: None, pause_s=0.25):
        """Runs eventd-bench, and fails if the server takes too much disk."""
        log = server.stage.path / "load.log"
        log.unlink(missing_ok=True)
        load = server.stage.start(
            [self.bin / "eventd-bench", *args, "--pid", server.pid], log.name)
        while load.poll() is None:
            if disk_bytes(server.data) > self.options.disk_mb * 1e6:
                raise Failed("the server's files exceed --disk-mb")
            tick()
            with contextlib.suppress(subprocess.TimeoutExpired):
                load.wait(pause_s)
        lines = log.read_text().splitlines()
        if load.returncode:
            raise Failed(f"eventd-bench: {''.join(lines[-1:])}")
        line = json.loads(next(x for x in lines if x.startswith("{")))
        if not line["events"]:
            raise Failed("no event was acknowledged in time")
        return {**line, "cpu_us": line["cpu_s_per_million"]}

    def send(self, server, kb, batched, *args, **how):
        clients = BATCH_CLIENTS if batched else CLIENTS
        if server.name in PEERS:
            command = ["peer", server.name, "publish", "--keep", "--clients",
                       clients, *["--pipeline", batch_size(kb)] * batched]
        else:
            mode = ["batch", "--batch", batch_size(kb)]
            command = ["load" if "--events" in args else "publish", "--mode",
                       *(mode if batched else ["binary"]),
                       "--connections", clients]
        return self.drive(server, *command, "--server", server.address,
                          *self.payloads(kb), *args, **how)

    def fill(self, server, kb, batched):
        return self.send(server, kb, batched, "--events",
                         self.options.mb * 1000 // kb)

    def publishing(self, name, kb, batched=False):
        retention = self.options.retention_mb * 1_000_000
        seconds = self.options.seconds if kb else self.seconds

        def trim():
            if name == "redis":
                count = retention // (kb * 1000)
                answer = server.ask(f"XTRIM bench MAXLEN {count}")
                if not answer.startswith(b":"):
                    raise Failed(f"Redis did not trim its stream: {answer!r}")

        with self.stage() as stage, contextlib.ExitStack() as cleanup:
            server = self.start(stage, name, retention=retention)
            if name == "redis":  # SIGKILL would leave a rewrite running.
                cleanup.callback(server.stop)
            before = counters(server.pid)
            # No warm-up, because the counters cover the whole load.
            line = self.send(server, kb, batched, "--warmup", 0, "--duration",
                             seconds, tick=trim)
            # They also cover each client's last request, which the line omits.
            events = line["events"] + (
                BATCH_CLIENTS * batch_size(kb) if batched else CLIENTS)
            sent = events * line["size"]
            line |= cost(server, before, {"events": events, "bytes": sent})
            if name in PEERS:  # Their counter includes what sockets receive.
                line["read"] = max(0, line["read"] - 1)
            line |= {"stored_mb": disk_bytes(server.data) / 1e6,
                     "sent_mb": sent / 1e6}
            return line

    def replay(self, name, kb):
        with self.stage() as stage:
            # NATS fills much faster without syncs, and writes the same files.
            server = self.start(stage, name, sync="2m")
            empty = disk_bytes(server.data)
            load = self.fill(server, kb, batched=False)
            restart_cold(server)
            before = counters(server.pid)
            if name in PEERS:
                line = self.peer(stage, server, "replay", "--events",
                                 load["events"])
            elif name in TOOLS:
                line = self.replay_tool(server, "/dev/null" if name != "tool"
                                        else stage.path / "events.ndjson")
            else:
                line = self.bench(stage, "replay", "--server", server.url)
            if line["events"] != load["events"]:
                raise Failed(f"replayed {line['events']} of {load['events']}")
            stored = disk_bytes(server.data)
            return {**line, **cost(server, before, load),
                    "stored": (stored - empty) / load["bytes"],
                    "stored_mb": stored / 1e6}

    def replay_tool(self, server, output):
        """The time includes the program's start, and its last sync."""
        log = server.stage.path / "replay.log"
        begin = time.monotonic()
        server.stage.start([self.bin / "replay", "bench", "--server",
                            server.url, "--output", output], log.name).wait()
        seconds = time.monotonic() - begin
        summary = re.search(r"replayed (\d+) events", log.read_text())
        if not summary:
            raise Failed(f"replay: {log.read_text().strip()}")
        events = int(summary[1])
        return {"events": events, "events_per_s": events / seconds}

    def replay_beside(self, name, kb):
        """One client replays again and again, while others publish small
        events to another channel."""
        with self.stage() as stage:
            server = self.start(stage, name)
            server.apply([servers.channel("live")])
            self.fill(server, kb, batched=False)
            restart_cold(server)
            load = ["publish", "--server", server.url, "--channel",
                    "default/live", "--rate", 1_000, *self.times()]
            quiet = self.drive(server, *load)
            rates = []

            def replay():
                line = self.bench(stage, "replay", "--server", server.url)
                rates.append(line["events_per_s"])

            line = self.drive(server, *load, tick=replay, pause_s=0)
            return {**line, "quiet_p99_ms": quiet["p99_ms"],
                    "replayed_per_s": statistics.median(rates)}

    def catch_up(self, server, load):
        sink = servers.sink(server.stage, self.bin)
        reader = servers.subscription("bench", "bench", sink.url)
        reader["metadata"]["annotations"] = {"eventd.dev/start": "earliest"}
        restart_cold(server)
        before = counters(server.pid)
        server.apply([reader])
        wait_for("the backlog", lambda: server.deliveries() >= load["events"],
                 pause_s=0.2)
        line = cost(server, before, load)
        read_kb = line["read"] * load["bytes"] / load["events"] / 1000
        return {**line, "read_kb": read_kb}

    def backlog(self, name, kb, batched=False):
        with self.stage() as stage:
            server = self.start(stage, name)
            return self.catch_up(server, self.fill(server, kb, batched))

    def lone(self, name, kb):
        batch = webhooks.generate(kb * 1000, batch_size(kb))
        events = self.options.mb * 1000 // (kb * len(batch))
        with self.stage() as stage:
            server = self.start(stage, name, "--shards", 1)
            server.apply([servers.channel("busy")])
            sent = 0
            for turn, event in enumerate(webhooks.generate(1000, events)):
                sent += post(server, "bench", turn, [event])
                post(server, "busy", turn, batch)
            return self.catch_up(server, {"events": events, "bytes": sent})

    def join(self, name, kb):
        links = {n: f"127.0.0.1:{free_port()}" for n in (1, 2)}
        short_log = ["--raft-log-entries", 100]  # Forces a snapshot transfer.

        def member(n):
            return ["--node-id", n, "--cluster-listen", links[n], "--peers",
                    f"1={links[1]},2={links[2]}", "--election-timeout-ms", 2000]

        with self.stage() as stage:
            old = self.start(stage, name, *short_log)
            self.fill(old, kb, batched=False)
            old.argv += member(1)
            restart_cold(old)
            new = servers.Eventd(stage, self.bin, name="new",
                                 **self.variant(name, *short_log, *member(2)))
            new.launch()
            stored = settled_bytes(old.data, quiet_s=2)
            before = written_bytes(old.pid)
            stage.run([self.bin / "eventctl", "--server", old.url, "cluster",
                       "add", f"2={links[2]}"])
            settled_bytes(old.data)
            written = written_bytes(old.pid) - before
            return {"stored_mb": stored / 1e6,
                    "rewritten": 100 * written / stored}

    def filtered_us(self, name, kb, count):
        """Processor time for an event that none of `count` Triggers wants."""
        with self.stage() as stage:
            server = self.start(stage, name)
            sink = servers.sink(stage, self.bin)
            triggers = [servers.trigger(f"t{i}", "", sink.url)
                        for i in range(count)]
            for i, trigger in enumerate(triggers):
                trigger["spec"]["filters"] = [{"cesql": f"data.number < {-i}"}]
            server.apply([servers.broker(), *triggers])

            def flush(turn):
                """Waits until all Triggers have reached the end."""
                post(server, "brokers/bench", turn, ['{"number":-1000}'])
                wait_for("each Trigger", lambda: server.deliveries()
                         >= turn * count, pause_s=0.1)

            flush(1)
            before = counters(server.pid)
            load = self.send(server, kb, False, "--channel",
                             "default/brokers/bench", "--events",
                             self.options.mb * 200 // kb)
            flush(2)
            return cost(server, before, load)["cpu_us"]

    def triggers(self, name, kb):
        return {f"triggers_{count}": self.filtered_us(name, kb, count)
                for count in (0, 1, 100)}

    def tls(self, name, kb):
        load = ["publish", *self.payloads(kb), *self.times()]
        with self.stage() as stage:
            server = self.start(stage, name)
            plain = self.drive(server, *load, "--server", server.url)
        with self.stage() as stage:
            server, flags = access.start(stage, self.bin, self.io_threads, True,
                                         **self.variant(name))
            line = self.drive(server, *load, *flags)
        return {**line, "plain_us": plain["cpu_us"],
                "of_plain": line["events_per_s"] / plain["events_per_s"]}

    def websocket(self, name, _):
        with self.stage() as stage:
            server = self.start(stage, name)
            return self.drive(server, "session", "pipeline", "--server",
                              server.address, *self.times())
