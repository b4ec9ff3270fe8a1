// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/bus.hpp"

#include <caf/send.hpp>

#include "actors/base/protocol/partition.hpp"
#include "actors/group/group_kind.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/gateway/bus/group_client.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

using actors::group_answer, actors::group_request;

namespace {

/// The pause after a read that made no progress before the end of the log.
constexpr int64_t stalled_read_pause_ms = 100;

/// How long a follower waits for its own disk before it asks the leader.
constexpr int64_t own_copy_timeout_ms = 100;

/// A WORKLOAD enforces the deadline of each request itself. This timeout only
/// ends the wait for an answer that was lost.
constexpr uint64_t service_answer_timeout_s
  = actors::proxied_ms_max / 1'000 + 60;

/// Repeats `attempt` while nobody is there to take the request.
/// @param bytes the memory that the request holds until it ends
template <class T, class Attempt>
task<result<T>>
until_taken(bus& on, std::string target, size_t bytes, int64_t max_wait_ms,
            const std::function<bool()>& has_left, const Attempt& attempt) {
  byte_budget::charge held{on.shared().budget(memory_pool::service_requests),
                           std::move(target)};
  // One large request must not fill a small pool, and block all other targets.
  bytes = std::min(bytes, held.budget().bytes_max() / 2);
  if (!held.add_fairly(std::max(bytes, limits::workload_request_bytes_min)))
    co_return failure{ec::overloaded, "too many requests are waiting for it"};
  auto end_ms = on.now_ms() + max_wait_ms;
  for (uint64_t tries = 0;; ++tries) {
    result<T> answer = co_await attempt();
    auto is_untaken = !answer
                      && (is_unavailable(answer.error())
                          || answer.error() == ec::no_responders);
    if (!is_untaken || on.now_ms() >= end_ms || on.shared().draining
        || on.shared().is_cut_off() || has_left())
      co_return answer;
    co_await sleep_ms(backoff<int64_t>(5, 160, tries));
  }
}

} // namespace

bus::bus(caf::actor_system& system, net::io_context& context,
         bus_shared& shared, delivery_handler deliver)
  : context_(context), shared_(shared), deliver_(std::move(deliver)),
    bridge_handle_(make_io_actor<bridge>(system, context,
                                         static_cast<bridge_roles&>(*this))),
    bridge_(static_cast<bridge&>(*bridge_handle_->get())),
    groups_(make_io_actor<group_client>(system, *this)) {}

void bus::start() {
  caf::anon_send(shared_.wiring.directory, actors::atom::watch_v,
                 bridge_.route_watcher());
}

void bus::pass_second() {
  ++now_s_;
  bridge_.sweep();
  groups().sweep();
}

void bus::drain() {
  bridge_.interrupt_waits();
  groups().interrupt_waits();
}

void bus::end_waits(const failure& why) {
  bridge_.end_waits(why);
  groups().end_waits(why);
}

void bus::close() {
  bridge_.close();
  groups().close();
}

void bus::on_deliver(actors::delivery_request&& request,
                     delivery_promise promise) {
  if (deliver_)
    deliver_(std::move(request), std::move(promise));
}

// -- long work ----------------------------------------------------------------

task<> bus::compute(size_t steps, std::function<void()> work) {
  auto is_done = false;
  if (steps > actors::filter_turn_steps)
    is_done = co_await run_on(*shared_.pool, steps, /*bytes=*/0, work);
  if (!is_done)
    work();
}

task<bool> bus::run_filter(actors::paced_filter& filter,
                           const actors::read_result& read, log_offset from) {
  auto job = filter.job_for(read.batches, from);
  std::function<void()> work = [&] { filter.learn(job.run()); };
  co_return co_await run_on(*shared_.pool, job.steps(), job.bytes(), work);
}

// -- channels -----------------------------------------------------------------

void bus::on_route(const std::string& key,
                   const actors::channel_actor& channel) {
  auto& route = routes_[key];
  route.channel = channel;
  if (!route.counts)
    route.counts = shared_.publishes.of(std::string{actors::whole_name(key)});
}

const channel_route* bus::known(std::string_view channel) const {
  auto found = routes_.find(channel);
  return found == routes_.end() ? nullptr : &found->second;
}

task<result<channel_route>> bus::look_up(std::string_view channel) {
  if (const auto* route = known(channel))
    co_return *route;
  std::string key{channel};
  auto found = co_await bridge_.ask(shared_.wiring.directory,
                                    actors::atom::lookup_v, key);
  std::string whole{actors::whole_name(key)};
  if (!found) {
    if (found.error() == ec::not_found)
      co_return actors::no_such_channel(whole);
    co_return found.error();
  }
  // Do not cache it: the DIRECTORY withdraws only the routes that it announced.
  co_return channel_route{*found, shared_.publishes.of(whole)};
}

