// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/later.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/channel/timer_mark.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/event_search.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

using actors::listed_event, actors::schedule_answer, actors::schedule_request,
  actors::schedule_verb;

namespace {

/// How long a cancel searches the channel if it finds no pending event.
constexpr int64_t cancel_search_ms = 1'000;

/// The id and source must fit into the URL of a cancel, even if fully escaped.
constexpr size_t scheduled_name_bytes_max = 2'048;

/// The most AMQP messages with the same id that one request cancels.
constexpr int cancel_copies_max = 1'000;

/// After a miss, this many pages are searched for the id with another source.
constexpr int miss_pages_max = 3;

/// A search by id looks up at most this many of the sources that it has seen.
constexpr size_t tried_sources_max = 16;

task<result<schedule_answer>> ask_schedule_once(bus& on, std::string channel,
                                                schedule_request request,
                                                has_left_check has_left,
                                                event_batch events = {}) {
  EVENTD_CO_ASSIGN(auto route, co_await on.look_up(channel));
  const auto& members = on.shared().wiring.members;
  auto known = members.all_speak(actors::feature::timers,
                                 "how to replace, get or send a delayed event");
  request.may_mark = known.has_value();
  if (!known && !request.when.replaces && request.verb < schedule_verb::get) {
    known
      = members.all_speak(actors::feature::delayed_events, "delayed events");
    // While the cluster has such an old node, it has no delayed events.
    if (!known && known.error() == ec::invalid_request
        && request.verb != schedule_verb::publish)
      co_return schedule_answer{};
  }
  if (!known)
    co_return known.error();
  request.seen_ms = std::max(request.seen_ms, wall_ms());
  if (has_left && has_left())
    co_return failure{ec::invalid_request,
                      "the client has closed its connection; keep it open "
                      "until a request about delayed events is answered"};
  co_return co_await on.asks().ask(
    caf::actor_cast<actors::schedule_actor>(route.channel),
    actors::atom::schedule_v, std::move(events), std::move(request));
}

task<result<schedule_answer>> ask_schedule(bus& on, std::string channel,
                                           schedule_request request,
                                           has_left_check has_left = {}) {
  co_return co_await find_owner<schedule_answer>(
    [&] { return ask_schedule_once(on, channel, request, has_left); });
}

/// One publish of delayed events, through all its attempts.
struct later_publish {
  bus& on;
  std::string channel;
  event_batch events;
  schedule_request what;
  has_left_check has_left;
  bool was_marked = false;

  task<result<actors::append_result>> run() {
    return find_owner<actors::append_result>([this] { return attempt(); });
  }

  task<result<actors::append_result>> attempt() {
    EVENTD_CO_ASSIGN(auto answer, co_await ask_schedule_once(on, channel, what,
                                                             has_left, events));
    if (answer.cancelled_ms != 0) {
      // The next attempt checks the client again, whatever the clocks say.
      what.seen_ms = answer.cancelled_ms;
      co_return failure{ec::not_ready, "a cancel has overtaken the publish"};
    }
    if (answer.is_too_late)
      co_return failure{ec::not_ready,
                        "an event with this source and id is due, and the "
                        "engine has not confirmed it yet"};
    result<actors::append_result> stored = actors::append_result{
      log_offset{answer.offset.value_or(0)}, answer.stored, answer.duplicates,
      std::nullopt, answer.offset.has_value()};
    if (answer.stored + answer.duplicates == 0) {
      auto batch = answer.needs_marks
                     ? actors::with_timer_marks(events, what.when)
                     : events;
      stored = co_await on.ask_channel<actors::append_result>(
        channel, actors::atom::append_v, batch);
    }
    was_marked = answer.needs_marks;
    if (stored)
      stored->due_ms = answer.due_ms;
    if (stored && what.when.replaces)
      stored->replaced = answer.replaced;
    co_return stored;
  }

