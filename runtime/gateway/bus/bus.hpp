// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

#include "actors/base/filter/paced_filter.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "runtime/gateway/bus/append_joiner.hpp"
#include "runtime/gateway/bus/bridge.hpp"
#include "runtime/gateway/bus/bus_shared.hpp"
#include "runtime/gateway/bus/channel_feed.hpp"
#include "runtime/gateway/bus/owner.hpp"
#include "runtime/gateway/bus/read_query.hpp"

namespace eventd::limits {

/// The most requests of one node that wait at groups. Beyond that, new members,
/// watches and calls fail with `ec::overloaded`.
inline constexpr size_t group_asks_max = 16'384;

/// How long a request waits for an instance of a Service, whose image may have
/// to be pulled first. Then it fails with `ec::no_responders`.
inline constexpr int64_t cold_start_ms_max = 120'000;

} // namespace eventd::limits

namespace eventd::runtime {

class group_client;

/// Where the requests for a channel go, and where its publishes are counted.
struct channel_route {
  actors::channel_actor channel;
  std::shared_ptr<channel_publishes> counts;
};

/// A channel, or one partition of it, as a reader finds it.
struct found_log {
  std::string key; ///< The key for reads. Users never see it.
  actors::channel_status status;
  std::optional<uint32_t> partition; ///< None if the log is not in an engine.
  /// Null unless another node leads, and this one has a copy.
  std::shared_ptr<actors::read_index> index = nullptr;
  /// The number of partitions, if the channel has moved and the reader has
  /// named none of its logs. Otherwise 0.
  uint32_t moved_to = 0;
};

/// The interface of a node for all protocols. Each I/O thread has one bus. It
/// knows no sockets and checks no permissions: the protocol does both.
///
/// A single request is a function of this class. A longer activity is an object
/// that uses the bus: `channel_follower`, `object_follower`,
/// `session_member`, `member_watch` and `open_call`.
///
/// Channels and groups are named "namespace/name". A view that is passed in
/// must stay valid until the task has ended. Unless a function says otherwise,
/// it waits up to `limits::owner_patience_ms` for a change of leader.
/// Threads: the I/O thread. Blocking: never.
class bus final : bridge_roles {
public:
  using delivery_handler
    = std::function<void(actors::delivery_request&&, delivery_promise)>;

  /// @param deliver gets what actors send to `asks().dispatcher()`
  bus(caf::actor_system& system, net::io_context& context, bus_shared& shared,
      delivery_handler deliver = {});
  ~bus() override { close(); }

  net::io_context& context() { return context_; }
  bus_shared& shared() { return shared_; }
  channel_feed& feed() { return feed_; }

  /// Use it for requests to actors that have no function in this class.
  bridge& asks() { return bridge_; }

  /// Sends a request, and repeats it while the actor's shard has no leader.
  template <class T, class Handle, class... Ts>
  task<result<T>> ask_owner(const Handle& to, Ts... args) {
    return find_owner<T>([this, to, ... args = std::move(args)] {
      return bridge_.ask(to, args...);
    });
  }