task<result<actors::append_result>>
bus::publish(std::string_view channel,
             std::span<const cloudevents::field> fields, std::string_view body,
             publish_options options) {
  return net::async_initiate<decltype(use_task),
                             void(result<actors::append_result>)>(
    [this, channel, fields, body, options](auto handler) {
      appends_.append(channel, fields, body, options, std::move(handler));
    },
    use_task);
}

task<result<actors::append_result>> bus::publish(std::string_view channel,
                                                 event_batch events) {
  return net::async_initiate<decltype(use_task),
                             void(result<actors::append_result>)>(
    [this, channel, events = std::move(events)](auto handler) mutable {
      appends_.append(channel, std::move(events), std::move(handler));
    },
    use_task);
}

task<result<actors::channel_status>> bus::status_of(std::string channel) {
  return ask_channel<actors::channel_status>(std::move(channel),
                                             actors::atom::status_v);
}

task<result<found_log>> bus::find_log(std::string channel,
                                      std::optional<uint32_t> partition) {
  auto wants_sealed = partition == actors::sealed_partition;
  auto key = partition && !wants_sealed
               ? actors::partition_name(channel, *partition)
               : channel;
  auto status = co_await status_of(key);
  if (wants_sealed
      && (status ? status->partitions == 0 && !status->is_sealed
                 : status.error().partitions > 0))
    co_return failure{ec::invalid_request,
                      "the channel has not moved, so it has no sealed log",
                      "partition"};
  if (wants_sealed && status && !status->is_sealed)
    co_return failure{ec::not_ready, "the channel is moving into an engine"};
  if (key != channel && !status && status.error() == ec::not_found) {
    status = co_await status_of(channel);
    if (status && *partition < status->partitions)
      co_return failure{ec::not_ready, "the partition is not running yet"};
    auto count
      = status ? std::max(status->partitions, 1U) : status.error().partitions;
    if (count > 0 && *partition >= count)
      co_return actors::needs_partition(count);
    if (count > 1)
      co_return failure{ec::not_ready, "the partition is not running yet"};
    // A local log is its own partition 0.
    if (status && !actors::partition_in(status->info.name))
      key = channel;
  }
  if (!status)
    co_return status.error();
  found_log log{std::move(key), *status,
                actors::partition_in(status->info.name)};
  log.moved_to = partition ? 0 : status->partitions;
  const auto& map = shared_.wiring.map;
  if (map && !map->is_own(status->info.shard) && !shared_.wiring.readers.empty()
      && actors::read_index::is_replicated(status->info))
    log.index = std::make_shared<actors::read_index>(*status, now_ms());
  co_return log;
}

task<result<found_log>> bus::find_start(std::string channel,
                                        std::optional<uint32_t> partition,
                                        position from,
                                        std::optional<uint64_t> epoch) {
  EVENTD_CO_ASSIGN(auto log, co_await find_log(channel, partition));
  auto has_epoch = [epoch](const found_log& x) {
    return epoch == x.status.info.epoch.value;
  };
  // Before it has moved, the channel was its own partition 0.
  if (epoch && partition && log.partition == 0U && !has_epoch(log))
    if (auto sealed = co_await find_log(channel, actors::sealed_partition);
        sealed ? has_epoch(*sealed) : sealed.error() == ec::not_ready)
      co_return sealed;
  if (log.moved_to == 0 || has_epoch(log))
    co_return log;
  if (!epoch) {
    EVENTD_CO_ASSIGN(auto first,
                     co_await find_offset(log.key, log.status, from));
    if (from.what == position::kind::offset || first < log.status.end
        || !log.status.is_sealed)
      co_return log;
  }
  if (log.moved_to > 1)
    co_return actors::needs_partition(log.moved_to);
  EVENTD_CO_ASSIGN(auto only, co_await find_log(channel, 0));
  only.moved_to = 1;
  co_return only;
}

task<actors::read_result>
bus::read_own_copy(actors::stored_read_request request) {
  struct open_read {
    wakeup answered;
    std::optional<actors::read_result> page = {};
    bool is_overdue = false;
  };
  auto open = std::make_shared<open_read>(wakeup{context_});
  const auto& readers = shared_.wiring.readers;
  const auto& reader = readers[request.channel.id.value % readers.size()];
  bridge_.ask_then(
    [this, open](result<actors::read_result> page) {
      if (open->is_overdue)
        --overdue_reads_;
      open->page = page ? std::move(*page) : actors::read_result{};
      open->answered.notify();
    },
    reader, actors::atom::read_v, std::move(request));
  co_await open->answered.wait_ms(own_copy_timeout_ms);
  if (open->page)
    co_return std::move(*open->page);
  open->is_overdue = true;
  ++overdue_reads_;
  co_return actors::read_result{};
}

