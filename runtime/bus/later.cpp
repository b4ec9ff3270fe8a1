// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/bus/later.hpp"

#include <algorithm>
#include <utility>

#include "actors/kind/kind.hpp"
#include "actors/object/duration.hpp"
#include "actors/registry/registry.hpp"
#include "runtime/bus/event_search.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

using actors::listed_event, actors::schedule_answer, actors::schedule_request,
  actors::schedule_verb;

namespace {

/// How long a cancel that finds no waiting event searches the channel for it.
constexpr int64_t cancel_search_ms = 1'000;

/// The id and source must fit into the URL of a cancel, even if all is escaped.
constexpr size_t scheduled_name_bytes_max = 2'048;

/// One request cancels so many messages of AMQP that have the same id.
constexpr int cancel_copies_max = 1'000;

task<result<schedule_answer>> ask_schedule_once(bus& on, std::string channel,
                                                schedule_request what,
                                                event_batch events = {}) {
  auto route = co_await on.look_up(channel);
  if (!route)
    co_return route.error();
  auto known = on.shared().wiring.members.all_speak(actors::schedule_protocol,
                                                    "events for later");
  // While the cluster has an older node, nothing can wait.
  if (!known && known.error() == ec::invalid_request
      && what.verb != schedule_verb::publish)
    co_return schedule_answer{};
  if (!known)
    co_return known.error();
  co_return co_await on.asks().ask(
    caf::actor_cast<actors::schedule_actor>(route->channel),
    actors::atom::schedule_v, std::move(events), std::move(what));
}

task<result<schedule_answer>> ask_schedule(bus& on, std::string channel,
                                           schedule_request what,
                                           event_batch events = {}) {
  co_return co_await find_owner<schedule_answer>(
    [&] { return ask_schedule_once(on, channel, what, events); });
}

result<actors::delivery_time> parse_delay(std::string_view text) {
  auto ms = actors::parse_duration(text);
  if (!ms)
    return ms.error();
  return actors::delivery_time{*ms, true};
}

failure too_late_to_cancel(std::string why) {
  return {ec::conflict, "it is too late to cancel: " + std::move(why), "id"};
}

/// Says why an event that does not wait cannot be cancelled.
/// @param since_ms an event that was stored earlier is another one
task<failure> explain_absence(bus& on, std::string channel,
                              schedule_request what, int64_t since_ms) {
  event_search search{on, [&on, end_ms = on.now_ms() + cancel_search_ms] {
                        return on.now_ms() >= end_ms;
                      }};
  auto found = co_await search.by_id(channel, what.id, what.source, {});
  auto at_ms = found ? static_cast<int64_t>(found->event.stored_at.value) : 0;
  if (found && at_ms >= since_ms)
    co_return too_late_to_cancel(
      "none waits, and one with this id has entered the channel at "
      + to_rfc3339(at_ms) + ", with the offset "
      + std::to_string(found->event.first_offset.value));
  auto text = "no event with the id \"" + what.id + "\" from \"" + what.source
              + "\" waits for " + channel;
  // Clients have different defaults for the source. One page of the list tells
  // of most such mistakes.
  auto other
    = co_await find_scheduled(on, channel, "", what.id, [] { return true; });
  if (other && *other)
    co_return failure{ec::not_found,
                      text + ", but one from \"" + (*other)->source + "\" does",
                      "id"};
  if (found || found.error() == ec::not_found)
    co_return failure{ec::not_found, text + ", and none is in it", "id"};
  co_return failure{ec::not_found,
                    text + "; it may have entered: " + found.error().detail,
                    "id"};
}

} // namespace

result<actors::delivery_time> parse_deliver_at(std::string_view text) {
  auto ms = parse_time(text);
  if (!ms)
    return ms.error();
  // An event is never early, so what `parse_time` has cut off rounds up.
  auto fraction = text.substr(std::min(text.find('.'), text.size()));
  auto digits = fraction.substr(0, fraction.find_first_not_of("0123456789", 1));
  auto is_cut = digits.find_first_not_of('0', sizeof "123") != digits.npos;
  return actors::delivery_time{std::max<int64_t>(*ms + (is_cut ? 1 : 0), 0)};
}

result<std::optional<actors::delivery_time>>
delivery_time_of(std::span<const cloudevents::field> fields) {
  std::optional<actors::delivery_time> made;
  for (const auto& [name, value] : fields) {
    auto is_delay = ascii::iequals(name, "eventd-delay");
    if (!is_delay && !ascii::iequals(name, "eventd-deliver-at"))
      continue;
    std::string shown = is_delay ? "Eventd-Delay" : "Eventd-Deliver-At";
    if (made)
      return failure{ec::invalid_request,
                     "give one header Eventd-Deliver-At or Eventd-Delay, but "
                     "not several",
                     shown};
    auto when = is_delay ? parse_delay(value) : parse_deliver_at(value);
    if (!when)
      return failure{ec::invalid_request,
                     "header " + shown + ": " + when.error().detail, shown};
    made = *when;
  }
  return made;
}

