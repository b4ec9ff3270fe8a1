// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/log_move.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actors/base/host/driver_call.hpp"
#include "actors/base/object/duration.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/control/runner/engine_window.hpp"
#include "actors/control/runner/subscription_runner.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// A topic in Kafka gets as many replicas as there are brokers, up to this.
constexpr uint32_t usual_replicas = 3;

/// One move, up to the edit of its object.
class log_mover {
public:
  log_mover(const controller_core& core, topic_table& topics, std::string key,
            const object_request& request, retry_window_finder retry_window_ms)
    : core_(core), topics_(topics), key_(std::move(key)),
      is_dry_run_(request.dry_run),
      retry_window_ms_(std::move(retry_window_ms)) {
    auto parsed = parse_document(request.body);
    auto order = parsed ? std::move(*parsed) : json::object{};
    engine_ = string_at(order, "engine") == "kafka" ? engine_kind::kafka
                                                    : engine_kind::jetstream;
    partitions_ = static_cast<uint32_t>(
      std::min<uint64_t>(number_at(order, "partitions"), partitions_max));
    replicas_ = static_cast<uint32_t>(number_at(order, "replicas"));
  }

  term_task<edit> run(shard_opener open) {
    const auto* row = core_.table.find_live(key_);
    if (!row || !row->log)
      co_return failure{ec::not_found, "there is no such channel"};
    title_ = title_of(*row->object);
    EVENTD_CO_ASSIGN(document_, document_in(row));
    if (const auto& engine = row->log->engine) {
      if (!row->log->has_moved() || engine->kind != engine_
          || (partitions_ != 0 && partitions_ != engine->partitions))
        co_return refusal(
          fmt::format("it is already in {}, with {} partition(s)",
                      title_of(engine->kind), engine->partitions));
      co_return edit{edit_action::none, document_};
    }
    EVENTD_CO_TRY(check_log(*row));
    EVENTD_CO_TRY(plan(*row));
    EVENTD_CO_TRY(check_users());
    auto info = row->log->info;
    limits_size_ = row->log->settings.limits_size();
    EVENTD_CO_TRY(co_await check_for_old_topic());
    EVENTD_CO_TRY(co_await create_topic());
    if (!is_dry_run_) {
      EVENTD_CO_TRY(co_await open(info, partitions_));
      // The engine may have been slow, and new users may have come since.
      if (auto ok = check_users(); !ok) {
        co_await remove_topic();
        co_return ok.error();
      }
      own_status()["movedAt"] = to_rfc3339(core_.now());
    }
    co_return edit{edit_action::put, document_, false, losses()};
  }

private:
  failure refusal(const std::string& why) const {
    return {ec::conflict, fmt::format("{} cannot move to {}: {}", title_,
                                      title_of(engine_), why)};
  }

  json::object& own_status() {
    return ensure_object(ensure_object(document_["status"])["eventd"]);
  }

  result<void> check_log(const table_row& row) const {
    const auto& object = *row.object;
    if (object.kind == &queue_kind
        || !annotation_of(document_, exchange_key("type")).empty())
      return refusal("queues and exchanges need eventd's own log");
    if (row.log->info.in_memory)
      return refusal("its events are in memory; create a new channel there");
    if (!row.log->opened || !core_.wiring.engines)
      return failure{ec::not_ready, "the channel is not open yet"};
    for (const auto& key :
         keys_of(kind_role::log, object.namespace_name(), row.log->info.name))
      if (const auto* twin = core_.table.find(key);
          twin && twin != &row && twin->log)
        return refusal(title_of(*twin->object)
                       + " shares its log; delete one of the two first");
    if (engine_ != engine_kind::kafka && partitions_ > 1)
      return refusal("a stream has only one partition");
    return {};
  }

  /// Turns `document_` into that of the moved channel, and reads its topic.
  result<void> plan(const table_row& row) {
    const auto& kind = *row.object->kind;
    auto kept = retention_of(kind, document_);
    auto binding = topics_.bind(document_, engine_);
    if (!binding)
      return refusal(binding.error().detail);
    if (binding->contains("adopted"))
      return refusal("it names an external topic, but a move needs a new one");
    auto& own = own_status();
    own.insert(binding->begin(), binding->end());
    own["movedAt"] = to_rfc3339(core_.now());
    own["partitionEpoch"] = std::max(static_cast<uint64_t>(core_.now()),
                                     row.log->info.epoch.value + 1);
    if (replicas_ != 0)
      own["replicas"] = replicas_;
    if (is_protected(document_)
        && retention_of(kind, document_).is_shorter_than(kept))
      return refusal_by_protection(
        *row.object, "it cannot get the shorter retention that its spec names "
                     "for the engine");
    order_ = EVENTD_TRY(topics_.order_of(document_, engine_));
    auto& topic = order_.plan;
    topic.owner = string_at(own, "owner");
    if (partitions_ != 0 && partitions_ < topic.partitions_min)
      return refusal(fmt::format("its manifest asks for {} partitions",
                                 topic.partitions_min));
    partitions_ = partitions_ != 0 ? partitions_ : topic.partitions;
    own["partitions"] = topic.partitions = topic.partitions_min = partitions_;
    return {};
  }

