// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/trace.hpp"

#include <atomic>
#include <map>
#include <string>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/subscription/subscription_filter.hpp"
#include "runtime/gateway/bus/event_search.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/bus/later.hpp"
#include "runtime/gateway/bus/queue_view.hpp"
#include "runtime/gateway/bus/traced_followers.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

using actors::event_state;

/// A trace may read whole logs, so a node works on few at a time.
constexpr size_t traces_max = 8;

/// The limits of one trace. It shows everything beyond them as unknown.
constexpr int64_t trace_ms_max = 20'000;
constexpr size_t traced_events_max = 200;
constexpr size_t traced_fates_max = 20'000; ///< Of an event in a subscription.
constexpr size_t trace_depth_max = 32;

boost::json::object traced_event(const found_event& found) {
  auto log = actors::named_by(actors::kind_role::log, found.log);
  auto event = found.event[0];
  boost::json::object out{{"namespace", log.namespace_name},
                          {"resource", log.kind->plural},
                          {"channel", log.name},
                          {"offset", found.event.first_offset.value}};
  if (found.partition)
    out["partition"] = *found.partition;
  out["storedAt"]
    = to_rfc3339(static_cast<int64_t>(found.event.stored_at.value));
  out["id"] = event.id();
  out["source"] = event.source();
  out["type"] = event.type();
  if (auto subject = event.find("subject"))
    out["subject"] = subject->value;
  if (auto header = event.find_header(actors::cause_header)) {
    auto text = actors::readable(std::string{header->value});
    auto cause = actors::event_cause::parse(text);
    auto name = actors::whole_name(cause.subscription);
    auto& shown = out["cause"].emplace_object();
    shown["namespace"] = take_word(name, '/');
    shown["subscription"] = name;
    shown["offset"] = cause.offset;
    if (auto partition = actors::partition_in(cause.subscription))
      shown["partition"] = *partition;
  }
  return out;
}

/// One trace. It goes through the tree depth first.
class tracer {
public:
  tracer(bus& on, trace_reader reader)
    : bus_(on), reader_(std::move(reader)),
      deadline_ms_(on.now_ms() + trace_ms_max),
      search_{on, [this] { return is_over(); }},
      has_room_(running++ < traces_max) {}

  ~tracer() { --running; }
  tracer(const tracer&) = delete;
  tracer& operator=(const tracer&) = delete;

  task<result<boost::json::object>> run(std::string key, trace_query query) {
    if (!has_room_)
      co_return failure{ec::overloaded,
                        "too many traces are running on this node"};
    result<std::optional<actors::listed_event>> waiting;
    if (!query.offset) {
      auto end_ms = bus_.now_ms() + trace_ms_max / 2;
      waiting = co_await find_scheduled(
        bus_, key, query.source, query.id,
        [this, end_ms] { return bus_.now_ms() >= end_ms || is_over(); });
    }
    if (waiting && *waiting)
      co_return co_await scheduled_node(key, **waiting);
    auto search = query.offset ? search_.at(key, *query.offset, query.partition)
                               : search_.by_id(key, query.id, query.source,
                                               query.partition);
    auto found = co_await std::move(search);
    if (!found)
      co_return found.error() == ec::not_found && !waiting ? waiting.error()
                                                           : found.error();
    co_return co_await node_of(*found, /*depth=*/0);
  }

private:
  /// An event, and what it has caused in each log that was searched.
  struct origin {
    const found_event& at;
    size_t depth = 0;
    std::map<std::string, caused_events> caused = {};
  };

  bool is_over() { return bus_.now_ms() >= deadline_ms_ || reader_.has_left(); }

  task<result<boost::json::object>> scheduled_node(std::string key,
                                                   actors::listed_event event) {
    EVENTD_CO_ASSIGN(auto followers, co_await followers_of(bus_, key));
    auto node = scheduled_trace(key, event);
    for (const auto& follower : followers)
      add_scheduled_fate(node, *follower.object, event);
    co_return node;
  }

