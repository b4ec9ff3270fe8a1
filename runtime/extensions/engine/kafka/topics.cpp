// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/topics.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "actors/channel/lineage.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

/// Kafka has no labels on topics, so a harmless setting is the mark of the
/// owner. It says how long a compacted topic keeps its tombstones: a day by
/// default, and up to an hour more with the mark.
constexpr const char* mark_setting = "delete.retention.ms";

/// How long the routine checks rely on the settings that they have read.
constexpr milliseconds settings_life{5'000};

std::string mark_of(const actors::topic_plan& plan) {
  return std::to_string(86'400'001
                        + actors::lineage_hash(0, {plan.owner}) % 3'600'000);
}

settings wanted_settings(const actors::topic_plan& plan) {
  auto made = plan.options;
  auto limit = [&](const char* name, uint64_t x) {
    // A sink has no say in retention, so the broker's default holds.
    if (x > 0 || !plan.is_sink)
      made.emplace(name, x > 0 ? std::to_string(x) : "-1");
  };
  limit("retention.ms", static_cast<uint64_t>(plan.retention_age_ms));
  limit("retention.bytes", plan.retention_bytes);
  made[mark_setting] = mark_of(plan);
  return made;
}

std::string the_partition(const std::string& topic, int32_t partition) {
  return "the partition " + std::to_string(partition) + " of "
         + the_topic(topic);
}

struct admin_error {
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  const char* words = nullptr;
};

/// Returns the error of a request about one topic.
admin_error error_in(rd_kafka_event_t* x) {
  if (!x)
    return {RD_KAFKA_RESP_ERR__TIMED_OUT};
  if (auto code = rd_kafka_event_error(x))
    return {code, rd_kafka_event_error_string(x)};
  size_t count = 0;
  const rd_kafka_topic_result_t** topics = nullptr;
  const rd_kafka_ConfigResource_t** configs = nullptr;
  if (const auto* created = rd_kafka_event_CreateTopics_result(x))
    topics = rd_kafka_CreateTopics_result_topics(created, &count);
  else if (const auto* grown = rd_kafka_event_CreatePartitions_result(x))
    topics = rd_kafka_CreatePartitions_result_topics(grown, &count);
  else if (const auto* deleted = rd_kafka_event_DeleteTopics_result(x))
    topics = rd_kafka_DeleteTopics_result_topics(deleted, &count);
  else if (const auto* altered = rd_kafka_event_AlterConfigs_result(x))
    configs = rd_kafka_AlterConfigs_result_resources(altered, &count);
  else
    configs = rd_kafka_DescribeConfigs_result_resources(x, &count);
  if (count == 1 && topics)
    return {rd_kafka_topic_result_error(*topics),
            rd_kafka_topic_result_error_string(*topics)};
  if (count == 1 && configs)
    return {rd_kafka_ConfigResource_error(*configs),
            rd_kafka_ConfigResource_error_string(*configs)};
  return {RD_KAFKA_RESP_ERR__BAD_MSG};
}

/// Returns the settings in the answer to a DescribeConfigs that has succeeded.
std::span<const rd_kafka_ConfigEntry_t*> entries_in(rd_kafka_event_t* answer) {
  size_t count = 0;
  const auto* resource
    = *rd_kafka_DescribeConfigs_result_resources(answer, &count);
  const auto** entries = rd_kafka_ConfigResource_configs(resource, &count);
  return {entries, count};
}

} // namespace

topic_admin::topic_admin(cluster& brokers)
  : brokers_(brokers),
    // The end of a log includes open transactions. The short timeout drops the
    // connection to a frozen broker while there is time to ask another.
    client_(brokers, RD_KAFKA_CONSUMER,
            {{"isolation.level", "read_uncommitted"},
             {"socket.timeout.ms", "3000"}}) {}

// -- topics -------------------------------------------------------------------