  /// Events whose time has passed are compared only by source and id. If a
  /// single one was dropped, its content shows whether it was a duplicate.
  task<bool> was_no_repeat(actors::append_result appended) {
    if (was_marked || appended.stored > 0 || appended.duplicates != 1
        || !appended.has_offset)
      co_return false;
    actors::read_request first{appended.first, 1, 1};
    auto read = co_await on.read(channel, first);
    if (!read || read->batches.empty()
        || read->batches[0].first_offset != appended.first)
      co_return false;
    auto content = [](const event_view& event) {
      return std::tuple{event.data(), event.type(),
                        event.find("subject").value_or(attribute_view{}).value};
    };
    co_return content(read->batches[0][0]) != content(events[0]);
  }
};

failure too_late_to(schedule_verb verb, const std::string& why) {
  return {ec::conflict,
          (verb == schedule_verb::cancel ? "it is too late to cancel: "
                                         : "it is too late: ")
            + why,
          "id"};
}

constexpr const char* cancelled_words = "\" was cancelled at ";

failure was_cancelled(const std::string& id, int64_t at_ms) {
  return {ec::not_found,
          "the event with the id \"" + id + cancelled_words + to_rfc3339(at_ms),
          "id"};
}

/// Explains why no such delayed event is pending.
/// @param since_ms an event that was stored before this time is a different one
task<failure> explain_absence(bus& on, std::string channel,
                              schedule_request request, schedule_answer miss,
                              int64_t since_ms) {
  event_search search{on, [&on, end_ms = on.now_ms() + cancel_search_ms] {
                        return on.now_ms() >= end_ms;
                      }};
  auto found = co_await search.by_id(channel, request.id, request.source,
                                     /*partition=*/{});
  auto at_ms = found ? static_cast<int64_t>(found->event.stored_at.value) : 0;
  auto text = "no delayed event with the id \"" + request.id + "\" from \""
              + request.source + "\" is pending for " + channel;
  // Clients have different defaults for the source.
  auto pages = 0;
  auto other
    = co_await find_scheduled(on, channel, /*source=*/"", request.id,
                              [&pages] { return ++pages == miss_pages_max; });
  if (since_ms == 0 && other && *other && (*other)->source != request.source)
    co_return failure{ec::not_found,
                      text + ", but one from \"" + (*other)->source + "\" is",
                      "source"};
  if (found && at_ms >= std::max(since_ms, miss.cancelled_ms))
    co_return too_late_to(
      request.verb,
      "none is pending, and one with this id was published to the channel at "
        + to_rfc3339(at_ms) + ", with the offset "
        + std::to_string(found->event.first_offset.value));
  if (!found && found.error() != ec::not_found)
    co_return failure{
      ec::not_found,
      text + "; it may have been published: " + found.error().detail, "id"};
  if (miss.cancelled_ms != 0)
    co_return was_cancelled(request.id, miss.cancelled_ms);
  co_return failure{ec::not_found, text + ", and none is in it", "id"};
}

task<result<listed_event>> cancel_scheduled(bus& on, std::string channel,
                                            schedule_request request,
                                            has_left_check has_left) {
  request.verb = schedule_verb::find;
  // An attempt whose answer is lost may have removed the event. Looking first
  // tells that case from one in which the event was never pending.
  EVENTD_CO_ASSIGN(auto before, co_await ask_schedule(on, channel, request));
  request.verb = schedule_verb::cancel;
  if (before.events.empty())
    co_return co_await explain_absence(on, channel, request, before,
                                       /*since_ms=*/0);
  auto attempts = 0;
  result<schedule_answer> answer;
  do
    answer = co_await find_owner<schedule_answer>([&] {
      ++attempts;
      return ask_schedule_once(on, channel, request, has_left);
    });
  while (answer && answer->has_more && !answer->is_too_late
         && attempts < cancel_copies_max);
  if (answer && answer->has_more && !answer->is_too_late)
    co_return failure{
      ec::timeout,
      "more delayed events have this source and id; send the request again"};
  if (!answer)
    co_return answer.error();
  if (answer->is_too_late)
    co_return too_late_to(
      request.verb, "the event is due, and the engine may have it already. "
                    "Otherwise it is published as soon as possible");
  if (!answer->events.empty())
    co_return std::move(answer->events.front());
  auto seen = std::move(before.events.front());
  // Another request may have published the event before it was due.
  auto since_ms = std::min(before.due_ms, seen.key.due_ms);
  auto why = co_await explain_absence(on, channel, request, *answer, since_ms);
  if (attempts > 1 && why != ec::conflict && answer->due_ms < seen.key.due_ms)
    co_return seen;
  if (attempts > 1 && why != ec::conflict)
    co_return failure{
      ec::outcome_unknown,
      "the event is no longer pending, but the channel has moved to another "
      "node just when it was due; it may have been published"};
  co_return why;
}

} // namespace

task<result<actors::append_result>> publish_later(bus& on, std::string channel,
                                                  event_batch events,
                                                  later_options later) {
  for (size_t i = 0; i < events.size(); ++i)
    if (auto event = events[i];
        event.id().size() + event.source().size() > scheduled_name_bytes_max)
      co_return failure{ec::invalid_event,
                        "the id and source of a delayed event may have "
                          + std::to_string(scheduled_name_bytes_max)
                          + " bytes together",
                        "id"};
  // A WebSocket first reads a close that has arrived together with the publish.
  co_await net::post(on.context(), use_task);
  later_publish publish{on,
                        std::move(channel),
                        std::move(events),
                        {schedule_verb::publish, later.when},
                        std::move(later.has_left)};
  auto stored = co_await publish.run();
  if (stored)
    publish.what.must_wait = co_await publish.was_no_repeat(*stored);
  if (publish.what.must_wait)
    stored = co_await publish.run();
  co_return stored;
}

