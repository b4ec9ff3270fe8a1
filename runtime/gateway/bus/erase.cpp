// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/erase.hpp"

#include <algorithm>
#include <atomic>
#include <map>

#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/channel_feed.hpp"
#include "runtime/gateway/bus/erase_copies.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/bus/log_erase.hpp"
#include "runtime/gateway/bus/losses.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// An erase may read whole logs, so a node works on few at a time.
constexpr size_t erases_max = 4;

/// A copy may arrive in a log that was searched already. So the search goes on
/// until a pass finds nothing, but publishers may never stop.
constexpr int erase_passes_max = 5;

/// How long another node has to apply an erase.
constexpr uint64_t confirmation_timeout_s = 3;

/// What no erase reaches, whatever it has found.
constexpr std::array beyond_reach{
  "copies that readers, other namespaces and subscribers have received; former "
  "subscribers are not listed",
  "backups and disk snapshots from before a node's next reclaim",
  "matching events that are published from now on"};

void note_engine(const actors::stored_object& object, erased_log& log) {
  auto document = actors::parse_document(object.document());
  if (!document)
    return;
  if (auto engine = actors::string_at(*document, "status.eventd.engine");
      engine != "eventd" && engine != "memory")
    log.engine = engine;
  log.has_moved = actors::has_moved(*document);
}

std::string events_text(uint64_t count) {
  return std::to_string(count) + (count == 1 ? " event" : " events");
}

class erase_job {
public:
  erase_job(const event_search& search, erase_order order, erase_caller caller)
    : search_(search), bus_(search.on), order_(std::move(order)),
      caller_(std::move(caller)), has_room_(running++ < erases_max) {}

  ~erase_job() { --running; }
  erase_job(const erase_job&) = delete;
  erase_job& operator=(const erase_job&) = delete;

  task<result<boost::json::object>> run() {
    if (!has_room_)
      co_return failure{ec::overloaded,
                        "too many erases are running on this node"};
    EVENTD_CO_TRY(bus_.shared().wiring.members.all_speak(
      actors::feature::erased_events, "how to erase events"));
    EVENTD_CO_ASSIGN(auto selector,
                     actors::event_selector::of(order_.selection));
    EVENTD_CO_TRY(co_await find_logs());
    if (is_for_one_log() && logs_.front().refusal)
      co_return *logs_.front().refusal;
    discovered_types types;
    EVENTD_CO_TRY(co_await types.load(bus_, order_.namespace_name));
    // The sources come first, so that the logs get what they send meanwhile.
    if (!is_for_one_log()) {
      EVENTD_CO_ASSIGN(auto sources,
                       co_await erase_in_sources(search_, order_.namespace_name,
                                                 order_.selection));
      sources_ = std::move(sources);
    }
    // A typo must not look like a namespace without such events.
    if (logs_.empty() && sources_.empty())
      co_return failure{ec::not_found, "the namespace '" + order_.namespace_name
                                         + "' has no channel, Broker or queue"};
    for (auto pass = 0;; ++pass) {
      if (pass == erase_passes_max) {
        problems_.emplace_back("matching events keep arriving; stop their "
                               "publisher, and erase again");
        break;
      }
      auto before = erased_events();
      for (auto& log : logs_)
        if (log_erase one{search_, selector, order_.selection, types, log};
            pass == 0 || (!log.refusal && !log.problem))
          co_await one.run(pass == 0);
      co_await tell_followers(search_, logs_);
      if (is_for_one_log() || order_.selection.is_dry_run
          || erased_events() == before)
        break;
    }
    EVENTD_CO_TRY(check_one_log());
    if (!order_.selection.is_dry_run)
      if (auto done
          = co_await forget_filter_values(bus_, logs_, types, order_.selection);
          !done)
        problems_.emplace_back("Replays and EventTypes are not checked: "
                               + done.error().detail);
    if (auto problem = names().problem(); !problem.empty())
      problems_.emplace_back(
        actors::readable("the filter has failed: " + problem));
    co_await confirm();
    co_await announce();
    co_return receipt();
  }

private:
  bool is_for_one_log() const { return !order_.log_key.empty(); }

  uint64_t erased_events() const {
    uint64_t count = 0;
    for (const auto& log : logs_)
      count += log.refusal ? 0 : log.all_events();
    return count;
  }

  actors::name_census names() const {
    actors::name_census all;
    for (const auto* part : {&logs_, &sources_})
      for (const auto& log : *part) {
        all.seen.insert_range(log.tally.seen_names);
        all.missed.insert_range(log.tally.missed_names);
      }
    return all;
  }