result<actors::topic_state>
topic_admin::ensure(const actors::topic_plan& plan,
                    const actors::topic_check& how) {
  // While Kafka deletes a topic, some of its answers still name it.
  for (auto end = clock::now() + max_wait;;) {
    auto state = try_to_ensure(plan, how);
    if (state || !plan.may_create || state.error() != ec::not_found
        || clock::now() >= end || brokers_.is_closing)
      return state;
    std::this_thread::sleep_for(milliseconds{250});
  }
}

result<actors::topic_state>
topic_admin::try_to_ensure(const actors::topic_plan& plan,
                           const actors::topic_check& how) {
  actors::topic_state made;
  auto found = leaders(plan.name);
  if (!found && found.error() == ec::not_found && plan.may_create) {
    if (how.is_dry_run)
      return try_out(plan);
    auto created = create(plan, /*is_dry_run=*/false);
    if (!created && created.error() != ec::already_exists)
      return created.error();
    if (created)
      made.is_own = true;
    else if (found = leaders(plan.name);
             !found && found.error() == ec::not_found)
      return found.error();
    found = await_leaders(plan.name, created ? plan.partitions : 1);
    // Its segments depend on the broker's defaults, which show only now. If
    // this fails, `assess` warns of them.
    if (created && found && !plan.is_sink)
      std::ignore = check_mark(plan, {.applies_settings = true}, *found);
  }
  auto is_small
    = found && found->size() < plan.partitions_min && !how.is_dry_run;
  if (found && !made.is_own
      && (how.must_own || how.applies_settings || is_small)) {
    auto is_own = EVENTD_TRY(check_mark(plan, how, *found));
    made.is_own = is_own;
  }
  // More partitions move the keys of other clients, and cannot be taken back.
  if (is_small && made.is_own.value_or(false)) {
    EVENTD_TRY(grow(plan));
    found = await_leaders(plan.name, plan.partitions_min);
  }
  if (!found)
    return found.error();
  // The brokers may have named addresses that the guard refuses.
  EVENTD_TRY(brokers_.check_guard());
  made.partitions = static_cast<uint32_t>(found->size());
  if (auto old = recall(plan.name);
      clock::now() >= old.settings_end && std::ranges::count(*found, -1) == 0) {
    auto now = describe(plan.name, *found);
    remember(plan.name, now ? now->all : old.all);
  }
  assess(plan, made);
  return made;
}

/// Tells what `try_to_ensure` would find after it has created the topic.
result<actors::topic_state>
topic_admin::try_out(const actors::topic_plan& plan) {
  EVENTD_TRY(create(plan, /*is_dry_run=*/true));
  EVENTD_TRY(brokers_.check_guard());
  actors::topic_state made{
    .partitions = plan.partitions, .is_own = true, .replicas = plan.replicas};
  auto all = wanted_settings(plan);
  all.merge(broker_settings());
  auto replicas = static_cast<int>(plan.replicas);
  if (auto needed = replicas_needed(all, {replicas, replicas});
      replicas < needed)
    made.refusal = {
      ec::unreachable,
      the_topic(plan.name) + " would have " + std::to_string(replicas)
        + " replica(s), but min.insync.replicas is " + std::to_string(needed),
      because{actors::too_few_replicas}};
  return made;
}

