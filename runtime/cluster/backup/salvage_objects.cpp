// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Makes the objects, channels and cursors that a salvage has found fit each
// other.

#include <map>
#include <memory>
#include <set>
#include <utility>

#include <boost/json/serialize.hpp>
#include <boost/uuid/random_generator.hpp>
#include <boost/uuid/uuid_io.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "actors/channel/failed_runs.hpp"
#include "actors/channel/spill_store.hpp"
#include "actors/extensions/queue/spilled_messages.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/subscription/cursor.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/backup/salvage.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/erased_sizes.hpp"
#include "storage/state/failure_rows.hpp"
#include "storage/state/removal_record.hpp"
#include "storage/state/rescue.hpp"

namespace eventd::runtime {

namespace {

using storage::rescued_channel;

/// Lets a cursor point to the same events after the gaps are closed.
/// @param has_aside it also counts messages before the start of the log
void move_cursor(actors::cursor& x, const rescued_channel& channel,
                 bool has_spilled) {
  auto moved = [&](log_offset at) {
    return has_spilled && at < channel.row.start ? at : channel.moved(at);
  };
  x.low = moved(x.low);
  for (auto range : std::exchange(x.done, {})) {
    range = {moved(range.first), moved(range.end)};
    if (range.first == x.low)
      x.low = range.end;
    else if (!x.done.empty() && x.done.back().end == range.first)
      x.done.back().end = range.end;
    else if (range.first < range.end)
      x.done.push_back(range);
  }
}

/// Removes the lost events from a list, and gives the others their offsets.
/// @param has_copies those before the start of the log stay as they are
template <class Event>
void move_listed(std::vector<Event>& events, const rescued_channel& channel,
                 bool has_copies = false) {
  auto stays = [&](const Event& x) {
    return has_copies && log_offset{x.offset} < channel.row.start;
  };
  std::erase_if(events, [&](const Event& x) {
    return !stays(x) && !channel.has(log_offset{x.offset});
  });
  for (auto& x : events)
    if (!stays(x))
      x.offset = decltype(x.offset){channel.moved(log_offset{x.offset}).value};
}

std::string moved_runs(const std::string& row, const rescued_channel& channel) {
  auto runs = actors::decode_failed_runs(row);
  if (!runs)
    return row;
  auto moved = [&](uint64_t at) {
    return at < channel.row.start.value ? at
                                        : channel.moved(log_offset{at}).value;
  };
  for (auto& run : *runs) {
    run.first = moved(run.first);
    run.end = moved(run.end);
  }
  return actors::encode_failed_runs(*runs);
}

/// Drops the copies that the log has too, where they may get new offsets.
std::string moved_copies(const std::string& row,
                         const rescued_channel& channel) {
  auto page = actors::spilled_page::decode(row);
  if (!page)
    return row;
  std::erase_if(page->events, [&](const event_batch& copy) {
    return copy.first_offset >= channel.row.start;
  });
  return page->encode();
}

/// Returns the row as it must be now, or nothing if it must go.
std::string moved_cursor_row(const storage::put_cursors::row& row,
                             const rescued_channel& channel, bool has_spilled) {
  const auto& name = row.subscription_uid;
  auto is_same = channel.moved(channel.row.end) == channel.row.end;
  if (name.starts_with("clock/"))
    return is_same ? row.cursor : "";
  if (name.starts_with(storage::erased_sizes::row_prefix))
    return ""; // The channel measures them again.
  if (name.starts_with(storage::removal_record::row_prefix)) {
    auto record = storage::removal_record::decode(row.cursor);
    record.end
      = record.end < channel.row.start ? record.end : channel.moved({});
    return record.encode();
  }
  if (name.starts_with(actors::aside_row_prefix)) {
    // The others are in the log too, where they may get new offsets.
    actors::offset_set trimmed;
    trimmed.add(0, channel.row.start.value);
    auto aside = actors::spilled_messages::decode(row.cursor);
    return aside && aside->keep_only(trimmed) ? aside->encode() : row.cursor;
  }
  if (name.starts_with(storage::failed_runs_prefix))
    return moved_runs(row.cursor, channel);
  if (name.starts_with(storage::spilled_prefix))
    return moved_copies(row.cursor, channel);
  if (name.starts_with("failed/")) {
    auto events = actors::decode_failed_events(row.cursor);
    if (!events)
      return row.cursor;
    move_listed(*events, channel, /*has_copies=*/true);
    return actors::encode_failed_events(std::move(*events));
  }
  auto x = actors::decode_cursor(row.cursor);
  if (!x || name.find('/') != std::string::npos)
    return row.cursor;
  if (!is_same || x->low > channel.row.end)
    x->history.clear();
  // The levels begin with the end of the log that they describe.
  if (!is_same
      || storage::byte_reader{x->levels}.varint() > channel.row.end.value)
    x->levels.clear();
  move_cursor(*x, channel, has_spilled);
  move_listed(x->waiting, channel);
  move_listed(x->last_given_up, channel);
  return encode(*x);
}

class salvage_reconciler {
public:
  explicit salvage_reconciler(std::vector<storage::rescued_shard>& shards)
    : shards_(shards), objects_(shards.front().resources) {}