  /// Objects of several kinds may share one log, and each may protect it.
  task<result<void>> find_logs() {
    auto wanted = actors::named_by(actors::kind_role::log, order_.log_key);
    std::map<std::string, erased_log> by_key;
    for (const auto* kind : actors::kinds()) {
      if (kind->role != actors::kind_role::log)
        continue;
      actors::object_query query{kind, order_.namespace_name,
                                 std::string{wanted.name}};
      EVENTD_CO_ASSIGN(auto found, co_await bus_.find_objects(query));
      for (const auto& object : found.objects) {
        auto key = run_key(*kind, order_.namespace_name, object->name());
        if (is_for_one_log() && key != order_.log_key)
          continue;
        auto& log = by_key.try_emplace(key, object, key).first->second;
        log.epoch = order_.epoch;
        if (log.engine.empty())
          note_engine(*object, log);
        if (is_protected(*object)
            && !(order_.is_forced && caller_.may_unprotect(*object)))
          log.refusal = failure{
            ec::forbidden,
            title_of(*object) + " is protected, so erasing its events needs "
              + (order_.is_forced ? "the permission to update it too"
                                  : "--force")};
      }
    }
    if (by_key.empty() && is_for_one_log())
      co_return actors::no_such_channel(order_.log_key);
    for (auto& [key, log] : by_key)
      logs_.push_back(std::move(log));
    co_return result<void>{};
  }

  /// A request for one log that has done nothing gets a plain error.
  result<void> check_one_log() const {
    if (!is_for_one_log() || logs_.front().all_events() > 0)
      return {};
    const auto& log = logs_.front();
    if (log.problem)
      return *log.problem;
    if (!log.has_own_log())
      return failure{ec::invalid_request, in_engine(log)};
    return {};
  }

  static std::string in_engine(const erased_log& log) {
    return title_of(*log.object)
           + (log.has_moved ? " has the events since its move in "
                            : " has its events in ")
           + (log.engine == "kafka"       ? "Kafka"
              : log.engine == "jetstream" ? "NATS JetStream"
              : log.engine == "pubsub"    ? "Pub/Sub too"
                                          : log.engine)
           + ", where eventd cannot erase them";
  }

  task<> confirm() {
    // Any node may hold events from a log in memory.
    std::map<shard_id, raft_index> versions{{shard_id{}, raft_index{}}};
    for (const auto& log : logs_)
      if (log.version > raft_index{})
        versions[log.shard] = std::max(versions[log.shard], log.version);
    const auto& erasers = bus_.shared().wiring.erasers;
    if (order_.selection.is_dry_run || !erasers)
      co_return;
    auto began_ms = bus_.now_ms();
    for (const auto& [node, eraser] : erasers()) {
      auto& outcome = nodes_[node];
      for (auto next = versions.begin(); outcome && next != versions.end();
           ++next)
        if (auto applied = co_await bus_.asks().ask_within(
              confirmation_timeout_s, eraser, actors::atom::await_v,
              next->first, next->second);
            !applied)
          outcome = applied.error();
      co_await search_.on_searched(0);
    }
    // A node that has just been cut off still trusts its leader's last word.
    auto left_ms = began_ms + actors::read_index::lifetime_ms
                   + feed_page::kept_ms - bus_.now_ms();
    if (left_ms > 0 && std::ranges::any_of(nodes_, [](const auto& node) {
          return !node.second;
        }))
      co_await sleep_ms(left_ms);
  }

  /// The selection is personal data, so neither the log nor the Event has it.
  task<> announce() {
    for (const auto& log : logs_) {
      if (order_.selection.is_dry_run || log.refusal || log.all_events() == 0)
        continue;
      auto text = events_text(log.all_events()) + " of " + title_of(*log.object)
                  + (log.all_events() == 1 ? " was" : " were")
                  + " erased on request";
      spdlog::warn("{}", text);
      co_await record_loss(bus_, log.object, "EventsErased", text);
    }
  }

  // -- the receipt ------------------------------------------------------------

  boost::json::object receipt() {
    boost::json::array logs;
    uint64_t events = 0;
    uint64_t delayed = 0;
    for (const auto& log : logs_) {
      events += log.refusal ? 0 : log.tally.events;
      delayed += log.refusal ? 0 : log.delayed_events;
      auto known = problems_.size();
      auto item = item_of(log);
      if (is_for_one_log() || log.all_events() > 0 || problems_.size() > known
          || item.contains("inFlight") || !log.deleted_replays.empty())
        logs.push_back(std::move(item));
    }
    for (const auto& source : sources_) {
      events += source.tally.events;
      if (source.problem
          || source.tally.events + source.tally.filter_errors > 0)
        logs.push_back(item_of(source));
    }
    boost::json::array nodes;
    for (const auto& [node, outcome] : nodes_) {
      nodes.push_back({{"node", node}, {"confirmed", outcome.has_value()}});
      if (!outcome)
        problems_.emplace_back(fmt::format(
          "node {0} has not confirmed ({1}); it serves no event until it has "
          "caught up, but its files keep them until its next reclaim",
          node, outcome.error().detail));
    }
    boost::json::object out{{"dryRun", order_.selection.is_dry_run},
                            {"time", to_rfc3339(wall_ms())},
                            {"namespace", order_.namespace_name}};
    if (order_.is_forced)
      out["forced"] = true;
    if (!order_.selection.filter.empty())
      out["filter"] = order_.selection.filter;
    if (const auto& offsets = order_.selection.offsets; !offsets.empty())
      out["offsets"] = boost::json::array(offsets.begin(), offsets.end());
    out["complete"] = problems_.empty();
    out["events"] = events;
    out["delayedEvents"] = delayed;
    out["logsSearched"] = logs_.size();
    out["logs"] = std::move(logs);
    out["nodes"] = std::move(nodes);
    out["problems"] = std::move(problems_);
    notes_.insert(notes_.end(), beyond_reach.begin(), beyond_reach.end());
    if (is_for_one_log())
      notes_.emplace_back("copies in other channels, such as dead letters, and "
                          "events that a source has parked or lists as failed");
    out["notReached"] = std::move(notes_);
    return out;
  }

