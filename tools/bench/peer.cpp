// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/commands.hpp"

#include <memory>

#include "tools/bench/peer_nats.hpp"
#include "tools/bench/peer_redis.hpp"
#include "tools/bench/peer_run.hpp"
#include "tools/bench/plan_flags.hpp"
#include "tools/client/cloudevent.hpp"

namespace eventd::bench {

namespace {

using tools::exit_code;

constexpr auto stream = "bench";
constexpr size_t pipeline_max = 100'000;

struct peer_kind {
  const char* name;
  const char* address; ///< Default of --server.
  const char* description;
  std::unique_ptr<peer_dialect> (*make_dialect)();
};

const peer_kind redis{"redis", "127.0.0.1:6379", "Redis Streams",
                      []() -> std::unique_ptr<peer_dialect> {
                        return std::make_unique<redis_dialect>(stream);
                      }};
const peer_kind nats{"nats", "127.0.0.1:4222", "NATS JetStream",
                     []() -> std::unique_ptr<peer_dialect> {
                       return std::make_unique<nats_dialect>(
                         stream, "_INBOX." + tools::random_id());
                     }};

/// Checks the flags, and runs the measurement with them.
template <class Run>
exit_code run_checked(const plan_flags& flags, const peer_kind& kind, Run run) {
  auto plan = check(flags);
  if (!plan)
    return tools::report(plan.error());
  tools::catch_interrupts();
  peer to{kind.name, plan->maker.server, kind.make_dialect};
  return run(*plan, to);
}

void add_server_flags(tools::command command, plan_flags& out) {
  command.add_option("--server", &out.server.url, "HOST:PORT").show_default();
  add_pid_flag(command, out.plan.server_pid);
}

void add_publish_flags(tools::command command, plan_flags& out) {
  auto& plan = out.plan;
  add_server_flags(command, out);
  command.add_option("--clients", &plan.connections, "Connections")
    .between(1, 10'000)
    .show_default();
  command
    .add_option("--pipeline", &plan.batch,
                "Events that each sends before it waits for all their answers")
    .unsigned_between(1, pipeline_max)
    .show_default();
  add_generator_flags(command, plan);
  add_time_flags(command, out);
}

std::shared_ptr<plan_flags> flags_for(const peer_kind& kind) {
  auto flags = std::make_shared<plan_flags>();
  flags->server.url = kind.address;
  flags->is_peer = true;
  flags->mode = "batch";
  flags->plan.batch = 1;
  return flags;
}

void add_publish(tools::command parent, const peer_kind& kind) {
  auto flags = flags_for(kind);
  auto command = parent.add_subcommand("publish", "Measure publishing");
  add_publish_flags(command, *flags);
  command.add_option("--events", &flags->plan.events_max,
                     "Stop after so many, instead of a time");
  command.runs(
    [flags, &kind] { return run_checked(*flags, kind, run_peer_publish); });
}

void add_latency(tools::command parent, const peer_kind& kind) {
  auto flags = flags_for(kind);
  flags->plan.connections = 16;
  flags->plan.rate_per_s = 1'000;
  auto command = parent.add_subcommand(
    "latency", "Measure from publish to a consumer that follows");
  add_publish_flags(command, *flags);
  command.runs(
    [flags, &kind] { return run_checked(*flags, kind, run_peer_latency); });
}

void add_replay(tools::command parent, const peer_kind& kind) {
  auto flags = flags_for(kind);
  auto command = parent.add_subcommand(
    "replay", "Measure reading what `publish` left, from the first event on");
  add_server_flags(command, *flags);
  command.add_option("--events", &flags->plan.events_max, "End after so many")
    .positive()
    .required();
  command.runs([flags, &kind] {
    return run_checked(*flags, kind, [](auto& plan, auto& to) {
      return run_peer_replay(plan.events_max, to, plan.server_pid);
    });
  });
}

void add_kind(tools::command parent, const peer_kind& kind) {
  auto command = parent.add_subcommand(kind.name, kind.description);
  command.require_subcommand();
  add_publish(command, kind);
  add_latency(command, kind);
  add_replay(command, kind);
}

} // namespace

void add_peer(tools::command app) {
  auto command = app.add_subcommand(
    "peer", "Measure another event store, to compare with");
  command.require_subcommand();
  command.footer(
    "Examples:\n"
    "  eventd-bench peer redis publish --clients 64 --pipeline 64\n"
    "  eventd-bench peer nats latency --rate 1000 --duration 10");
  add_kind(command, redis);
  add_kind(command, nats);
}

} // namespace eventd::bench
