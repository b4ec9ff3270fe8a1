// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/append_joiner.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/base/tracing/event_spans.hpp"
#include "runtime/base/net/framing_guard.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/base/threads/io_loop.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/condition.hpp"
#include "runtime/gateway/bus/later.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

using actors::append_result, actors::atom::append_v;

namespace {

/// The most channels that have a group at one time. One more causes all groups
/// to be sent, so that the search for a group stays short.
constexpr size_t joined_channels_max = 64;

/// Small publishes of sessions are admitted even when large bodies have used up
/// their share. They leave half of the remainder to small HTTP requests.
size_t room_for_publish(const bus_shared& node, size_t bytes) {
  return bytes > limits::small_body_bytes_max
           ? node.large_bodies_bytes_max(bytes)
           : node.bodies.bytes_max() / 8 * 7;
}

/// Wraps `done` so that it also ends the span of the publish, if there is one.
void end_with_answer(actors::span_ptr span, publish_handler& done) {
  if (span)
    done = [span = std::move(span),
            then = std::move(done)](result<append_result> stored) mutable {
      actors::end_publish(*span, stored);
      std::move(then)(std::move(stored));
    };
}

} // namespace

void trace_refusal(std::string_view channel,
                   std::span<const cloudevents::field> fields,
                   const failure& why) {
  if (!actors::is_tracing())
    return;
  auto parent = find_field(fields, "traceparent");
  actors::trace_refused_publish(
    channel,
    {parent.empty() ? find_field(fields, "ce-traceparent") : parent,
     find_field(fields, "tracestate")},
    why);
}

/// Requests that go to their channel in one message.
struct append_joiner::group {
  explicit group(std::string_view channel) : key(channel) {}

  void add(publish_handler done, size_t taken) {
    waiters.push_back(std::move(done));
    bytes += taken;
  }

  void add_condition(const actors::append_condition& condition, size_t count) {
    conditions.requests.push_back(condition);
    conditions.requests.back().events = static_cast<uint32_t>(count);
  }

  /// For a request that goes alone.
  void set_request(event_batch own, const publish_options& options) {
    is_conditional = options.condition != nullptr;
    if (options.condition)
      add_condition(*options.condition, own.size());
    if (options.when)
      when = std::make_unique<later_options>(*options.when);
    message.sizes = {static_cast<uint32_t>(own.size())};
    message.events = std::move(own);
  }

  std::string key;
  size_t key_hash = std::hash<std::string_view>{}(key); ///< Compared first.
  /// Grows until the group is sent. Null for a request that goes alone: a large
  /// one, or one with delayed events or a condition that needs a search.
  std::shared_ptr<std::string> records;
  std::unique_ptr<later_options> when;
  bool is_conditional = false; ///< All of its requests are, or none.
  actors::append_conditions conditions;
  bool may_be_stored = false; ///< An attempt with conditions got no answer.
  uint32_t events = 0;
  actors::joined_append message;
  std::vector<publish_handler> waiters;
  size_t bytes = 0; ///< Taken from `bus_shared::bodies`.
  std::shared_ptr<channel_publishes> counts;
};

append_joiner::append_joiner(bus& on) : bus_(on) {}

append_joiner::~append_joiner() = default;

/// `whole()` returns the events of a request whose `size` is large.
/// `into(records)` appends those of a small one, and returns their number.
template <class Whole, class Into>
void append_joiner::add(std::string_view key,
                        std::span<const cloudevents::field> fields, size_t size,
                        const publish_options& options, publish_handler& done,
                        Whole whole, Into into) {
  auto bytes = options.charged_bytes;
  const auto* when = options.when;
  const auto* condition = options.condition;
  auto alone = [&] {
    auto single = std::make_unique<group>(key);
    single->add(std::move(done), bytes);
    return single;
  };
  auto answer_alone = [&](outcome stored) {
    if (!stored)
      trace_refusal(key, fields, stored.error());
    spawn(bus_.context(), answer_soon(alone(), std::move(stored)));
  };
  auto& shared = bus_.shared();
  if (bytes > 0
      && !shared.bodies.take(bytes, room_for_publish(shared, bytes))) {
    bytes = 0;
    return answer_alone(
      failure{ec::overloaded, "the node holds too many bytes"});
  }
  if (size > limits::joined_body_bytes_max || when
      || (condition && !condition->is_by_subject())) {
    result<event_batch> events = whole();
    if (!events)
      return answer_alone(events.error());
    if (events->empty() && !when)
      return answer_alone(std::vector<append_result>(1));
    if (actors::is_tracing())
      end_with_answer(actors::begin_publish(key, *events), done);
    groups_.emplace_back(alone())->set_request(std::move(*events), options);
    no_help for_large_batch;
    return send_all();
  }
  auto& mine = group_of(key, condition != nullptr);
  auto begin = mine.records->size();
  result<uint32_t> count = into(*mine.records);
  if (!count)
    return answer_alone(count.error());
  if (*count == 0)
    return answer_alone(std::vector<append_result>(1));
  if (actors::is_tracing())
    end_with_answer(actors::begin_publish(key, *mine.records, begin, *count),
                    done);
  if (condition)
    mine.add_condition(*condition, *count);
  mine.message.sizes.push_back(*count);
  mine.events += *count;
  mine.add(std::move(done), bytes);
  if (mine.waiters.size() >= limits::joined_requests_max
      || mine.records->size() >= limits::joined_bytes_max)
    send_all();
}