  task<result<boost::json::object>> node_of(const found_event& found,
                                            size_t depth) {
    ++events_;
    EVENTD_CO_ASSIGN(auto followers, co_await followers_of(bus_, found.log));
    EVENTD_CO_TRY(co_await add_replays(bus_, followers, found));
    fates_ += followers.size();
    // Asks for the states first, because the searches may use up the time.
    for (auto& follower : followers)
      if (!is_over())
        co_await ask(follower, found);
    result<std::vector<traced_queue>> queues;
    if (const auto& view = bus_.shared().wiring.queue_view)
      queues = co_await view->queues_of(bus_, found);
    if (!queues)
      co_return queues.error();
    // Hides even the names of queues that the client may not read. Anyone who
    // knows the name of a reply queue can publish to it.
    auto hidden = std::erase_if(*queues, [this](const traced_queue& y) {
      return !reader_.may_read(y.log_key);
    });
    fates_ += queues->size();
    origin from{found, depth};
    boost::json::array all;
    for (const auto& follower : followers) {
      auto fate = co_await fate_in(follower, from);
      all.push_back(std::move(fate));
    }
    for (const auto& queue : *queues) {
      auto fate = co_await fate_in(queue, from);
      all.push_back(std::move(fate));
    }
    boost::json::object node;
    node["event"] = traced_event(found);
    node["subscriptions"] = std::move(all);
    if (hidden > 0)
      node["hiddenQueues"] = hidden;
    co_return node;
  }

  task<> ask(traced_follower& follower, const found_event& at) {
    follower.key = follower.spec.namespace_name + '/' + follower.spec.name;
    if (at.partition)
      follower.key = actors::partition_name(follower.key, *at.partition);
    const auto* filter = follower.spec.filter.get();
    actors::inquiry_request request{actors::inquiry_verb::trace,
                                    at.event.first_offset.value};
    request.epoch = at.epoch.value;
    request.filter_mark = actors::mark_of(filter);
    std::pair outcome{actors::filter_verdict::match, std::string{}};
    if (filter) {
      auto steps = actors::filter_job{*filter, {at.event}, {}}.steps();
      std::function<void()> work = [&] {
        outcome = filter->explain(at.event[0]);
        if (outcome.first == actors::filter_verdict::unknown)
          outcome.second = filter->problem_with(at.event[0]);
        else if (!outcome.second.empty())
          outcome.second.insert(0, "the filter has failed: ");
      };
      co_await bus_.compute(steps, work);
    }
    request.matches = outcome.first == actors::filter_verdict::match;
    auto attempt = [&] { return inquire(bus_, follower.key, request); };
    auto question = waits_for_owners_
                      ? find_owner<actors::inquiry_answer>(attempt)
                      : attempt();
    follower.answer = co_await std::move(question);
    if (!follower.answer && can_be_found_later(follower.answer.error()))
      waits_for_owners_ = false;
    if (follower.answer && follower.answer->state == event_state::filtered
        && !outcome.second.empty())
      follower.answer->detail = outcome.second;
  }

  task<boost::json::object> fate_in(const traced_follower& follower,
                                    origin& from) {
    const auto& answer = follower.answer;
    boost::json::object out;
    out["name"] = follower.object->name();
    out["kind"] = follower.object->kind->name;
    if (follower.spec.replay)
      out["through"] = follower.spec.replay->through;
    out["state"] = word_of(answer ? answer->state : event_state::unknown);
    if (!answer) {
      out["detail"] = answer.error().detail;
      co_return out;
    }
    if (!answer->detail.empty())
      out["detail"] = answer->detail;
    url_view shown{reader_.may_get(*follower.object)};
    if (!answer->subscriber_uri.empty())
      out["subscriber"] = shown(answer->subscriber_uri);
    if (!answer->events.empty())
      add_attempts(out, answer->events[0], shown);
    boost::json::array transforms;
    auto way = way_of(follower.spec.namespace_name, *answer, transforms);
    if (!transforms.empty() && answer->state != event_state::filtered)
      out["transforms"] = std::move(transforms);
    boost::json::array next;
    auto is_duplicate = answer->is_duplicate;
    if (is_duplicate)
      out["duplicate"] = true;
    if (!way.log.empty())
      if (auto ok = co_await follow(follower.key, way.via, way.log, from, next);
          !ok && !(is_duplicate && ok.error() == ec::not_found))
        next.push_back(unknown_step(way.via, way.log, ok.error().detail));
    if (!next.empty())
      out["next"] = std::move(next);
    co_return out;
  }

  task<boost::json::object> fate_in(const traced_queue& queue,
                                    const origin& from) {
    auto fate = co_await bus_.shared().wiring.queue_view->fate_in(
      search_, queue, from.at, reader_.may_read);
    boost::json::object out;
    out["name"] = queue.name;
    if (!queue.amqp_name.empty())
      out["amqpName"] = queue.amqp_name;
    out["kind"] = "Queue";
    out["state"] = fate.state;
    out["detail"] = fate.detail;
    if (fate.offset)
      out["offset"] = *fate.offset;
    boost::json::array steps;
    auto doubt = fate.dead_letter.doubt;
    for (const auto& letter : fate.dead_letter.found)
      if (auto ok = co_await add_step(letter, "dead-letter", from, steps); !ok)
        doubt = ok.error().detail;
    if (!doubt.empty())
      steps.push_back(unknown_step("dead-letter", fate.dead_letter_log, doubt));
    if (!steps.empty())
      out["next"] = std::move(steps);
    co_return out;
  }