task<result<schedule_answer>> list_scheduled(bus& on, std::string channel,
                                             due_key from, uint64_t limit) {
  return ask_schedule(on, std::move(channel),
                      {schedule_verb::list, {}, from, limit});
}

task<result<schedule_answer>> erase_scheduled(bus& on, std::string channel,
                                              due_key from,
                                              std::vector<due_key> keys) {
  return ask_schedule(on, std::move(channel),
                      {.verb = schedule_verb::erase,
                       .from = from,
                       .limit = UINT32_MAX,
                       .keys = std::move(keys)});
}

task<result<std::optional<listed_event>>>
find_scheduled(bus& on, std::string channel, std::string source, std::string id,
               std::function<bool()> is_over) {
  schedule_request request{source.empty() ? schedule_verb::list
                                          : schedule_verb::find,
                           {},
                           {},
                           UINT32_MAX,
                           source,
                           id};
  std::set<std::string> tried;
  do {
    EVENTD_CO_ASSIGN(auto page, co_await ask_schedule(on, channel, request));
    auto found = std::ranges::find(page.events, id, &listed_event::id);
    if (found != page.events.end())
      co_return std::move(*found);
    request.from = page.next;
    if (request.from == due_key{} && page.cancelled_ms != 0)
      co_return was_cancelled(id, page.cancelled_ms);
    if (request.from == due_key{})
      co_return std::nullopt;
    // Most channels have few sources, so this finds an event far down the list.
    for (const auto& event : page.events) {
      if (tried.size() == tried_sources_max
          || !tried.insert(event.source).second)
        continue;
      schedule_request guess{schedule_verb::find, {}, {}, 0, event.source, id};
      auto one = co_await ask_schedule(on, channel, guess);
      if (one && !one->events.empty())
        co_return std::move(one->events.front());
    }
  } while (!is_over());
  co_return failure{ec::timeout, "there are too many delayed events to search "
                                 "them all by id; name the source, too"};
}

task<result<listed_event>> act_on_scheduled(bus& on, std::string channel,
                                            schedule_request request,
                                            has_left_check has_left) {
  if (request.verb == schedule_verb::cancel)
    co_return co_await cancel_scheduled(on, channel, request, has_left);
  auto sends = request.verb == schedule_verb::send;
  request.verb = sends ? schedule_verb::find : schedule_verb::get;
  auto answer = co_await ask_schedule(on, channel, request);
  if (sends && answer && !answer->events.empty()) {
    // If an answer is lost, the next attempt must not send the next timer.
    request.verb = schedule_verb::send;
    request.from = answer->events.front().key;
    answer = co_await ask_schedule(on, channel, request, has_left);
  }
  if (answer && answer->is_too_late)
    co_return too_late_to(request.verb,
                          "another event with this id has taken its place");
  if (!answer)
    co_return answer.error();
  if (answer->events.empty())
    co_return co_await explain_absence(on, channel, request, *answer,
                                       /*since_ms=*/0);
  co_return std::move(answer->events.front());
}

void add_scheduled(boost::json::object& out, const listed_event& listed) {
  out["id"] = listed.id;
  out["source"] = listed.source;
  out["type"] = listed.type;
  if (!listed.subject.empty())
    out["subject"] = listed.subject;
  out["deliverAt"] = to_rfc3339(listed.key.due_ms);
}

boost::json::object scheduled_trace(const std::string& channel,
                                    const listed_event& listed) {
  auto log = actors::named_by(actors::kind_role::log, channel);
  boost::json::object event{{"namespace", log.namespace_name},
                            {"resource", log.kind->plural},
                            {"channel", log.name},
                            {"state", "scheduled"}};
  add_scheduled(event, listed);
  return {{"event", std::move(event)}, {"subscriptions", boost::json::array{}}};
}

void add_scheduled_fate(boost::json::object& trace,
                        const actors::stored_object& follower,
                        const listed_event& listed) {
  trace["subscriptions"].get_array().push_back(
    {{"name", follower.name()},
     {"kind", follower.kind->name},
     {"state", "scheduled"},
     {"detail", "it will be published to the channel at "
                  + to_rfc3339(listed.key.due_ms)
                  + ", and filters apply then"}});
}

bool is_unknown_event(const failure& why) {
  return why == ec::not_found
         && why.detail.find(cancelled_words) == std::string::npos;
}

} // namespace eventd::runtime