  void run() {
    for (const auto& [key, row] : objects_)
      if (auto document = actors::parse_document(*row.document))
        note_object(key, *document);
    for (size_t i = 0; i < shards_.size(); ++i)
      for (auto& [id, channel] : shards_[i].channels) {
        if (take_fingerprint_log(channel, shards_[i]))
          continue;
        if (auto known = epochs_.find(id); known != epochs_.end())
          channel.row.epoch = channel.row.in_memory || in_engines_.contains(id)
                                ? channel.row.epoch
                                : known->second;
        else if (channel.runs.empty() && channel.scheduled.empty())
          continue; // The renewal closes it.
        else
          adopt(channel.row, i);
        if (auto lost = channel.lost(channel.row.start, channel.row.end);
            !lost.empty())
          spdlog::warn("salvage: the channel {} has lost {}{}",
                       label(channel.row), lost,
                       channel.runs.size() > 1
                         ? "; the later events move down to close the gap"
                         : "");
        if (auto known = channel.row.scheduled.count;
            known != channel.scheduled.size())
          spdlog::warn("salvage: {} events were delayed in the channel {}, and "
                       "{} were found",
                       known, label(channel.row), channel.scheduled.size());
        if (!channel.row.in_memory && !in_engines_.contains(id))
          spdlog::info("salvage: if the channel {} had events from offset {} "
                       "on, they are gone",
                       label(channel.row), channel.row.end.value);
        if (!channel.runs.empty())
          rewind_subscribers(channel.row, shards_[i]);
      }
    for (auto& shard : shards_)
      move_cursors(shard);
  }

private:
  static std::string label(const storage::channel_row& x) {
    return x.namespace_name + '/' + x.name;
  }

  void note_object(const std::string& key, const boost::json::object& x) {
    auto text = [&x](const char* path) {
      return std::string{actors::string_at(x, path)};
    };
    auto space = text("metadata.namespace") + '/';
    if (key.starts_with("subscriptions."))
      subscribers_[space + text("spec.channel.name")].push_back(
        text("metadata.uid"));
    if (key.starts_with("triggers."))
      subscribers_[space + "brokers/" + text("spec.broker")].push_back(
        text("metadata.uid"));
    channel_id id{actors::number_at(x, "status.eventd.id")};
    if (id.value == 0)
      return;
    epochs_[id].value = actors::number_at(x, "status.eventd.epoch");
    auto log = space + storage::log_prefix_of(key) + text("metadata.name");
    names_.insert(log);
    // A queue and an exchange have a cursor in their own log.
    if (key.starts_with("queues.")
        || !actors::annotation_of(x, actors::exchange_key("type")).empty())
      subscribers_[log].push_back(text("metadata.uid"));
    if (auto engine = text("status.eventd.engine");
        (engine == "kafka" || engine == "jetstream") && !actors::has_moved(x))
      in_engines_.insert(id);
  }