/// Adds what the topic would do with an event.
void topic_admin::assess(const actors::topic_plan& plan,
                         actors::topic_state& made) {
  auto known = recall(plan.name);
  auto wanted = wanted_settings(plan);
  auto is_own = known.all[mark_setting] == mark_of(plan);
  made.keeps_more = is_own ? keep_retention(wanted, known.all, {}) : settings{};
  if (is_own && !plan.is_sink)
    made.warnings = segment_warnings(known.all);
  if (is_compacted(known.all))
    made.warnings.emplace_back(
      "the topic is compacted, so Kafka refuses events without a partitionkey");
  if (!known.replicas.empty())
    made.replicas = static_cast<uint32_t>(known.replicas.front().all);
  // One replica is the default, which an operator may have raised.
  if (is_own && plan.replicas > 1 && !known.replicas.empty()
      && std::cmp_not_equal(known.replicas.front().all, plan.replicas))
    made.warnings.push_back("the topic's replication factor is "
                            + std::to_string(known.replicas.front().all)
                            + ", not " + std::to_string(plan.replicas)
                            + ": eventd sets it only for a new topic, so use "
                              "kafka-reassign-partitions.sh");
  for (int32_t i = 0; i < std::ssize(known.replicas) && !made.refusal; ++i) {
    auto x = known.replicas[i];
    auto needed = replicas_needed(known.all, x);
    made.refusal = lacks_leader(plan.name, i);
    if (!made.refusal && x.in_sync < needed)
      made.refusal
        = {ec::unreachable,
           the_partition(plan.name, i) + " has " + std::to_string(x.in_sync)
             + " of " + std::to_string(x.all)
             + " replicas in sync, but min.insync.replicas is "
             + std::to_string(needed),
           because{actors::too_few_replicas}};
  }
  if (!made.refusal)
    made.refusal = refusals.find(plan.name, RD_KAFKA_PARTITION_UA);
}

result<bool> topic_admin::remove(const actors::topic_plan& plan) {
  auto found = leaders(plan.name);
  auto is_own = found ? check_mark(plan, {}, *found) : found.error();
  if (!is_own && is_own.error() == ec::not_found)
    return false;
  if (!is_own || !*is_own)
    return is_own;
  auto* x = rd_kafka_DeleteTopic_new(plan.name.c_str());
  EVENTD_TRY(verdict(
    ask(rd_kafka_DeleteTopics, x, rd_kafka_DeleteTopic_destroy), plan.name));
  std::lock_guard lock{mutex_};
  known_.erase(plan.name);
  return true;
}

result<bool> topic_admin::check_mark(const actors::topic_plan& plan,
                                     const actors::topic_check& how,
                                     const std::vector<int32_t>& leaders) {
  auto found = EVENTD_TRY(describe(plan.name, leaders));
  remember(plan.name, found.all);
  auto is_own = found.own[mark_setting] == mark_of(plan);
  if (!is_own && how.must_own)
    return failure{ec::already_exists,
                   the_topic(plan.name)
                     + " exists in Kafka, and was not created for this object",
                   because{"TopicExists"}};
  if (!is_own || !how.applies_settings)
    return is_own;
  auto wanted = wanted_settings(plan);
  keep_retention(wanted, found.all, how.may_shorten);
  auto with_segments = wanted;
  if (!plan.is_sink)
    add_segment_limits(with_segments, found.all, found.own);
  auto applied = apply(plan.name, with_segments, found);
  // Smaller segments are optional. Some providers have their own minimum, and
  // eventd may lack the permission.
  if (!applied && with_segments != wanted
      && (applied.error() == ec::invalid_config
          || applied.error() == ec::unauthorized))
    applied = apply(plan.name, wanted, found);
  EVENTD_TRY(applied);
  return true;
}

result<void> topic_admin::apply(const std::string& topic, settings wanted,
                                topic_settings present) {
  if (std::ranges::includes(present.all, wanted))
    return {};
  // Kafka resets the settings that the request leaves out.
  wanted.merge(present.own);
  EVENTD_TRY(alter(topic, wanted));
  wanted.merge(present.all);
  remember(topic, std::move(wanted));
  return {};
}

result<std::vector<int32_t>> topic_admin::leaders(const std::string& topic,
                                                  milliseconds wait) {
  EVENTD_TRY(client_.start());
  std::vector<replica_count> replicas;
  auto found = client_.leaders(topic, wait, &replicas);
  std::lock_guard lock{mutex_};
  if (found) {
    known_[topic].leaders = *found;
    known_[topic].replicas = std::move(replicas);
  } else if (found.error() == ec::not_found) {
    known_.erase(topic);
  }
  return found;
}