  boost::json::object item_of(const erased_log& log) {
    auto title = title_of(*log.object);
    boost::json::object item{{"kind", log.object->kind->name},
                             {"name", log.object->name()},
                             {"events", log.tally.events},
                             {"delayedEvents", log.delayed_events}};
    if (log.epoch)
      item["epoch"] = log.epoch->value;
    if (!log.engine.empty()) {
      item["engine"] = log.engine;
      if (log.has_moved)
        item["moved"] = true;
      problems_.emplace_back(in_engine(log));
    }
    if (log.refusal && log.all_events() > 0) {
      item["protected"] = true;
      problems_.emplace_back(log.refusal->detail);
    }
    if (log.problem)
      problems_.emplace_back(
        actors::readable(title + " is not done: " + log.problem->detail));
    if (auto errors = log.tally.filter_errors; errors > 0) {
      item["filterErrors"] = errors;
      problems_.emplace_back(actors::readable(
        "the filter has failed on " + events_text(errors) + " of " + title
        + ", which " + (errors == 1 ? "stays" : "stay")
        + (caller_.may_read(log.key) ? "; " + log.tally.filter_error : "")));
    }
    if (const auto& names = log.deleted_replays; !names.empty())
      item["deletedReplays"] = boost::json::array(names.begin(), names.end());
    if (log.forgotten_keys > 0)
      notes_.emplace_back("a sender's retry of "
                          + events_text(log.forgotten_keys) + " of " + title
                          + ", which may be stored again");
    add_followers(item, log);
    return item;
  }

  bool was_searched(const std::string& url) const {
    auto target = actors::channel_target_of(url, {});
    return target
           && std::ranges::binary_search(logs_, target->key, {},
                                         &erased_log::key);
  }

  void add_followers(boost::json::object& item, const erased_log& log) {
    auto in_flight = log.tally.in_flight;
    boost::json::array all;
    for (const auto& [object, answer] : log.followers) {
      if (!answer) {
        problems_.emplace_back(actors::readable(
          title_of(*object) + " has not confirmed (" + answer.error().detail
          + "); it drops its failed events and stored answers when it runs"));
        continue;
      }
      in_flight += answer->total;
      if (log.all_events() == 0
          || answer->state == actors::event_state::before_start)
        continue;
      boost::json::object one{{"kind", object->kind->name},
                              {"name", object->name()}};
      url_view shown{caller_.may_get(*object)};
      for (auto [field, uri] :
           {std::pair{"subscriber", &answer->subscriber_uri},
            {"reply", &answer->reply_uri},
            {"deadLetter", &answer->dead_letter_uri}})
        if (!uri->empty() && !was_searched(*uri))
          one[field] = shown(*uri);
      all.push_back(std::move(one));
    }
    if (!all.empty())
      item["subscriptions"] = std::move(all);
    if (in_flight == 0)
      return;
    item["inFlight"] = in_flight;
    notes_.emplace_back(std::to_string(in_flight)
                        + (in_flight == 1 ? " delivery" : " deliveries")
                        + " from " + title_of(*log.object)
                        + " that receivers had not acknowledged yet");
  }

  static inline std::atomic<size_t> running{0};

  const event_search& search_;
  bus& bus_;
  const erase_order order_;
  const erase_caller caller_;
  const bool has_room_;
  std::vector<erased_log> sources_;
  std::vector<erased_log> logs_;
  std::map<uint64_t, result<void>> nodes_;
  boost::json::array problems_; ///< Each makes the erase incomplete.
  boost::json::array notes_;
};

} // namespace

task<result<boost::json::object>>
run_erase(const event_search& search, erase_order order, erase_caller caller) {
  erase_job job{search, std::move(order), std::move(caller)};
  co_return co_await job.run();
}

} // namespace eventd::runtime