  result<void> check_users() const {
    const auto* row = core_.table.find_live(key_);
    if (!row || !row->log)
      return failure{ec::not_found, "there is no such channel"};
    EVENTD_TRY(check_window(*row));
    return check_subscriptions(*row);
  }

  /// Only the default dedup window may become weaker.
  result<void> check_window(const table_row& row) const {
    auto why_cut = [&](int64_t wanted_ms) {
      return why_window_is_cut(engine_, *row.object->kind, document_,
                               wanted_ms);
    };
    auto retry_ms = retry_window_ms_(*row.log);
    if (auto why = why_cut(retry_ms); !why.empty())
      return refusal(fmt::format(
        "a WebhookSource needs a dedup window of {} for its sender's retries, "
        "but {}. To move as it is, let the source send to another Channel, "
        "and subscribe this one to it",
        to_iso_duration(retry_ms), why));
    const auto& settings = row.log->settings;
    auto set_ms = settings.is_dedup_window_set ? settings.dedup_window_ms : 0;
    if (auto why = why_cut(set_ms); !why.empty())
      return refusal(fmt::format(
        "it has a dedup window of {}, but {}. To give that window up, remove "
        "the annotation eventd.dev/dedup-window",
        to_iso_duration(set_ms), why));
    return {};
  }

  result<void> check_subscriptions(const table_row& row) const {
    for (const auto& key : core_.users_of(*row.object)) {
      const auto* user = core_.table.find_live(key);
      auto document = document_in(user);
      if (partitions_ < 2 || !user || !document
          || user->follows != row.log->info.name)
        continue;
      if (auto found = resolve(core_, *user->object->kind, *document);
          found && found->spec.ordering == delivery_ordering::ordered)
        return refusal(fmt::format(
          "{} is ordered, and {} partitions keep only the order of each key; "
          "use one partition, or give the events a partitionkey and set its "
          "eventd.dev/ordering to by-key",
          title_of(*user->object), partitions_));
    }
    return {};
  }

  term_task<topic_state> ensure(topic_plan topic) const {
    topic_check how{.must_own = true, .is_dry_run = is_dry_run_};
    // An earlier attempt may have left an empty topic with other settings.
    how.applies_settings = topic.may_create && !is_dry_run_;
    for (const auto& limit : order_.retention)
      how.may_shorten.emplace(limit.key());
    return from_callback<topic_state>([&](auto then) {
      core_.wiring.engines->ensure(std::move(topic), std::move(how),
                                   answer_in<topic_state>(*core_.self, then));
    });
  }

  /// While the engine deletes a topic, it may list the topic and still refuse
  /// to read it. So may a broker that has just started, so only the list
  /// counts.
  term_task<> check_for_old_topic() const {
    constexpr int tries = 20;
    for (int i = 0; i < tries; ++i) {
      auto checked = co_await check_listed_topic();
      if (checked || checked.error().reason != "TopicNotFound")
        co_return checked;
    }
    co_return refusal("an older '" + order_.plan.name
                      + "' seems to be in deletion there; try again");
  }

  /// A move that was cut short may have left an empty topic, which will do. One
  /// with events belongs to another copy of this channel, such as the one from
  /// whose backup it was restored.
  term_task<> check_listed_topic() const {
    auto topic = order_.plan;
    topic.may_create = false;
    topic.partitions_min = 1;
    auto found = co_await ensure(topic);
    if (!found && found.error().reason == "TopicNotFound")
      co_return {};
    if (!found)
      co_return refusal(found.error().detail);
    auto is_usable = found->partitions <= partitions_;
    for (uint32_t i = 0; is_usable && i < found->partitions; ++i) {
      auto log = core_.wiring.engines->open(topic, i);
      auto bounds = co_await from_callback<log_bounds>([&](auto then) {
        log->bounds(answer_in<log_bounds>(*core_.self, then));
      });
      if (!bounds && bounds.error().reason == "TopicNotFound")
        co_return bounds.error();
      if (!bounds)
        co_return refusal(bounds.error().detail);
      is_usable = bounds->end == log_offset{};
    }
    if (!is_usable)
      co_return refusal("'" + topic.name
                        + "' is left from an earlier move; delete it there "
                          "first, if no other eventd uses it");
    co_return {};
  }

