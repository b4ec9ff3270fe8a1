// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/renewal.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "actors/group/roster_rows.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/log/replica/trim_pause.hpp"
#include "actors/source/source_position.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/data_features.hpp"
#include "storage/state/lone_shard.hpp"
#include "storage/state/removal_record.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::runtime {

namespace {

/// We assume that the old node has used fewer resource versions, fences and
/// revisions than this in a millisecond, on average.
constexpr uint64_t numbers_a_ms = 100;

/// A new channel has its id as its epoch. So a restore skips at least this many
/// ids, and by chance up to twice as many.
constexpr uint64_t skipped_ids = uint64_t{1} << 21;

/// The cursor rows of one shard, by name.
using cursor_table = std::map<std::string, storage::put_cursors::row>;

/// Whether a row describes the events of its own shard, and so must be as new
/// as they are. All others say how far somebody has come.
bool goes_with_events(std::string_view row) {
  return row.starts_with("position/") || row.starts_with("clock/")
         || row.starts_with("partition ")
         || row.starts_with(storage::seal_prefix)
         || row.starts_with(storage::holds_prefix)
         || row.starts_with(storage::spilled_prefix)
         || row.starts_with(storage::removal_record::row_prefix)
         || row.starts_with(storage::erased_keys_prefix);
}

class renewal {
public:
  renewal(storage::database& db, uint64_t now_ms) : db_(db), now_ms_(now_ms) {}

  result<void> run(std::string_view cursors, uint32_t random) {
    // A resource version is an index in the log of shard 0.
    auto version = EVENTD_TRY(
      storage::load_index(db_, storage::state_row::applied, shard_id{0}));
    for (uint32_t i = 0; i < db_.shards(); ++i) {
      auto shard = EVENTD_TRY(storage::lone_shard::take_over(
        db_, shard_id{i}, i == 0 ? jump_from(version.value) : 0));
      for (const auto& [id, channel] : shard.state().channels())
        if (!storage::is_fingerprint_log(channel.name))
          ++row_counts_[id.value];
      shards_.push_back(std::move(shard));
    }
    auto done = read_cursors(cursors);
    if (done)
      done = renew_objects(random);
    for (uint32_t i = 0; done && i < db_.shards(); ++i) {
      done = renew_cursors(i);
      if (done)
        done = renew_channels(shards_[i]);
      if (done)
        done = shards_[i].store();
    }
    return done ? storage::forget_cluster(db_) : done;
  }

private:
  /// Returns how far a number must jump. Where it lands depends only on the
  /// time, because the backup may be older than other restores. If a clock was
  /// wrong, it still goes ahead.
  uint64_t jump_from(uint64_t number) const {
    auto goal = now_ms_ * numbers_a_ms;
    return number < goal ? goal - number : goal;
  }

  result<void> read_cursors(std::string_view bytes) {
    earlier_.resize(shards_.size());
    for (storage::byte_reader in{bytes}; !in.at_end();) {
      auto shard = in.varint();
      std::string name{in.string()};
      channel_id channel{in.varint()};
      std::string cursor{in.string()};
      if (!in.ok() || shard >= shards_.size())
        return failure{ec::corrupt_record, "its cursors cannot be read"};
      if (!goes_with_events(name)
          && !name.starts_with(actors::trim_pause_prefix))
        earlier_[shard][name] = {name, channel, std::move(cursor)};
    }
    return {};
  }

  result<void> renew_objects(uint32_t random) {
    auto& home = shards_.front();
    auto ids_end = home.state().channel_ids_end();
    if (!row_counts_.empty())
      ids_end = std::max(ids_end, row_counts_.rbegin()->first + 1);
    if (ids_end + 4 * skipped_ids < storage::fingerprinted_ids_end)
      ids_end += skipped_ids + random % skipped_ids;
    // Only the storing of an object moves the end of the ids.
    std::vector<storage::command> changes{
      storage::put_resource{"-", "{}", ids_end}, storage::remove_resource{"-"}};
    for (const auto& [key, row] : home.state().resources()) {
      auto is_replay = key.starts_with(actors::replay_kind.key_prefix());
      if (!is_replay && row.document->find(R"("eventd":)") == std::string::npos)
        continue;
      auto document = actors::parse_document(*row.document);
      if (!document)
        return failure{ec::corrupt_record,
                       key + ": " + document.error().detail};
      if (is_replay)
        end_replay(*document);
      else if (actors::number_at(*document, "status.eventd.id") != 0)
        renew_log(*document, key.find("sinks.") < key.find('/'));
      else
        continue;
      changes.emplace_back(
        storage::put_resource{key, boost::json::serialize(*document), 0});
    }
    for (const auto& x : changes)
      EVENTD_TRY(home.apply(x));
    return {};
  }

  /// A Replay may have been cancelled since the backup. After a salvage, its
  /// offsets may also mean other events.
  void end_replay(boost::json::object& replay) const {
    auto& metadata = actors::ensure_object(replay["metadata"]);
    metadata["deletionTimestamp"] = format_time(static_cast<int64_t>(now_ms_));
    spdlog::warn(
      "the replay {}/{} is not restored; start it again if you still need it",
      actors::string_at(metadata, "namespace"),
      actors::string_at(metadata, "name"));
  }