task<result<actors::read_result>>
bus::read(std::string channel, actors::read_request request,
          std::shared_ptr<actors::read_index> index) {
  auto local = index ? index->local_request(request, now_ms()) : std::nullopt;
  if (local && overdue_reads_ == 0) {
    auto page = co_await read_own_copy(std::move(*local));
    page.earliest = index->earliest();
    if (page.next > request.from)
      co_return page;
  }
  auto found = co_await ask_channel<actors::read_result>(
    std::move(channel), actors::atom::read_v, request);
  if (index)
    index->renew(found, now_ms());
  // A wait for events would return at once here, so the reader would spin.
  if (found && found->next <= request.from && request.from < found->end)
    co_await sleep_ms(stalled_read_pause_ms);
  co_return found;
}

task<result<log_offset>> bus::find_offset(std::string channel,
                                          actors::channel_status status,
                                          position at) {
  switch (at.what) {
  case position::kind::earliest:
    co_return status.earliest;
  case position::kind::latest:
    co_return status.end;
  case position::kind::offset:
    co_return log_offset{at.value};
  case position::kind::time:
    break;
  }
  log_time time{at.value};
  co_return co_await ask_channel<log_offset>(channel, actors::atom::locate_v,
                                             time);
}

task<result<log_offset>> bus::wait_for_events(std::string_view channel,
                                              log_offset next,
                                              int64_t wait_ms) {
  EVENTD_CO_ASSIGN(auto route, co_await look_up(channel));
  auto timeout_s
    = static_cast<uint64_t>(wait_ms) / 1'000 + limits::ask_timeout_s;
  actors::await_request request{next, wait_ms};
  co_return co_await bridge_.wait_for(timeout_s, route.channel,
                                      actors::atom::await_v, request);
}

// -- objects ------------------------------------------------------------------

actors::object_request creation_of(const actors::resource_kind& kind,
                                   std::string_view namespace_name,
                                   std::string manifest) {
  actors::object_request request;
  request.group = kind.group;
  request.version = kind.version;
  request.plural = kind.plural;
  request.namespace_name = namespace_name;
  request.body = std::move(manifest);
  return request;
}

task<result<actors::object_list>>
bus::find_objects(actors::object_query query) {
  return ask_owner<actors::object_list>(shared_.wiring.store,
                                        actors::atom::find_v, std::move(query));
}

task<result<actors::object_response>>
bus::change_object(actors::object_request change) {
  return ask_owner<actors::object_response>(
    shared_.wiring.store, actors::atom::change_v, std::move(change));
}

// -- groups -------------------------------------------------------------------

actors::object_query query_of_group(const std::string& group) {
  auto slash = group.find('/');
  return {&actors::group_kind, group.substr(0, slash), group.substr(slash + 1)};
}

group_client& bus::groups() {
  return static_cast<group_client&>(*groups_->get());
}

task<result<group_answer>> bus::ask_group(group_request request) {
  return groups().answer_to({shared_request(std::move(request))});
}

void bus::tell_group(group_request request) {
  groups().ask({shared_request(std::move(request))});
}

task<result<actors::proxied_answer>>
bus::ask_service(std::string key, actors::proxied_request request,
                 std::function<bool()> has_left) {
  auto attempt = [&] {
    return bridge_.ask_within(service_answer_timeout_s, shared_.wiring.groups,
                              actors::atom::proxy_v, key, request);
  };
  co_return co_await until_taken<actors::proxied_answer>(
    *this, key, request.bytes(), limits::cold_start_ms_max, has_left, attempt);
}

task<result<actors::delivery_outcome>>
bus::send_event(actors::delivery_request request, int64_t max_wait_ms,
                std::function<bool()> has_left) {
  const auto& router = shared_.wiring.router;
  router.route(request);
  request.timeout_ms = router.timeout_ms_for(/*policy=*/{}, request.to);
  auto timeout_s
    = static_cast<uint64_t>(request.timeout_ms) / 1'000 + limits::ask_timeout_s;
  auto attempt = [&] {
    const auto& receiver = router.route(request);
    return bridge_.ask_within(timeout_s, receiver, actors::atom::deliver_v,
                              request);
  };
  co_return co_await until_taken<actors::delivery_outcome>(
    *this, request.target, request.event.records().size(), max_wait_ms,
    has_left, attempt);
}

} // namespace eventd::runtime