void append_joiner::append(std::string_view key,
                           std::span<const cloudevents::field> fields,
                           std::string_view body,
                           const publish_options& options,
                           publish_handler done) {
  auto bounds = bus_.shared().event_bounds;
  bounds.from = options.sender;
  auto whole = [&] { return cloudevents::parse_request(fields, body, bounds); };
  auto into = [&](std::string& records) {
    return cloudevents::append_request(records, fields, body, bounds);
  };
  if (!options.condition)
    return add(key, fields, body.size(), options, done, whole, into);
  auto events = whole();
  if (auto ok = events ? check_conditional_events(*options.condition, *events)
                       : result<void>{};
      !ok)
    events = ok.error();
  add(key, fields, std::move(events), options, done);
}

void append_joiner::append(std::string_view key, event_batch events,
                           publish_handler done) {
  publish_options options{.charged_bytes = events.records().size()};
  add(key, /*fields=*/{}, std::move(events), options, done);
}

void append_joiner::add(std::string_view key,
                        std::span<const cloudevents::field> fields,
                        result<event_batch> events,
                        const publish_options& options, publish_handler& done) {
  auto size = events ? events->records().size() : SIZE_MAX;
  auto whole = [&] { return std::move(events); };
  add(key, fields, size, options, done, whole, [&](std::string& records) {
    records.append(events->records());
    return static_cast<uint32_t>(events->size());
  });
}

append_joiner::group& append_joiner::group_of(std::string_view key,
                                              bool is_conditional) {
  auto hash = std::hash<std::string_view>{}(key);
  for (const auto& x : groups_)
    if (x->key_hash == hash && x->key == key
        && x->is_conditional == is_conditional)
      return *x;
  if (groups_.size() >= joined_channels_max)
    send_all();
  if (!std::exchange(is_posted_, true))
    net::post(bus_.context(), [this] {
      is_posted_ = false;
      send_all();
    });
  auto& added = *groups_.emplace_back(std::make_unique<group>(key));
  added.is_conditional = is_conditional;
  added.records = std::make_shared<std::string>();
  // A large group is usually followed by another. Growing step by step would
  // copy all its events once more.
  if (last_group_bytes_ > limits::joined_body_bytes_max)
    added.records->reserve(
      std::min(2 * std::exchange(last_group_bytes_, 0),
               limits::joined_bytes_max + limits::joined_body_bytes_max));
  return added;
}

/// No handler of a request runs inside this function.
void append_joiner::send_all() {
  for (auto& x : groups_)
    if (!x->waiters.empty())
      send(std::move(x));
  groups_.clear();
}

/// The usual case needs no coroutine: the channel is known, and answers.
void append_joiner::send(group_ptr batch) {
  if (batch->records) {
    last_group_bytes_ = batch->records->size();
    auto events
      = event_batch::reopen(batch->records, /*position=*/0, batch->events);
    EVENTD_ASSERT(events.has_value());
    batch->message.events = std::move(*events);
  }
  const auto* route = bus_.known(batch->key);
  if (route)
    batch->counts = route->counts;
  if (batch->is_conditional)
    return spawn(bus_.context(), send_conditional(std::move(batch)));
  if (!route || !batch->records)
    return spawn(bus_.context(), send_patiently(std::move(batch)));
  auto message = batch->message;
  bus_.asks().ask_then(
    [this, batch = std::move(batch)](outcome stored) mutable {
      if (!stored && can_be_found_later(stored.error()))
        return spawn(bus_.context(), send_patiently(std::move(batch)));
      answer(*batch, std::move(stored));
    },
    route->channel, append_v, std::move(message));
}