  /// Changes the status of an object that has a log.
  void renew_log(boost::json::object& document, bool is_sink) {
    auto& own = document["status"].get_object()["eventd"].get_object();
    auto id = actors::number_at(own, "id");
    auto epoch = actors::number_at(own, "epoch");
    auto engine = std::string{actors::string_at(own, "engine")};
    if (engine == "eventd" || engine == "memory")
      engine.clear();
    named_.insert(id);
    const auto* row = shards_[actors::number_at(own, "shard") % shards_.size()]
                        .state()
                        .channel(channel_id{id});
    // An engine gives no offset again, and a channel in memory gets a new epoch
    // at each start.
    if ((engine.empty() || engine == "pubsub" || actors::has_moved(document))
        && row && !row->in_memory) {
      moved_.insert(epoch);
      own["epoch"] = epoch + now_ms_;
    }
    if (!engine.empty())
      own["restored"] = true;
    // A change that was waiting at the time of the backup may be outdated.
    own.erase("appliedRetention");
    // It was being created or deleted, and its shards are not equally far.
    auto rows = std::clamp<uint64_t>(actors::number_at(own, "partitions"), 1,
                                     shards_.size());
    if (!is_sink && row_counts_[id] < rows
        && !actors::find_path(document, "metadata.deletionTimestamp")) {
      own["opened"] = false;
      // It may be in memory, and then its epoch must stay below the time.
      if (engine.empty())
        own["epoch"] = id + now_ms_ / 2;
    }
  }

  result<void> renew_channels(storage::lone_shard& shard) {
    auto channels = shard.state().channels();
    for (const auto& [id, row] : channels) {
      result<void> done;
      auto owner = storage::is_fingerprint_log(row.name)
                     ? storage::channel_of_fingerprint_log(id)
                     : id;
      if (!named_.contains(owner.value))
        done = shard.apply(storage::close_channel{id});
      else if (moved_.contains(row.epoch.value))
        done = shard.set_epoch(id, row.epoch + now_ms_);
      if (!done)
        return done;
    }
    return {};
  }

  /// Whether the sink's shard has all events that the source's rows count. Then
  /// they are better than the earlier ones, which would send some again.
  bool is_covered(const std::string& uid, const storage::shard_state& home) {
    actors::source_position counted{home.cursor_of(uid)};
    counted.catch_up(home.cursor_of(actors::changes_row(uid)));
    const auto& sink = counted.sink();
    if (!sink.is_claimed || sink.shard.value >= shards_.size())
      return false;
    actors::source_position stored;
    stored.catch_up(
      shards_[sink.shard.value].state().cursor_of(storage::position_row(uid)));
    return stored.step() >= counted.step();
  }

  static bool is_of_source(const storage::put_cursors::row& x) {
    return x.channel == storage::no_channel
           && x.subscription_uid.find('/') == std::string::npos
           && x.subscription_uid != "objects"
           && x.subscription_uid != actors::first_mark_row;
  }

  /// A subscription's cursor begins with a version and the epoch. The position
  /// of a source begins with the name of its channel and the epoch.
  void move_epoch(storage::put_cursors::row& x) const {
    storage::byte_reader in{x.cursor};
    if (is_of_source(x))
      in.string();
    else if (x.channel == storage::no_channel
             || x.subscription_uid.find('/') != std::string::npos
             || in.fixed<uint8_t>() != 1)
      return;
    auto made = x.cursor.substr(0, x.cursor.size() - in.rest().size());
    auto epoch = in.varint();
    if (!in.ok() || !moved_.contains(epoch))
      return;
    storage::put_varint(made, epoch + now_ms_);
    x.cursor = made.append(in.rest());
  }

  result<void> renew_cursors(uint32_t index) {
    auto& shard = shards_[index];
    auto rows = std::move(earlier_[index]);
    auto take = [&](storage::put_cursors::row x) {
      auto name = x.subscription_uid;
      if (is_of_source(x) && is_covered(name, shard.state())) {
        auto changes = actors::changes_row(name);
        rows[changes] = {changes, x.channel, shard.state().cursor_of(changes)};
        rows[name] = std::move(x);
      } else if (name.starts_with(storage::aside_row_prefix)) {
        // The earlier cursor may need the messages of either row.
        if (rows[name].cursor != x.cursor)
          x.cursor += rows[name].cursor;
        rows[name] = std::move(x);
      } else if (!goes_with_events(name)) {
        x.cursor.clear(); // It is newer than the backup.
        rows.try_emplace(name, std::move(x));
      }
    };
    EVENTD_TRY(storage::each_cursor(db_, shard_id{index}, take));
    std::string mark{actors::first_mark_row};
    auto old = parse_number(shard.state().cursor_of(mark)).value_or(0);
    rows[mark]
      = {mark, storage::no_channel, std::to_string(old + jump_from(old))};
    storage::put_cursors all;
    for (auto& x : rows)
      move_epoch(all.rows.emplace_back(std::move(x.second)));
    return shard.apply(all);
  }

  storage::database& db_;
  uint64_t now_ms_;
  std::vector<storage::lone_shard> shards_;
  std::vector<cursor_table> earlier_;       ///< By shard.
  std::map<uint64_t, uint64_t> row_counts_; ///< Shards that know each channel.
  std::set<uint64_t> named_; ///< The ids of the channels that have an object.
  std::set<uint64_t> moved_; ///< The old epochs of those that get a new one.
};

} // namespace

std::string saved_cursor(uint32_t shard, const storage::put_cursors::row& x) {
  std::string bytes;
  storage::put_varint(bytes, shard);
  storage::put_string(bytes, x.subscription_uid);
  storage::put_varint(bytes, x.channel.value);
  storage::put_string(bytes, x.cursor);
  return bytes;
}

result<void> renew(storage::database& db, std::string_view cursors,
                   uint64_t now_ms, uint32_t random) {
  return renewal{db, now_ms}.run(cursors, random);
}

} // namespace eventd::runtime