  /// Returns whether this is a fingerprint log, which needs no object. If it
  /// has lost blocks, the dedup window of its channel will say so.
  bool take_fingerprint_log(rescued_channel& log,
                            storage::rescued_shard& shard) const {
    using storage::removal_record;
    auto id = storage::channel_of_fingerprint_log(log.row.id);
    auto owner = shard.channels.find(id);
    if (id == log.row.id || epochs_.contains(log.row.id)
        || owner == shard.channels.end())
      return storage::is_fingerprint_log(log.row.name);
    log.row.namespace_name = owner->second.row.namespace_name;
    log.row.name = storage::fingerprint_log_name(id);
    if (log.lost(log.row.start, log.row.end).empty())
      return true;
    spdlog::warn("salvage: the channel {} has lost fingerprints of removed "
                 "events, so it may store their duplicates",
                 label(owner->second.row));
    auto name = removal_record::row_of(id);
    auto record = removal_record::decode(shard.cursors[name].cursor);
    record.note_loss(log_time{static_cast<uint64_t>(wall_ms())},
                     storage::dedup_loss::damage);
    shard.cursors[name] = {name, id, record.encode()};
    return true;
  }

  /// Makes an object for events that have none, or they would be removed. Their
  /// retention is not known, so it is long.
  void adopt(storage::channel_row& row, size_t shard) {
    using boost::json::object;
    if (!names_.insert(label(row)).second) {
      row.namespace_name = storage::salvaged_namespace;
      row.name = "channel-" + std::to_string(row.id.value);
    }
    const auto& kind
      = *actors::named_by(actors::kind_role::log, label(row)).kind;
    auto name = row.name.substr(row.name.find('/') + 1);
    object made{{"apiVersion", kind.api_version()}, {"kind", kind.name}};
    made["metadata"] = object{
      {"name", name},
      {"namespace", row.namespace_name},
      {"uid", boost::uuids::to_string(boost::uuids::random_generator{}())},
      {"creationTimestamp", to_rfc3339(wall_ms())},
      {"generation", 1},
      {"annotations", object{{"eventd.dev/retention-age", "P3650D"}}}};
    made["spec"] = object{};
    made["status"].emplace_object()["eventd"]
      = object{{"epoch", row.epoch.value},
               {"id", row.id.value},
               {"shard", shard},
               {"opened", true}};
    objects_[kind.key_prefix() + row.namespace_name + '/' + name]
      = {std::make_shared<const std::string>(boost::json::serialize(made)), {}};
    spdlog::warn("salvage: the channel {} has lost its object, and gets one "
                 "that keeps events for ten years; apply its manifest again",
                 label(row));
  }

  /// Without its cursor, a subscription would skip all that it has not
  /// delivered yet.
  void rewind_subscribers(const storage::channel_row& row,
                          storage::rescued_shard& shard) {
    actors::cursor first;
    first.epoch = row.epoch;
    for (const auto& uid : subscribers_[label(row)])
      if (shard.cursors.insert({uid, {uid, row.id, encode(first)}}).second)
        spdlog::warn("salvage: the object with the uid {} has lost its "
                     "position in {}, and gets all events again",
                     uid, label(row));
  }

  void move_cursors(storage::rescued_shard& shard) const {
    for (auto& [name, row] : shard.cursors)
      if (auto x = shard.channels.find(row.channel);
          x != shard.channels.end() && !x->second.row.in_memory
          && !in_engines_.contains(row.channel)
          && name.find(' ') == name.npos) // It is not that of a partition.
        row.cursor = moved_cursor_row(
          row, x->second,
          shard.cursors.contains(actors::aside_row_prefix + name));
    std::erase_if(shard.cursors,
                  [](const auto& x) { return x.second.cursor.empty(); });
  }

  std::vector<storage::rescued_shard>& shards_;
  std::map<std::string, storage::resource_row>& objects_;
  std::map<channel_id, incarnation> epochs_; ///< As the objects have them.
  std::set<channel_id> in_engines_;
  std::set<std::string> names_; ///< The labels of channels with an object.
  std::map<std::string, std::vector<std::string>> subscribers_; ///< By label.
};

} // namespace

void reconcile_rescued(std::vector<storage::rescued_shard>& shards,
                       bool is_state_damaged) {
  if (is_state_damaged)
    spdlog::warn("salvage: objects of any age may be missing or outdated; "
                 "apply your manifests again");
  salvage_reconciler{shards}.run();
}

} // namespace eventd::runtime