  term_task<bool> remove_topic() const {
    return from_callback<bool>([&](auto then) {
      core_.wiring.engines->remove(order_.plan,
                                   answer_in<bool>(*core_.self, then));
    });
  }

  term_task<> create_topic() {
    auto& topic = order_.plan;
    // The channel may have had three copies, and Kafka's default is one.
    auto guesses
      = engine_ == engine_kind::kafka && replicas_ == 0 && topic.replicas == 1;
    if (guesses)
      topic.replicas = usual_replicas;
    auto state = co_await ensure(topic);
    while (guesses && !state && state.error() == ec::invalid_config
           && topic.replicas > 1) {
      --topic.replicas;
      state = co_await ensure(topic);
    }
    if (auto why = state ? state->refusal : state.error()) {
      if (!is_dry_run_)
        co_await remove_topic();
      co_return refusal(why->detail);
    }
    // An earlier attempt may have created the topic.
    if (state->replicas > 0)
      own_status()["replicas"] = topic.replicas = state->replicas;
    order_.warnings.insert(order_.warnings.end(), state->warnings.begin(),
                           state->warnings.end());
    if (!is_dry_run_)
      topics_.note_working(key_, topic.owner, *state);
    co_return {};
  }

  std::vector<std::string> losses() const {
    auto engine = title_of(engine_);
    std::vector<std::string> all{
      "conditional publishes are refused",
      "lookups by id, subject or type have no index, and read the whole topic",
      "new events cannot be erased; those from before the move still can",
      fmt::format("backups lack the new events: {} alone keeps them, and it "
                  "confirms a publish before it syncs to disk",
                  engine),
      "a batch is no longer stored atomically, and extensions become strings",
      "after a crash, only the dedup window drops the events a source repeats",
      "a new WebhookSource does not extend the dedup window for its retries",
      ("eventd's clients before 0.14 get an error from `read`, until retention "
       "has removed the old events")};
    if (partitions_ > 1)
      all.push_back(fmt::format(
        "only events with the same partitionkey, or else subject, share a "
        "partition and its order; a reader that uses offsets has to read {} "
        "partitions",
        partitions_));
    all.push_back(fmt::format(
      "events larger than {} are refused; a delayed one then stays overdue "
      "until you raise that limit or cancel the event",
      engine_ == engine_kind::kafka ? "the topic's max.message.bytes (2 MiB)"
                                    : "NATS' max_payload (1 MiB by default)"));
    if (!names_an_age(document_) && order_.plan.retention_age_ms != 0)
      all.push_back(fmt::format(
        "retention no longer waits for undelivered events: {} removes all "
        "events after {}, unless you set eventd.dev/retention-age",
        engine, to_iso_duration(order_.plan.retention_age_ms)));
    if (limits_size_)
      all.emplace_back("a limit on the number or size of events applies to the "
                       "old and the new ones separately, so old events can "
                       "outlast newer ones");
    if (engine_ == engine_kind::kafka)
      all.emplace_back("the dedup window holds a fixed number of events");
    if (order_.plan.replicas == 1)
      all.emplace_back("the topic has only one replica");
    if (is_dry_run_ && order_.plan.replicas == 0)
      all.emplace_back("if the engine has fewer than three servers, the events "
                       "may have fewer than three copies");
    all.insert(all.end(), order_.warnings.begin(), order_.warnings.end());
    return all;
  }

  const controller_core& core_;
  topic_table& topics_;
  const std::string key_;
  const bool is_dry_run_;
  const retry_window_finder retry_window_ms_;
  engine_kind engine_ = engine_kind::none;
  uint32_t partitions_ = 0; ///< 0 until `plan`, if the request names none.
  uint32_t replicas_ = 0;   ///< As requested.
  bool limits_size_ = false;
  std::string title_;
  json::object document_;
  topic_order order_;
};

} // namespace

term_task<edit> plan_log_move(const controller_core& core, topic_table& topics,
                              std::string key, object_request request,
                              shard_opener open,
                              retry_window_finder retry_window_ms) {
  log_mover mover{core, topics, std::move(key), request,
                  std::move(retry_window_ms)};
  co_return co_await mover.run(std::move(open));
}

} // namespace eventd::actors