  /// Returns how often `pass_second` was called.
  uint64_t now_s() const { return now_s_; }
  int64_t now_ms() const { return shared_.mono_us() / 1'000; }

  // -- long work --------------------------------------------------------------

  /// Runs `work`, on another thread unless it has few `steps`. It may use the
  /// variables of the caller, but nothing that other requests change.
  task<> compute(size_t steps, std::function<void()> work);

  /// Evaluates the filter in the compute pool, for the events from `from` on.
  /// @returns false if too many events wait there. Then drop the events, and
  ///   read them again after `actors::filter_retry_ms`
  task<bool> run_filter(actors::paced_filter& filter,
                        const actors::read_result& read, log_offset from);

  // -- for its owner ----------------------------------------------------------

  /// Begins to learn all channels. Call it when `bus_shared::wiring` is set.
  /// Threads: any.
  void start();

  /// Call it once a second. Fails the requests that have waited too long.
  void pass_second();

  /// From now on, all long waits end with `ec::shutting_down`.
  void drain();

  /// Ends the long waits that are open now, but no later ones.
  void end_waits(const failure& why);

  /// Fails all requests from now on. The context may then be destroyed.
  void close();

  // -- channels ---------------------------------------------------------------

  /// Stores the events of one request, and returns when they are durable. Small
  /// requests of one turn of the thread go to their channel together. Metrics
  /// count the outcome.
  /// @param fields say how to read the body, as in `cloudevents::parse_request`
  /// @errors those of the parser and of the channel; `ec::overloaded`
  task<result<actors::append_result>>
  publish(std::string_view channel, std::span<const cloudevents::field> fields,
          std::string_view body, publish_options options = {});

  /// The same for one event in JSON, or a list of them.
  task<result<actors::append_result>> publish(std::string_view channel,
                                              std::string_view json) {
    return publish(channel, cloudevents::json_mode_of(json), json,
                   {.charged_bytes = json.size()});
  }

  /// The same for events that the protocol has made with an `event_writer`.
  task<result<actors::append_result>> publish(std::string_view channel,
                                              event_batch events);

  /// The same without a coroutine. The views are needed only during the call.
  /// `done` never runs inside it.
  void publish_then(std::string_view channel, std::string_view json,
                    publish_handler done, publish_options options = {}) {
    options.charged_bytes = json.size();
    appends_.append(channel, cloudevents::json_mode_of(json), json, options,
                    std::move(done));
  }

  void publish_then(std::string_view channel, event_batch events,
                    publish_handler done) {
    appends_.append(channel, std::move(events), std::move(done));
  }

  task<result<actors::channel_status>> status_of(std::string channel);

  /// Finds the log to read. A reader that names no partition gets the channel's
  /// own key, so its reads fail as soon as there is a second partition. If the
  /// channel has moved, that key leads to the sealed log.
  /// @errors those of `ask_channel`; `actors::needs_partition`
  task<result<found_log>> find_log(std::string channel,
                                   std::optional<uint32_t> partition);

  /// Finds the log in which a read begins. In a channel that has moved, an
  /// offset belongs to the sealed log, unless its epoch or partition says
  /// otherwise.
  task<result<found_log>> find_start(std::string channel,
                                     std::optional<uint32_t> partition,
                                     position from,
                                     std::optional<uint64_t> epoch);

  /// With the `index` of `find_log`, it tries this node's copy first.
  task<result<actors::read_result>>
  read(std::string channel, actors::read_request request,
       std::shared_ptr<actors::read_index> index = nullptr);

  /// Returns the offset that a position means in a channel with this status. It
  /// does not check whether that offset can be read.
  task<result<log_offset>>
  find_offset(std::string channel, actors::channel_status status, position at);

  /// Returns the end of the log, as soon as it is past `next` or the time is
  /// over. It does not wait for a leader.
  task<result<log_offset>> wait_for_events(std::string_view channel,
                                           log_offset next, int64_t wait_ms);

  /// Returns the route if the DIRECTORY has announced the channel, or null.
  const channel_route* known(std::string_view channel) const;

  /// Also asks the DIRECTORY, because the announcement of a new channel may be
  /// on its way. It does not wait for a leader.
  /// @errors `ec::not_found`, `ec::not_ready`
  task<result<channel_route>> look_up(std::string_view channel);

  /// Sends any request to the CHANNEL, on whichever node it runs.
  /// @errors what it answers; `ec::not_found`; `ec::not_leader` or
  ///   `ec::unreachable` if it was not found in time
  template <class T, class Role = actors::channel_actor, class... Ts>
  task<result<T>> ask_channel(std::string channel, Ts... args) {
    co_return co_await find_owner<T>([&]() -> task<result<T>> {
      auto route = co_await look_up(channel);
      if (!route) {
        failure why = route.error();
        co_return why;
      }
      co_return co_await bridge_.ask(caf::actor_cast<Role>(route->channel),
                                     args...);
    });
  }

  // -- objects ----------------------------------------------------------------

  task<result<actors::object_list>> find_objects(actors::object_query query);

  task<result<actors::object_response>>
  change_object(actors::object_request change);

  // -- groups -----------------------------------------------------------------

  /// Asks a GROUP. A join, or a call that is to be kept, creates the Group.
  /// @errors what the GROUP answers; `ec::not_found` if there is no such Group
  task<result<actors::group_answer>> ask_group(actors::group_request request);

  /// The same without waiting. Use it where a failure does no harm, because a
  /// lease or a deadline has the same effect later.
  void tell_group(actors::group_request request);

  /// For requests without a coroutine.
  group_client& groups();

  // -- workloads --------------------------------------------------------------

  /// Passes a request to an instance of the workload with this key. It waits up
  /// to `limits::cold_start_ms_max` for an instance with free capacity.
  /// @param has_left once it returns true, the request is not tried again
  /// @errors what the WORKLOAD answers; `ec::overloaded`
  task<result<actors::proxied_answer>>
  ask_service(std::string key, actors::proxied_request request,
              std::function<bool()> has_left);

  /// Makes one attempt to deliver an event to any target, as a SOURCE does.
  /// @param max_wait_ms how long to wait for a member or an instance
  task<result<actors::delivery_outcome>>
  send_event(actors::delivery_request request, int64_t max_wait_ms,
             std::function<bool()> has_left);

private:
  struct text_hash {
    using is_transparent = void;
    size_t operator()(std::string_view x) const {
      return std::hash<std::string_view>{}(x);
    }
  };

  /// Returns no events if the copy lacks them, fails, or takes too long.
  task<actors::read_result> read_own_copy(actors::stored_read_request request);

  void on_deliver(actors::delivery_request&& request,
                  delivery_promise promise) override;
  void on_route(const std::string& key,
                const actors::channel_actor& channel) override;
  void on_unroute(const std::string& key) override { routes_.erase(key); }

  net::io_context& context_;
  bus_shared& shared_;
  const delivery_handler deliver_;
  std::unordered_map<std::string, channel_route, text_hash, std::equal_to<>>
    routes_;
  uint64_t now_s_ = 0;
  size_t overdue_reads_ = 0; ///< While there are any, all reads go to leaders.
  const caf::strong_actor_ptr bridge_handle_;
  bridge& bridge_;
  caf::strong_actor_ptr groups_;
  append_joiner appends_{*this};
  channel_feed feed_{*this};
};

/// Returns the request that creates an object from a manifest in JSON.
actors::object_request creation_of(const actors::resource_kind& kind,
                                   std::string_view namespace_name,
                                   std::string manifest);

/// Returns the query for the Group "namespace/name".
actors::object_query query_of_group(const std::string& group);

} // namespace eventd::runtime
