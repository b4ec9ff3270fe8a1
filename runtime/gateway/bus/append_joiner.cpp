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
#include "runtime/gateway/bus/later.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

using actors::append_result, actors::atom::append_v;

namespace {

/// Channels that have a group at one time. With one more, all groups are sent,
/// so that the search for a group stays short.
constexpr size_t joined_channels_max = 64;

/// Small publishes of sessions get in while large bodies fill their room. They
/// leave half of the rest to small HTTP requests.
size_t room_for_publish(const bus_shared& node, size_t bytes) {
  return bytes > limits::small_body_bytes_max
           ? node.large_bodies_bytes_max(bytes)
           : node.bodies.bytes_max() / 8 * 7;
}

/// Lets the answer to a publish end its span, if it has one.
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

  std::string key;
  size_t key_hash = std::hash<std::string_view>{}(key); ///< Compared first.
  /// Grows until the group is sent. Null for a request that goes alone: a large
  /// one, or one for later.
  std::shared_ptr<std::string> records;
  std::unique_ptr<later_options> when;
  uint32_t events = 0;
  actors::joined_append message;
  std::vector<publish_handler> waiters;
  size_t bytes = 0; ///< Taken from `bus_shared::bodies`.
  std::shared_ptr<channel_publishes> counts;
};

append_joiner::append_joiner(bus& on) : bus_(on) {}

append_joiner::~append_joiner() = default;

/// @param size of the request. `whole()` returns the events of a large one, and
///   `into(records)` appends those of a small one and returns their number
template <class Whole, class Into>
void append_joiner::add(std::string_view key,
                        std::span<const cloudevents::field> fields, size_t size,
                        size_t bytes, publish_handler& done, Whole whole,
                        Into into, const later_options* when) {
  auto alone = [&] {
    auto made = std::make_unique<group>(key);
    made->add(std::move(done), bytes);
    return made;
  };
  auto answer_alone = [&](outcome x) {
    if (!x)
      trace_refusal(key, fields, x.error());
    spawn(bus_.context(), answer_soon(alone(), std::move(x)));
  };
  auto& shared = bus_.shared();
  if (bytes > 0
      && !shared.bodies.take(bytes, room_for_publish(shared, bytes))) {
    bytes = 0;
    return answer_alone(
      failure{ec::overloaded, "the node holds too many bytes"});
  }
  if (size > limits::joined_body_bytes_max || when) {
    result<event_batch> events = whole();
    if (!events)
      return answer_alone(events.error());
    if (events->empty() && !when)
      return answer_alone(std::vector<append_result>(1));
    if (actors::is_tracing())
      end_with_answer(actors::begin_publish(key, *events), done);
    groups_.push_back(alone());
    groups_.back()->message.events = std::move(*events);
    if (when)
      groups_.back()->when = std::make_unique<later_options>(*when);
    no_help for_large_batch;
    return send_all();
  }
  auto& mine = group_of(key);
  auto begin = mine.records->size();
  result<uint32_t> count = into(*mine.records);
  if (!count)
    return answer_alone(count.error());
  if (*count == 0)
    return answer_alone(std::vector<append_result>(1));
  if (actors::is_tracing())
    end_with_answer(actors::begin_publish(key, *mine.records, begin, *count),
                    done);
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
  add(key, fields, body.size(), options.charged_bytes, done, whole, into,
      options.when);
}

void append_joiner::append(std::string_view key, event_batch events,
                           publish_handler done) {
  auto size = events.records().size();
  auto whole = [&] { return std::move(events); };
  add(key, {}, size, size, done, whole, [&](std::string& records) {
    records.append(events.records());
    return static_cast<uint32_t>(events.size());
  });
}

append_joiner::group& append_joiner::group_of(std::string_view key) {
  auto hash = std::hash<std::string_view>{}(key);
  for (const auto& x : groups_)
    if (x->key_hash == hash && x->key == key)
      return *x;
  if (groups_.size() >= joined_channels_max)
    send_all();
  if (!std::exchange(is_posted_, true))
    net::post(bus_.context(), [this] {
      is_posted_ = false;
      send_all();
    });
  auto& made = *groups_.emplace_back(std::make_unique<group>(key));
  made.records = std::make_shared<std::string>();
  // A large group is usually followed by another. Growing step by step would
  // copy all its events once more.
  if (last_group_bytes_ > limits::joined_body_bytes_max)
    made.records->reserve(
      std::min(2 * std::exchange(last_group_bytes_, 0),
               limits::joined_bytes_max + limits::joined_body_bytes_max));
  return made;
}

/// No handler of a request runs inside this function.
void append_joiner::send_all() {
  for (auto& x : groups_)
    if (!x->waiters.empty())
      send(std::move(x));
  groups_.clear();
}

/// The usual case needs no coroutine: the channel is known, and answers.
void append_joiner::send(group_ptr x) {
  if (x->records) {
    last_group_bytes_ = x->records->size();
    auto events = event_batch::reopen(x->records, 0, x->events);
    EVENTD_ASSERT(events.has_value());
    x->message.events = std::move(*events);
  }
  const auto* route = bus_.known(x->key);
  if (route)
    x->counts = route->counts;
  if (!route || !x->records)
    return spawn(bus_.context(), send_patiently(std::move(x)));
  auto message = x->message;
  bus_.asks().ask_then(
    [this, x = std::move(x)](outcome stored) mutable {
      if (!stored && can_be_found_later(stored.error()))
        return spawn(bus_.context(), send_patiently(std::move(x)));
      answer(*x, std::move(stored));
    },
    route->channel, append_v, std::move(message));
}

task<> append_joiner::send_patiently(group_ptr x) {
  outcome stored = std::vector<append_result>{};
  if (x->records) {
    stored = co_await bus_.ask_channel<std::vector<append_result>>(
      x->key, append_v, x->message);
  } else {
    const auto& events = x->message.events;
    auto asking = x->when
                    ? publish_later(bus_, x->key, events, *x->when)
                    : bus_.ask_channel<append_result>(x->key, append_v, events);
    auto one = co_await std::move(asking);
    if (one)
      stored->push_back(std::move(*one));
    else
      stored = one.error();
  }
  if (x->counts)
    answer(*x, std::move(stored));
  else
    co_await answer_soon(std::move(x), std::move(stored));
}

/// The metrics of a channel are looked up only here, at the end. Before the
/// request is sent, that would let the next one overtake it.
task<> append_joiner::answer_soon(group_ptr x, outcome stored) {
  co_await net::post(bus_.context(), use_task);
  auto found = co_await bus_.look_up(x->key);
  x->counts = found ? found->counts : nullptr;
  answer(*x, std::move(stored));
}

void append_joiner::answer(group& x, outcome stored) {
  if (x.bytes > 0)
    bus_.shared().bodies.give_back(x.bytes);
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
  for (size_t i = 0; i < x.waiters.size(); ++i) {
    auto one = part(i);
    if (x.counts)
      x.counts->count(one ? 202 : http_status(one.error().code));
    std::move(x.waiters[i])(std::move(one));
  }
}

} // namespace eventd::runtime