task<> append_joiner::send_patiently(group_ptr batch) {
  outcome stored = std::vector<append_result>{};
  if (!batch->when) {
    stored = co_await bus_.ask_channel<std::vector<append_result>>(
      batch->key, append_v, batch->message);
  } else {
    auto one = co_await publish_later(bus_, batch->key, batch->message.events,
                                      *batch->when);
    if (one)
      stored->push_back(std::move(*one));
    else
      stored = one.error();
  }
  if (batch->counts)
    answer(*batch, std::move(stored));
  else
    co_await answer_soon(std::move(batch), std::move(stored));
}

task<> append_joiner::send_conditional(group_ptr batch) {
  auto stored = co_await find_owner<std::vector<append_result>>(
    [&] { return ask_with_conditions(*batch); });
  // A client would take the refusal of a repeat for that of its only attempt.
  if (!stored && batch->may_be_stored && !can_be_found_later(stored.error()))
    stored = failure{ec::timeout,
                     "the channel's leader has changed, and the outcome is "
                     "unknown: "
                       + stored.error().detail};
  if (stored && stored->size() == batch->waiters.size() && stored->size() > 1)
    send_undecided_alone(*batch, *stored);
  if (batch->counts)
    answer(*batch, std::move(stored));
  else
    co_await answer_soon(std::move(batch), std::move(stored));
}

task<append_joiner::outcome> append_joiner::ask_with_conditions(group& batch) {
  EVENTD_CO_ASSIGN(auto route, co_await bus_.look_up(batch.key));
  auto stored = co_await bus_.asks().ask(
    caf::actor_cast<actors::conditional_actor>(route.channel),
    actors::atom::append_if_v, batch.message.events, batch.conditions);
  if (!stored && can_be_found_later(stored.error()))
    batch.may_be_stored = true;
  if (!stored && stored.error() == ec::peer_too_old)
    co_return failure{ec::invalid_request,
                      "the channel's leader cannot check a condition: "
                        + stored.error().detail};
  co_return stored;
}

void append_joiner::send_undecided_alone(
  group& batch, const std::vector<append_result>& outcomes) {
  const auto& requests = batch.conditions.requests;
  for (size_t k = 0, i = 0; k < requests.size(); i += requests[k++].events) {
    if (!actors::is_undecided(outcomes[k]))
      continue;
    auto single = std::make_unique<group>(batch.key);
    single->message.events
      = batch.message.events.slice(i, i + requests[k].events);
    single->conditions.requests = {requests[k]};
    single->counts = batch.counts;
    single->may_be_stored = batch.may_be_stored;
    auto bytes = std::min(batch.bytes, single->message.events.records().size());
    batch.bytes -= bytes;
    single->add(std::exchange(batch.waiters[k], nullptr), bytes);
    spawn(bus_.context(), send_conditional(std::move(single)));
  }
}

/// Looks up the channel's metrics only here, at the end. A lookup before the
/// request is sent would let the next request overtake it.
task<> append_joiner::answer_soon(group_ptr batch, outcome stored) {
  co_await net::post(bus_.context(), use_task);
  auto found = co_await bus_.look_up(batch->key);
  batch->counts = found ? found->counts : nullptr;
  answer(*batch, std::move(stored));
}

void append_joiner::answer(group& batch, outcome stored) {
  if (batch.bytes > 0)
    bus_.shared().bodies.give_back(batch.bytes);
  auto part = [&stored](size_t i) -> result<append_result> {
    if (!stored)
      return stored.error();
    if (i >= stored->size())
      return failure{ec::internal,
                     "a channel left a request without an answer"};
    if (const auto& refusal = (*stored)[i].refusal)
      return *refusal;
    return std::move((*stored)[i]);
  };
  for (size_t i = 0; i < batch.waiters.size(); ++i) {
    if (!batch.waiters[i])
      continue; // It was sent again on its own.
    auto one = part(i);
    if (batch.counts)
      batch.counts->count(one ? 202 : http_status(one.error().code));
    std::move(batch.waiters[i])(std::move(one));
  }
}

} // namespace eventd::runtime
