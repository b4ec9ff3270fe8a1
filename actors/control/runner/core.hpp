// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/host/engine_driver.hpp"
#include "actors/base/host/host_actor.hpp"
#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/node_interfaces.hpp"
#include "actors/base/protocol/workload_interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/forwarder.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/control/runner/answer_counter.hpp"
#include "actors/control/runner/binding_index.hpp"
#include "actors/control/runner/term_task.hpp"
#include "actors/control/supervisor/report_table.hpp"
#include "actors/control/supervisor/supervision.hpp"
#include "actors/extensions/rollout/history.hpp"
#include "actors/kind/engines/topic.hpp"
#include "actors/kind/workloads/workload_spec.hpp"
#include "actors/objects/store/object_table.hpp"
#include "actors/source/plan.hpp"
#include "storage/state/command.hpp"

/// What the parts of CONTROLLER share.
namespace eventd::actors {

/// Each shard but the first has a cursor of this name. It holds the version of
/// the objects that the shard's leader must know. So a change that was answered
/// stays in effect if a node takes over that has not heard of it yet.
inline constexpr const char* objects_cursor = "objects";

/// The parts of this node that SOURCEs and GROUPs use.
struct source_outlets {
  delivery_router router;
  host_actor host;
  /// "http://127.0.0.1:8080", as programs on this machine reach eventd.
  std::string own_url;
  uint16_t own_port = 0;                      ///< Of `--listen`.
  std::string public_url;                     ///< `--public-url`; may be empty.
  kube_access cluster;                        ///< As configured.
  std::shared_ptr<const local_tokens> tokens; ///< Null: none are needed.
  /// Returns a URL at which a program or container on this machine can post
  /// events to `target`, in the name of a namespace, and do nothing else.
  std::function<std::string(const std::string& namespace_name,
                            const std::string& target, bool for_container)>
    sink_url;
  /// Returns an event in the JSON format of CloudEvents.
  std::function<std::string(const event_view&)> event_json;
};

struct queue_hub; // actors/extensions/queue/hub.hpp

struct controller_wiring {
  std::vector<shard_actor> shards; ///< The replicas of this node, by number.
  supervisor_self_actor supervisor;
  directory_actor directory;
  group_forwarder_actor groups;
  std::shared_ptr<queue_hub> queues; ///< If null, CONTROLLER makes one.
  std::shared_ptr<shard_map> map;
  std::shared_ptr<node_stats> stats = std::make_shared<node_stats>();
  forwarder_wiring forwarding;
  member_versions members;
  service_map services; ///< `--service`
  workload_policy allowed;
  std::shared_ptr<served_hosts> hosts = std::make_shared<served_hosts>();
  source_outlets outlets;
  std::shared_ptr<engine> engines; ///< Null in tests that need none.
  engine_flags engine_names;
  bool checks_callers = true;
  std::function<int64_t()> wall_ms;     ///< Unit: ms since 1970.
  std::function<std::string()> new_uid; ///< A random UUID.
  /// If it is empty, new objects get no defaults.
  std::function<result<json::value>(std::string_view)> parse_yaml;
  std::function<void(const std::string&)> note; ///< A line for the log.
  std::function<void(const std::string&)> warn; ///< The same, about trouble.
  std::function<void()> every_second;           ///< May be empty.
};

inline constexpr int64_t controller_tick_ms = 200;
inline constexpr uint64_t ticks_a_second = 1'000 / controller_tick_ms;

/// The stored status says that an object is starting only after this many
/// ticks, so that a restart of the node writes nothing.
inline constexpr int start_grace_ticks = 2 * ticks_a_second;

/// The part of the reconciler that the runners use.
class reconciler_base {
public:
  virtual ~reconciler_base() = default;

  /// Notes that the status of an object may be out of date.
  virtual void mark(const std::string& key) = 0;
  /// Begins to reconcile the objects that are marked.
  virtual void pump() = 0;
  /// Records a Kubernetes Event about an object.
  virtual void record(const std::string& key, bool is_bad, std::string reason,
                      std::string message) = 0;
  /// Whether a change of this object is in progress.
  virtual bool is_busy(const std::string& key) const = 0;

  uint64_t ticks = 0;           ///< Since this node began to lead shard 0.
  uint64_t channel_ids_end = 0; ///< All channel ids below it are used up.
  /// The keys of the objects that are starting, and for how many more ticks
  /// their status is held back.
  std::map<std::string, int> starting;
  std::set<std::string> creating; ///< New objects that are being written.
};

/// Where an object runs. Nowhere if neither member is set.
struct placement {
  std::set<shard_id> shards = {}; ///< On the leaders of these shards.
  bool is_bound = false;          ///< On a node that the object names.
};

class runner;

struct controller_core {
  controller_node_actor::pointer self = nullptr;
  controller_wiring wiring;
  supervision_wiring supervising;
  object_table table;
  /// The number of taps in each namespace that has any.
  std::map<std::string, size_t, std::less<>> taps = {};
  /// The newest report of each source that runs here.
  report_table<source_report> source_reports;
  binding_index bindings;
  /// The keys of the logs, sources, groups and workloads of each shard. A
  /// subscription is found through its log.
  std::map<shard_id, std::set<std::string>> keys_by_shard;
  /// By shard. They forward to its present leader, here or on another node.
  std::vector<supervisor_actor> supervisors;
  std::vector<replica_actor> replicas;
  std::vector<runner*> runners;      ///< Each runner adds itself.
  reconciler_base* leader = nullptr; ///< Null: another node leads shard 0.
  uint64_t term = 0;                 ///< Grows each time that `leader` ends.