void topic_admin::remember(const std::string& topic, settings all) {
  std::lock_guard lock{mutex_};
  known_[topic].all = std::move(all);
  known_[topic].settings_end = clock::now() + settings_life;
}

topic_admin::known_topic topic_admin::recall(const std::string& topic) {
  std::lock_guard lock{mutex_};
  return known_[topic];
}

result<size_t> topic_admin::batch_limit(const std::string& topic) {
  auto where = leaders(topic);
  auto found = EVENTD_TRY(where ? describe(topic, *where) : where.error());
  remember(topic, found.all);
  return parse_number(found.all["max.message.bytes"]).value_or(SIZE_MAX);
}

size_t topic_admin::last_batch_limit(const std::string& topic) {
  auto known = recall(topic);
  return parse_number(known.all["max.message.bytes"]).value_or(SIZE_MAX);
}

int32_t topic_admin::last_leader(const std::string& topic, int32_t partition) {
  std::lock_guard lock{mutex_};
  auto x = known_.find(topic);
  auto index = static_cast<size_t>(partition);
  return x != known_.end() && index < x->second.leaders.size()
           ? x->second.leaders[index]
           : -1;
}

std::optional<failure> topic_admin::lacks_leader(const std::string& topic,
                                                 int32_t partition) {
  std::lock_guard lock{mutex_};
  auto x = known_.find(topic);
  auto index = static_cast<size_t>(partition);
  if (x == known_.end() || index >= x->second.leaders.size()
      || x->second.leaders[index] >= 0)
    return {};
  return unreachable(the_partition(topic, partition)
                     + " has no leader in Kafka");
}

result<std::vector<int32_t>>
topic_admin::await_leaders(const std::string& topic, size_t partitions) {
  for (auto end = clock::now() + max_wait;;) {
    auto found = leaders(topic);
    if ((found && found->size() >= partitions
         && std::ranges::count(*found, -1) == 0)
        || clock::now() >= end || brokers_.is_closing)
      return found;
    std::this_thread::sleep_for(milliseconds{50});
  }
}

// -- requests of the admin API ------------------------------------------------

/// Sends a request about `subject`, destroys that, and waits for the answer.
template <class Call, class T>
owned<rd_kafka_event_t> topic_admin::ask(Call call, T* subject,
                                         void (*destroy)(T*),
                                         request_options how) {
  auto wait_ms = static_cast<int>(max_wait.count());
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_new(client_.get())};
  auto* options
    = rd_kafka_AdminOptions_new(client_.get(), RD_KAFKA_ADMIN_OP_ANY);
  rd_kafka_AdminOptions_set_request_timeout(options, wait_ms, nullptr, 0);
  rd_kafka_AdminOptions_set_operation_timeout(options, wait_ms - 1'000, nullptr,
                                              0);
  if (how.broker >= 0)
    rd_kafka_AdminOptions_set_broker(options, how.broker, nullptr, 0);
  if (how.only_validates)
    rd_kafka_AdminOptions_set_validate_only(options, 1, nullptr, 0);
  call(client_.get(), &subject, 1, options, queue.get());
  destroy(subject);
  rd_kafka_AdminOptions_destroy(options);
  return owned<rd_kafka_event_t>{rd_kafka_queue_poll(queue.get(), 2 * wait_ms)};
}

result<void> topic_admin::verdict(owned<rd_kafka_event_t> answer,
                                  const std::string& topic) {
  auto error = error_in(answer.get());
  // With this error, the controller has accepted the change and is still at it.
  if (!error.code || error.code == RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT)
    return {};
  auto why = brokers_.explain(error.code, the_topic(topic), error.words);
  if (error.code == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS)
    why.code = ec::already_exists;
  return why;
}