task<result<actors::append_result>> publish_later(bus& on, std::string channel,
                                                  event_batch events,
                                                  actors::delivery_time when) {
  for (size_t i = 0; i < events.size(); ++i)
    if (auto x = events[i];
        x.id().size() + x.source().size() > scheduled_name_bytes_max)
      co_return failure{ec::invalid_event,
                        "the id and source of an event for later may have "
                          + std::to_string(scheduled_name_bytes_max)
                          + " bytes together",
                        "id"};
  auto x = co_await ask_schedule(on, channel, {schedule_verb::publish, when},
                                 events);
  if (!x)
    co_return x.error();
  result<actors::append_result> made
    = actors::append_result{log_offset{x->offset.value_or(0)}, x->stored,
                            x->duplicates, std::nullopt, x->offset.has_value()};
  if (x->stored + x->duplicates == 0)
    made = co_await on.ask_channel<actors::append_result>(
      channel, actors::atom::append_v, events);
  if (made)
    made->due_ms = x->due_ms;
  co_return made;
}

task<result<schedule_answer>> list_scheduled(bus& on, std::string channel,
                                             due_key from, uint64_t limit) {
  return ask_schedule(on, std::move(channel),
                      {schedule_verb::list, {}, from, limit});
}

task<result<std::optional<listed_event>>>
find_scheduled(bus& on, std::string channel, std::string source, std::string id,
               std::function<bool()> is_over) {
  schedule_request what{source.empty() ? schedule_verb::list
                                       : schedule_verb::find,
                        {},
                        {},
                        UINT32_MAX,
                        source,
                        id};
  do {
    auto page = co_await ask_schedule(on, channel, what);
    if (!page)
      co_return page.error();
    auto found = std::ranges::find(page->events, id, &listed_event::id);
    if (found != page->events.end())
      co_return std::move(*found);
    what.from = page->next;
    if (what.from == due_key{})
      co_return std::nullopt;
  } while (!is_over());
  co_return failure{ec::timeout, "too many events wait to search them all by "
                                 "id; name the source, too"};
}

task<result<listed_event>> cancel_scheduled(bus& on, std::string channel,
                                            std::string source,
                                            std::string id) {
  schedule_request what{schedule_verb::find, {}, {}, 0, source, id};
  // An attempt whose answer is lost may have removed the event. This tells that
  // case from one in which it never waited.
  auto before = co_await ask_schedule(on, channel, what);
  if (!before)
    co_return before.error();
  if (before->events.empty())
    co_return co_await explain_absence(on, channel, what, 0);
  what.verb = schedule_verb::cancel;
  auto attempts = 0;
  result<schedule_answer> x;
  do
    x = co_await find_owner<schedule_answer>([&] {
      ++attempts;
      return ask_schedule_once(on, channel, what);
    });
  while (x && x->has_more && !x->is_too_late && attempts < cancel_copies_max);
  if (x && x->has_more && !x->is_too_late)
    co_return failure{ec::timeout, "more events wait with this source and id; "
                                   "repeat the request"};
  if (!x)
    co_return x.error();
  if (x->is_too_late)
    co_return too_late_to_cancel("the event is due, and the engine may have it "
                                 "already. Otherwise it enters when it can");
  if (!x->events.empty())
    co_return std::move(x->events.front());
  auto seen = std::move(before->events.front());
  if (attempts > 1 && x->due_ms < seen.key.due_ms)
    co_return seen; // It cannot have entered yet.
  auto why = co_await explain_absence(on, channel, what, seen.key.due_ms);
  if (attempts > 1 && why != ec::conflict)
    co_return failure{ec::outcome_unknown,
                      "the event waits no more, but the channel has moved to "
                      "another node just when it was due; it may have entered"};
  co_return why;
}

void add_scheduled(boost::json::object& out, const listed_event& x) {
  out["id"] = x.id;
  out["source"] = x.source;
  out["type"] = x.type;
  out["deliverAt"] = to_rfc3339(x.key.due_ms);
}

boost::json::object scheduled_trace(const std::string& channel,
                                    const listed_event& x) {
  auto log = actors::named_by(actors::kind_role::log, channel);
  boost::json::object event{{"namespace", log.namespace_name},
                            {"resource", log.kind->plural},
                            {"channel", log.name},
                            {"state", "scheduled"}};
  add_scheduled(event, x);
  return {{"event", std::move(event)}, {"subscriptions", boost::json::array{}}};
}

void add_scheduled_fate(boost::json::object& trace,
                        const actors::stored_object& follower,
                        const listed_event& x) {
  trace["subscriptions"].get_array().push_back(
    {{"name", follower.name()},
     {"kind", follower.kind->name},
     {"state", "scheduled"},
     {"detail", "it enters the channel at " + to_rfc3339(x.key.due_ms)
                  + ", and any filter sees it then"}});
}

} // namespace eventd::runtime