  /// Brings `keys_by_shard` up to date with a change in the table.
  void index_by_shard(const stored_object& x, const table_row& before);

  /// Returns null if nothing runs the objects of this kind. If two runners do,
  /// the later one builds on the other, and speaks for both.
  runner* runner_of(const resource_kind& kind) const;

  history_context histories() const {
    return {table, wiring.allowed, wiring.services};
  }

  int64_t now() const { return wiring.wall_ms(); }
  void note(const std::string& line, bool is_bad = false) const {
    if (const auto& log = is_bad && wiring.warn ? wiring.warn : wiring.note)
      log(line);
  }
  /// Returns a function that finds the address of an object in the table, and
  /// says no more about it than the readers of `referrer` may know.
  target_finder finder(const json::object& referrer) const;
  /// Returns the keys of the objects that refer to this one. For a log, that
  /// includes the users of the other objects that share it.
  /// `prefix` and `most` limit the keys for each of these objects.
  std::vector<std::string> users_of(const stored_object& x,
                                    std::string_view prefix = {},
                                    size_t most = SIZE_MAX) const;
  /// Returns the shard whose leader runs a source or a group.
  shard_id home_of(std::string_view namespace_name,
                   std::string_view name) const;
  shard_id home_of(const stored_object& x) const {
    return home_of(x.namespace_name(), x.name());
  }

  /// Returns the shards of a log, or of its partitions.
  placement place_of(const log_part& log) const;

  /// Whether the link to a node carries the messages of this version.
  bool speaks(uint64_t node, uint32_t version) const {
    auto own = wiring.map->self();
    return node == own
           || (wiring.members.version_of(node) >= version
               && wiring.members.version_of(own) >= version);
  }
  /// Returns this node and those that lead a shard.
  std::set<uint64_t> leaders() const;
  /// Returns this node and the connected members that can run sources.
  std::set<uint64_t> reachable() const;

  /// Asks the SUPERVISOR or the CONTROLLER of a node. `max_wait` counts only
  /// for other nodes, because the actors of this one always answer.
  template <class Then, class Fail, class... Ts>
  void ask(uint64_t node, call_target whom, std::chrono::milliseconds max_wait,
           Then then, Fail fail, Ts... xs) const {
    if (node == wiring.map->self()) {
      auto here = whom == call_target::supervisor
                    ? caf::actor_cast<caf::actor>(wiring.supervisor)
                    : caf::actor_cast<caf::actor>(controller_actor{self});
      self->request(here, caf::infinite, std::move(xs)...)
        .then(std::move(then), std::move(fail));
      return;
    }
    call_address to{.node = node, .kind = whom, .repeatable = true};
    self
      ->request(wiring.forwarding.link, max_wait, atom::call_v, to,
                caf::make_message(std::move(xs)...))
      .then(std::move(then), std::move(fail));
  }

  /// Sends a request whose answer has no value. CAF 0.17 needs an untyped
  /// handle for that. `then` may be empty.
  template <class Handle, class Duration, class... Ts>
  void command(const Handle& whom, Duration max_wait, const done_handler& then,
               Ts... xs) const {
    self->request(caf::actor_cast<caf::actor>(whom), max_wait, std::move(xs)...)
      .then(
        [then] {
          if (then)
            then({});
        },
        [then](const caf::error& why) {
          if (then)
            then(from_caf(why));
        });
  }

  /// Sends a request, and returns its answer of type `T`.
  template <class T = void, class Handle, class Duration, class... Ts>
  term_task<T> request(const Handle& whom, Duration timeout, Ts... xs) const {
    return from_callback<T>([&](auto then) {
      if constexpr (std::is_void_v<T>)
        command(whom, timeout, then, std::move(xs)...);
      else
        self->request(whom, timeout, std::move(xs)...)
          .then([then](const T& answer) { then(answer); },
                [then](const caf::error& why) { then(from_caf(why)); });
    });
  }

  /// Calls `then` when this node's SUPERVISOR has handled all earlier messages.
  void after_supervisor(std::function<void()> then) const;

  /// Returns a continuation that does nothing once the present `leader` has
  /// ended. The next leader finishes what this one has begun.
  template <class... Ts, class F>
  auto in_term(F f) const {
    return [this, own = term, f = std::move(f)](Ts... xs) mutable {
      if (term == own)
        f(xs...);
    };
  }

  /// Appends a command to the log of a shard. Only `leader` and its runners may
  /// call it. It copies `what` before it suspends.
  term_task<> propose(shard_id shard, const storage::command& what) const;
};

/// Returns the parsed object.
/// @errors `ec::not_found` if `row` is null
result<json::object> document_in(const table_row* row);

/// Returns `metadata.uid`.
std::string uid_in(const stored_object& x);

} // namespace eventd::actors