result<void> topic_admin::create(const actors::topic_plan& plan,
                                 bool is_dry_run) {
  auto* x = rd_kafka_NewTopic_new(
    plan.name.c_str(),
    static_cast<int>(std::max(plan.partitions, plan.partitions_min)),
    static_cast<int>(plan.replicas), nullptr, 0);
  if (!x)
    return brokers_.explain(RD_KAFKA_RESP_ERR_INVALID_REQUEST,
                            the_topic(plan.name),
                            "it has too many partitions or replicas");
  auto all = wanted_settings(plan);
  // eventd's default limit of 1 MiB fits, with headers or in base64. We set it
  // only once, so that an operator can raise it.
  all.emplace("max.message.bytes", "2097152");
  if (!plan.is_sink)
    all.emplace("message.timestamp.type", "LogAppendTime");
  for (const auto& [name, value] : all)
    rd_kafka_NewTopic_set_config(x, name.c_str(), value.c_str());
  return verdict(ask(rd_kafka_CreateTopics, x, rd_kafka_NewTopic_destroy,
                     {.broker = -1, .only_validates = is_dry_run}),
                 plan.name);
}

result<void> topic_admin::grow(const actors::topic_plan& plan) {
  auto* x = rd_kafka_NewPartitions_new(plan.name.c_str(), plan.partitions_min,
                                       nullptr, 0);
  if (!x)
    return brokers_.explain(RD_KAFKA_RESP_ERR_INVALID_PARTITIONS,
                            the_topic(plan.name));
  return verdict(
    ask(rd_kafka_CreatePartitions, x, rd_kafka_NewPartitions_destroy),
    plan.name);
}

result<topic_admin::topic_settings>
topic_admin::describe(const std::string& topic,
                      const std::vector<int32_t>& leaders) {
  // Any broker can answer, so we do not depend on the controller.
  auto answer
    = ask(rd_kafka_DescribeConfigs,
          rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str()),
          rd_kafka_ConfigResource_destroy,
          {.broker = std::ranges::max(leaders), .only_validates = false});
  topic_settings made;
  // We can use a topic whose settings we cannot read. It just is not ours.
  auto error = error_in(answer.get());
  if (error.code == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE
      || error.code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
    return made;
  if (error.code)
    return brokers_.explain(error.code, the_topic(topic), error.words);
  for (const auto* x : entries_in(answer.get())) {
    const auto* value = rd_kafka_ConfigEntry_value(x);
    if (!value)
      continue;
    made.all[rd_kafka_ConfigEntry_name(x)] = value;
    if (rd_kafka_ConfigEntry_source(x)
        == RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG)
      made.own[rd_kafka_ConfigEntry_name(x)] = value;
  }
  return made;
}

/// Returns the defaults for new topics, or none if eventd may not read them.
settings topic_admin::broker_settings() {
  auto id
    = rd_kafka_controllerid(client_.get(), static_cast<int>(max_wait.count()));
  if (id < 0)
    return {};
  auto answer = ask(rd_kafka_DescribeConfigs,
                    rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_BROKER,
                                                std::to_string(id).c_str()),
                    rd_kafka_ConfigResource_destroy);
  settings made;
  if (!error_in(answer.get()).code)
    for (const auto* x : entries_in(answer.get()))
      if (const auto* value = rd_kafka_ConfigEntry_value(x))
        made[rd_kafka_ConfigEntry_name(x)] = value;
  return made;
}

result<void> topic_admin::alter(const std::string& topic, const settings& all) {
  auto* x = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str());
  for (const auto& [name, value] : all)
    rd_kafka_ConfigResource_set_config(x, name.c_str(), value.c_str());
  auto done = verdict(
    ask(rd_kafka_AlterConfigs, x, rd_kafka_ConfigResource_destroy), topic);
  if (!done && done.error() == ec::unauthorized)
    return failure{ec::unauthorized,
                   done.error().detail
                     + "; to change its settings, eventd needs the "
                       "AlterConfigs permission",
                   because{"Unauthorized"}};
  return done;
}

} // namespace eventd::runtime::engine::kafka