  static boost::json::object unknown_step(std::string_view via,
                                          const std::string& log,
                                          const std::string& why) {
    return {{"via", via}, {"target", log}, {"unknown", why}};
  }

  struct next_log {
    std::string_view via;
    std::string log; ///< Empty if the event has gone to none.
  };

  /// Also adds the names of the transforms on the way.
  next_log way_of(const std::string& space,
                  const actors::inquiry_answer& answer,
                  boost::json::array& transforms) {
    auto log_behind = [&](std::string url) {
      const auto& router = bus_.shared().wiring.router;
      for (const auto& hop : router.way_through(router.resolve(space, url))) {
        if (hop.is_transform)
          transforms.emplace_back(hop.namespace_name + '/' + hop.name);
        if (hop.namespace_name != space) // The client must not see its sink.
          break;
        url = hop.sink;
      }
      return log_at(url);
    };
    auto log = log_behind(answer.subscriber_uri);
    if (answer.state == event_state::delivered) // A channel never replies.
      return log.empty()
               ? next_log{"reply", log_behind(answer.reply_uri)}
               : next_log{transforms.empty() ? "subscriber" : "transform", log};
    if (answer.events.empty() || !answer.events[0].cause.is_dead_letter)
      return {};
    auto before = transforms.size();
    log = log_behind(answer.dead_letter_uri);
    return {transforms.size() == before ? "dead-letter" : "transform", log};
  }

  /// Adds the events that the subscription has put into the log.
  task<result<void>> follow(const std::string& subscription,
                            std::string_view via, const std::string& log,
                            origin& from, boost::json::array& steps) {
    if (!reader_.may_read(log))
      co_return failure{ec::forbidden, "you may not read its events"};
    if (!from.caused.contains(log)) {
      auto found = co_await search_.caused_by(log, from.at, traced_events_max);
      from.caused.emplace(log, std::move(found));
    }
    const auto& caused = from.caused.at(log);
    for (const auto& effect : caused.found) {
      auto event = effect.event[0];
      auto header = event.find_header(actors::cause_header);
      if (!header
          || actors::event_cause::parse(header->value).subscription
               != subscription
          || (via == "dead-letter" && !event.find("knativeerrordest")))
        continue;
      EVENTD_CO_TRY(co_await add_step(effect, via, from, steps));
    }
    if (steps.empty() && !caused.doubt.empty())
      co_return failure{ec::not_found, caused.doubt};
    if (steps.empty() && via != "reply")
      co_return failure{ec::not_found,
                        "the event is not there; it may have been a duplicate, "
                        "or have had another destination"};
    co_return result<void>{};
  }

  task<result<void>> add_step(const found_event& found, std::string_view via,
                              const origin& from, boost::json::array& steps) {
    if (events_ >= traced_events_max || from.depth >= trace_depth_max
        || fates_ >= traced_fates_max || is_over())
      co_return failure{
        ec::overloaded,
        "the trace ends here, because it is too large or too slow"};
    EVENTD_CO_ASSIGN(auto node, co_await node_of(found, from.depth + 1));
    node["via"] = via;
    steps.push_back(std::move(node));
    co_return result<void>{};
  }

  /// Returns the key of the log that a URL leads to, or else "".
  std::string log_at(const std::string& url) {
    auto to = actors::channel_target_of(url, bus_.shared().own_urls);
    return to ? to->key : "";
  }

  static inline std::atomic<size_t> running{0};

  bus& bus_;
  const trace_reader reader_;
  const int64_t deadline_ms_;
  const event_search search_;
  const bool has_room_;
  bool waits_for_owners_ = true; ///< False after one wait has failed.
  size_t events_ = 0;
  size_t fates_ = 0;
};

} // namespace

task<result<std::string>> trace_event(bus& on, std::string channel,
                                      trace_query query, trace_reader reader) {
  tracer one{on, std::move(reader)};
  EVENTD_CO_ASSIGN(auto tree,
                   co_await one.run(std::move(channel), std::move(query)));
  co_return boost::json::serialize(tree);
}

} // namespace eventd::runtime
