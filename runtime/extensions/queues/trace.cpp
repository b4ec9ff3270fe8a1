// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/queues/trace.hpp"

#include <algorithm>

#include "actors/base/text/utf8.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/hub.hpp"
#include "actors/extensions/queue/message.hpp"
#include "actors/extensions/queue/priority_levels.hpp"
#include "actors/extensions/queue/queue_status.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

namespace {

constexpr uint64_t queue_trace_timeout_s = 2;

/// What the header x-death says. A message that is retried passes one queue
/// again and again, and only this tells its copies apart.
struct message_deaths {
  explicit message_deaths(const event_view& event) {
    std::string memory;
    auto x = actors::envelope::of(event, memory);
    auto headers
      = actors::table_to_json(x.parsed().get(actors::property::headers));
    auto all = actors::objects_at(headers, "x-death");
    for (const auto* each : all)
      count += actors::number_at(*each, "count");
    if (all.empty())
      return;
    queue = actors::from_stored(actors::string_at(*all[0], "queue"));
    reason = actors::string_at(*all[0], "reason");
  }

  bool operator==(const message_deaths&) const = default;

  uint64_t count = 0;
  std::string queue; ///< Of the last one.
  std::string reason;
};

/// Returns the queues behind an exchange, whatever the keys of the bindings.
std::vector<traced_queue> queues_behind(const actors::topology& routes,
                                        const actors::target_ptr& first) {
  std::vector<traced_queue> made;
  std::set<std::string> seen;
  for (std::vector ahead{first}; !ahead.empty();) {
    auto x = std::move(ahead.back());
    ahead.pop_back();
    if (!x || !seen.insert(x->log_key).second)
      continue;
    if (!x->exchange) {
      made.push_back({reference_to(x)});
      continue;
    }
    if (const auto* other = x->alternate())
      ahead.push_back(routes.exchange(x->namespace_name, *other));
    std::ranges::move(routes.bound_to(x->namespace_name, x->spec().name),
                      std::back_inserter(ahead));
  }
  return made;
}

/// Returns the uids of all that today's bindings lead the event to.
std::set<std::string> routed_today(const actors::topology& routes,
                                   const actors::route_target& exchange,
                                   const event_view& event) {
  std::string memory;
  auto x = actors::envelope::of(event, memory);
  auto headers = actors::headers_to_match(event, x);
  std::set<std::string> made;
  for (const auto& to : routes.route(exchange.namespace_name,
                                     exchange.spec().name, x.key, headers))
    made.insert(to->uid);
  return made;
}

queue_fate fate_without_copy(const traced_queue& queue, const found_event& at,
                             const std::string& doubt) {
  auto document = actors::parse_document(queue.target->object->document());
  if (document
      && parse_rfc3339(
           actors::string_at(*document, "metadata.creationTimestamp"))
           > static_cast<int64_t>(at.event.stored_at.value))
    return {"before-start", "the queue was declared after this event"};
  if (!queue.matches)
    return {"filtered", "none of the current bindings routes it to this queue"};
  if (queue.target->node() != 0)
    return {"unknown", "a binding matches, but the queue is in memory, and "
                       "keeps no record of its messages"};
  return {"unknown",
          !doubt.empty()
            ? doubt
            : "a binding matches, but the queue has no copy: the binding is "
              "newer, the queue was full, or the event is not routed yet"};
}

queue_fate fate_of_copy(const result<actors::queue_answer>& x,
                        uint64_t offset) {
  using actors::message_state;
  if (!x)
    return {"unknown", x.error().detail};
  if (x->state == message_state::done)
    return {"done", "it was acknowledged, purged or dropped; the queue does "
                    "not record which"};
  if (x->state == message_state::open)
    return {"unacknowledged", "a client has it, and has not acknowledged it"
                                + actors::holder_in_words(x->report())};
  if (x->report().offset == offset && !x->report().message.empty())
    return {"waiting", actors::readable(x->report().message)};
  if (x->state == message_state::dying)
    return {"waiting", "it is on its way to the dead letter exchange"};
  return {"waiting",
          x->report().consumers == 0
            ? "the queue has no consumer"
            : "the consumers are busy with earlier messages, from offset "
                + std::to_string(x->report().offset) + " on"};
}

/// Returns the queue or exchange that would get the dead letter, or null.
actors::target_ptr dead_letter_target(const actors::topology& routes,
                                      const actors::route_target& queue,
                                      const event_view& event) {
  const auto& rules = queue.queue.value().rules;
  if (!rules.dead_letter_exchange)
    return nullptr;
  if (!rules.dead_letter_exchange->empty())
    return routes.exchange(queue.namespace_name, *rules.dead_letter_exchange);
  std::string memory;
  std::string key{actors::envelope::of(event, memory).key};
  return routes.queue(queue.namespace_name,
                      rules.dead_letter_key.value_or(key));
}

} // namespace

