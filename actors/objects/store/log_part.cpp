// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/log_part.hpp"

#include <array>
#include <utility>

#include "actors/base/protocol/partition.hpp"
#include "actors/kind/status.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

constexpr auto engine_words = std::to_array<std::string_view>(
  {"eventd", "kafka", "jetstream", "pubsub", "rabbitmq"});

std::unique_ptr<const engine_binding>
binding_of(const stored_object& x, const json::object& document, bool is_sink) {
  const auto* word = std::ranges::find(
    engine_words, string_at(document, "status.eventd.engine"));
  if (word == engine_words.end())
    return nullptr;
  auto partitions = std::min<uint64_t>(
    number_at(document, "status.eventd.partitions"), partitions_max);
  const auto& ready
    = stored_condition(object_at(document, "status"), engine_ready);
  auto made = std::make_unique<engine_binding>(engine_binding{
    static_cast<engine_kind>(word - engine_words.begin()), x.key,
    static_cast<uint32_t>(partitions), is_sink,
    status_in(ready) == condition_status::no
      ? std::string{string_at(ready, "message")}
      : "",
    string_at(document, "status.eventd.partitionBy") == "subject"});
  if (has_moved(document)) {
    made->moved_epoch
      = incarnation{number_at(document, "status.eventd.partitionEpoch")};
    made->moved_ms = parse_rfc3339(string_at(document, moved_at)).value_or(0);
  }
  return made;
}

} // namespace

std::string_view word_of(engine_kind x) {
  return engine_words.at(static_cast<size_t>(x));
}

std::vector<channel_info> log_part::partitions(size_t shards) const {
  if (!engine)
    return {info};
  std::vector<channel_info> made(engine->is_sink ? 0 : engine->partitions,
                                 info);
  for (uint32_t i = 0; i < made.size(); ++i) {
    made[i].name = partition_name(info.name, i);
    made[i].shard = shard_id{(info.shard.value + i) % shards};
    if (engine->has_offsets())
      made[i].id = partition_id(info.id, i);
    made[i].epoch = engine->moved_epoch.value_or(info.epoch);
  }
  if (has_moved())
    made.insert(made.begin(), info);
  return made;
}

std::unique_ptr<const log_part> log_of(const stored_object& x,
                                       const json::object& document) {
  if (!x.kind || x.kind->role != kind_role::log)
    return nullptr;
  auto manifest = x.kind->read_log(document);
  if (!manifest || !manifest->no_log.empty())
    return nullptr;
  auto made = std::make_unique<log_part>();
  made->engine = binding_of(x, document, manifest->is_sink);
  if (needs_engine(*manifest, document) && !made->engine)
    return nullptr;
  made->info.id = channel_id{number_at(document, "status.eventd.id")};
  made->info.epoch = incarnation{number_at(document, "status.eventd.epoch")};
  made->info.shard = shard_id{number_at(document, "status.eventd.shard")};
  made->info.namespace_name = x.namespace_name();
  made->info.name = x.kind->run_name(x.name());
  made->info.in_memory = manifest->in_memory && !made->engine;
  made->opened = is_true_at(document, "status.eventd.opened");
  made->rank = x.kind->rank;
  made->settings = manifest->settings;
  if (manifest->delivery.any || manifest->delivery.ordering)
    made->delivery
      = std::make_unique<const delivery_fields>(std::move(manifest->delivery));
  return made;
}

std::optional<engine_health> health_of(const stored_object& x,
                                       const json::object& document,
                                       const log_part* log) {
  if (!x.kind || x.kind->role != kind_role::log || (log && !log->engine))
    return {};
  auto manifest = x.kind->read_log(document);
  if (!manifest || (!log && !needs_engine(*manifest, document)))
    return {};
  const auto& ready
    = stored_condition(object_at(document, "status"), engine_ready);
  engine_health made{
    word_of(log ? log->engine->kind : manifest->engine), x.kind->name,
    std::string{x.namespace_name()} + '/' + std::string{x.name()},
    std::string{string_at(ready, "reason")},
    std::string{string_at(ready, "message")}};
  if (ready.empty())
    made.reason = "Checking";
  return made;
}

} // namespace eventd::actors