queue_ref reference_to(const actors::target_ptr& queue) {
  std::string name{queue->object->name()};
  const auto& amqp_name = queue->spec().name;
  return {.target = queue,
          .uid = queue->uid,
          .namespace_name = queue->namespace_name,
          .name = name,
          .amqp_name = amqp_name == name ? "" : actors::to_stored(amqp_name),
          .log_key = queue->log_key};
}

task<result<std::vector<traced_queue>>> queues_of(bus& on,
                                                  const found_event& at) {
  std::vector<traced_queue> all;
  const auto& hub = on.shared().wiring.queues;
  auto log = actors::named_by(actors::kind_role::log, at.log);
  actors::object_query query{log.kind, std::string{log.namespace_name},
                             std::string{log.name}};
  auto found = co_await on.find_objects(query);
  if (!found && found.error() != ec::not_found)
    co_return found.error();
  if (!hub || !found || found->objects.empty())
    co_return all;
  auto own = actors::read_target(found->objects[0]);
  if (auto known = own ? hub->routes.newest(*own) : nullptr)
    own = known; // It has the policies.
  all = queues_behind(hub->routes, own);
  if (!own || own->queue)
    co_return all;
  auto routed = routed_today(hub->routes, *own, at.event[0]);
  for (auto& x : all)
    x.matches = routed.contains(x.uid);
  std::ranges::sort(all, {}, [](const traced_queue& x) {
    return std::pair{!x.matches, std::string_view{x.log_key}};
  });
  co_return all;
}

task<queue_fate>
fate_in_queue(const event_search& search, const traced_queue& queue,
              const found_event& at,
              const std::function<bool(const std::string&)>& may_read) {
  const auto& hub = *search.on.shared().wiring.queues;
  const auto& own = *queue.target;
  message_deaths deaths{at.event[0]};
  event_search::copy_test fits
    = [&](const event_view& x) { return message_deaths{x} == deaths; };
  caused_events copies;
  // Even without a match: the bindings may have changed, and BCC is not stored.
  if (own.log_key == at.log)
    copies.found.push_back(at);
  else if (own.node() == 0)
    copies = co_await search.copy_of(own.log_key, at, queue.matches, fits);
  if (copies.found.empty())
    co_return fate_without_copy(queue, at, copies.doubt);
  const auto& copy = copies.found[0];
  actors::queue_request what{queue.target, actors::queue_verb::trace};
  what.offset = copy.event.first_offset.value;
  what.sync.priority = actors::priority_of(copy.event[0]);
  auto answer = co_await search.on.asks().ask_within(
    queue_trace_timeout_s, hub.forwarder, actors::atom::call_v, what);
  auto made = fate_of_copy(answer, what.offset);
  made.offset = what.offset;
  auto next = dead_letter_target(hub.routes, own, copy.event[0]);
  if (made.state != "done" || !next || !next->object)
    co_return made;
  made.dead_letter_log = next->log_key;
  fits = [&](const event_view& x) {
    message_deaths later{x};
    return later.count == deaths.count + 1 && later.queue == own.spec().name;
  };
  if (may_read(next->log_key))
    made.dead_letter = co_await search.copy_of(next->log_key, copy, true, fits);
  else
    made.dead_letter.doubt = "you may not read its events";
  for (const auto& letter : made.dead_letter.found) {
    made.state = "dead-lettered";
    made.detail = "reason: " + message_deaths{letter.event[0]}.reason;
  }
  co_return made;
}

} // namespace eventd::runtime
