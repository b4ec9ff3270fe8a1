// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/read/offline.hpp"

#include <map>
#include <optional>

#include "storage/log/clock_steps.hpp"
#include "storage/log/records.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/raft/rows.hpp"
#include "storage/read/channel_reader.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/state/rescue.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::storage {

namespace {

using object_rows = std::map<std::string, resource_row>;

/// Returns a member of `status.eventd` of the channel's object, as JSON.
std::string_view status_of(const object_rows& objects,
                           const channel_row& channel, std::string_view name) {
  for (const auto& [key, row] : objects)
    if (parse_number(own_status_of(*row.document, "id")) == channel.id.value)
      return own_status_of(*row.document, name);
  return {};
}

/// The shards of a channel's partitions have an empty row of it, too.
bool is_at_home(const object_rows& objects, const channel_row& channel,
                shard_id shard) {
  return parse_number(status_of(objects, channel, "shard"))
           .value_or(shard.value)
         == shard.value;
}

/// Returns an empty text unless an engine has the channel's newest events.
std::string engine_of(const object_rows& objects, const channel_row& channel) {
  auto engine = status_of(objects, channel, "engine");
  return engine == R"("kafka")"       ? "Kafka"
         : engine == R"("jetstream")" ? "NATS JetStream"
                                      : "";
}

/// Refuses a channel that has all its events in an engine. Its row is empty.
result<void> refuse_engine(const object_rows& objects,
                           const channel_row& channel) {
  auto engine = engine_of(objects, channel);
  if (engine.empty() || !status_of(objects, channel, "movedAt").empty())
    return {};
  return failure{ec::invalid_request,
                 "the events of " + channel.namespace_name + "/" + channel.name
                   + " are in " + engine
                   + ", not in the data directory: start the node, and read "
                     "them with --server"};
}

/// Reads a channel from the remains of a database.
struct rescue_reader {
  explicit rescue_reader(remains x) : files(std::move(x)) {}

  remains files;
  shard_id shard;
  rescued_channel channel;
  std::optional<remains::walk> log;
  event_batch batch;  ///< Where `log` stands.
  log_offset reached; ///< `log` has passed the events below.

  /// Returns the first readable events from here on, or none.
  result<event_batch> read(log_offset from) {
    if (!log || from < reached) {
      log.emplace(files, shard);
      batch = {};
    }
    reached = from;
    while (batch.empty() || batch.end_offset() <= from) {
      raft_index index;
      auto record = std::make_shared<std::string>();
      auto found = EVENTD_TRY(log->next(index, *record));
      if (!found)
        return event_batch{};
      if (auto x = events_header_of(*record);
          !x || x->channel != channel.row.id)
        continue;
      auto opened = EVENTD_TRY(open_events(record, record_header_bytes));
      batch = std::move(opened);
    }
    return batch.slice(std::max(from, batch.first_offset) - batch.first_offset,
                       batch.size());
  }
};

} // namespace

struct offline_reader::impl {
  std::string path;
  std::string label; ///< "namespace/name".
  directory_lock lock;
  std::unique_ptr<database> db;
  channel_row row;                 ///< With what is not applied, too.
  log_offset applied_end;          ///< Below it idx knows every event.
  std::vector<event_batch> beyond; ///< Not applied when the node stopped.
  std::optional<channel_reader> reader;
  clock_steps steps;
  std::map<std::string, resource_row> objects;
  std::unique_ptr<rescue_reader> rescued; ///< Once it has met damage.
  std::string damage;                     ///< What it met first.

  bool is_wanted(const channel_row& x) const {
    return x.namespace_name + '/' + x.name == label;
  }
  result<bool> find(shard_id shard);
  result<void> open_database();
  result<void> rescue(const failure& why);
};

/// Looks for the channel in one shard; applies, in memory, what the node had
/// persisted and not yet applied.
result<bool> offline_reader::impl::find(shard_id shard) {
  auto state = EVENTD_TRY(shard_state::load(*db, shard));
  auto raft = EVENTD_TRY(load_raft(*db, shard));
  if (!raft)
    return false;
  auto before = state;
  auto records
    = EVENTD_TRY(read_records(*db, shard, state.applied() + 1, raft->last));
  std::vector<row_change> ignored;
  for (const auto& record : records)
    EVENTD_TRY(
      state.apply(state.applied() + 1, record.type, *record.payload, ignored));
  // Shard 0 has the objects, and is looked at first.
  if (shard.value == 0)
    objects = state.resources();
  for (const auto& [id, x] : state.channels())
    if (is_wanted(x) && is_at_home(objects, x, shard))
      row = x;
  if (row.name.empty())
    return false;
  // Without them a time may mean an event that is too old, and none is missed.
  if (auto kept
      = clock_steps::decode(state.cursor_of(clock_steps::row_of(row.id)));
      kept)
    steps = std::move(*kept);
  auto* known = before.channel(row.id);
  applied_end = known != nullptr ? known->end : log_offset{0};
  for (const auto& record : records) {
    auto header = decode_events_header(*record.payload);
    if (!header || header->channel != row.id)
      continue;
    auto batch = EVENTD_TRY(open_events(record.payload, 0));
    beyond.push_back(std::move(batch));
  }
  return true;
}

result<void> offline_reader::impl::open_database() {
  auto opened = EVENTD_TRY(database::open({path, 1, true, {}}));
  db = std::move(opened);
  for (shard_id i; i.value < db->shards(); ++i) {
    auto found = EVENTD_TRY(find(i));
    if (!found)
      continue;
    reader.emplace(*db, i, row.id, label);
    return refuse_engine(objects, row);
  }
  return failure{ec::not_found, path + " has no channel " + label};
}

/// Goes on without RocksDB if `why` is damage, and returns `why` otherwise.
result<void> offline_reader::impl::rescue(const failure& why) {
  if (!tells_of_damage(why))
    return why;
  auto files = EVENTD_TRY(remains::open(path));
  auto x = std::make_unique<rescue_reader>(std::move(files));
  auto home = rescue_shard(x->files, {}, nullptr);
  if (!home)
    return home.error();
  std::string nameless;
  for (shard_id i; i.value < x->files.shards(); ++i) {
    auto shard
      = EVENTD_TRY(i.value == 0 ? home : rescue_shard(x->files, i, &*home));
    for (const auto& [id, channel] : shard.channels) {
      if (channel.row.namespace_name == salvaged_namespace)
        nameless += ' ' + channel.row.namespace_name + '/' + channel.row.name;
      // A deleted channel of this name may be back, with a lower id.
      if (is_wanted(channel.row) && id > x->channel.row.id
          && is_at_home(home->resources, channel.row, i)) {
        x->shard = i;
        x->channel = channel;
      }
    }
  }
  if (x->channel.row.name.empty())
    return failure{
      why.code, why.detail + "; what is readable has no channel " + label
                  + (nameless.empty() ? "" : "; these have lost their names:")
                  + nameless};
  if (!reader)
    row = x->channel.row;
  x->channel.row = row;
  rescued = std::move(x);
  damage = why.detail;
  objects = std::move(home->resources);
  return refuse_engine(objects, row);
}

offline_reader::offline_reader(std::unique_ptr<impl> x) : impl_(std::move(x)) {}
offline_reader::~offline_reader() = default;

result<std::unique_ptr<offline_reader>>
offline_reader::open(const std::string& path, const std::string& namespace_name,
                     const std::string& name) {
  auto x = std::make_unique<impl>();
  if (!has_database_files(path))
    return failure{ec::not_found, path + " holds no eventd database"};
  EVENTD_TRY(x->lock.take(path));
  x->path = path;
  x->label = namespace_name + '/' + name;
  auto done = x->open_database();
  if (!done)
    done = x->rescue(done.error());
  if (!done)
    return done.error();
  return std::unique_ptr<offline_reader>{new offline_reader(std::move(x))};
}

incarnation offline_reader::epoch() const {
  return impl_->row.epoch;
}
log_offset offline_reader::earliest() const {
  return impl_->row.start;
}
log_offset offline_reader::end() const {
  return impl_->row.end;
}
std::string offline_reader::moved_to() const {
  return engine_of(impl_->objects, impl_->row);
}
const erased_set& offline_reader::erased() const {
  return impl_->row.erased;
}

result<std::vector<event_batch>>
offline_reader::read(log_offset from, uint32_t events_max, uint64_t bytes_max) {
  std::vector<event_batch> out;
  if (from < earliest())
    return failure{ec::offset_trimmed, "retention has removed this offset",
                   earliest().value};
  if (from > end())
    return failure{ec::offset_out_of_range,
                   "the offset is beyond the end of the channel", end().value};
  if (!impl_->rescued && from < impl_->applied_end) {
    auto done = impl_->reader->read(from, impl_->applied_end, events_max,
                                    bytes_max, out);
    if (done)
      return out;
    if (done = impl_->rescue(done.error()); !done)
      return done.error();
  }
  if (impl_->rescued) {
    for (uint64_t bytes = 0;
         events_max > 0 && (out.empty() || bytes < bytes_max);) {
      auto batch = EVENTD_TRY(impl_->rescued->read(from));
      if (batch.empty())
        break;
      const auto& part = out.emplace_back(
        batch.slice(0, std::min<size_t>(batch.size(), events_max)));
      bytes += part.records().size();
      events_max -= static_cast<uint32_t>(part.size());
      from = part.end_offset();
    }
    return out;
  }
  for (const auto& batch : impl_->beyond) {
    if (from >= batch.end_offset())
      continue;
    auto first = from - batch.first_offset;
    out.push_back(
      batch.slice(first, std::min<size_t>(batch.size(), first + events_max)));
    return out;
  }
  return out;
}

result<log_offset> offline_reader::locate(log_time when) {
  auto among = impl_->steps.around(when);
  auto upto = std::min(among.end, end());
  if (!impl_->rescued && among.first < impl_->applied_end) {
    auto high = std::min(upto, impl_->applied_end);
    auto at = impl_->reader->locate(when, among.first, high);
    if (at && *at < high)
      return at;
    EVENTD_TRY(at ? result<void>{} : impl_->rescue(at.error()));
  }
  for (auto at = std::max(among.first, earliest()); impl_->rescued;) {
    auto batch = EVENTD_TRY(impl_->rescued->read(at));
    // Lost events before this batch may belong to the time, too.
    if (batch.empty() || batch.stored_at >= when)
      return std::min(at, upto);
    at = batch.end_offset();
  }
  for (const auto& batch : impl_->beyond)
    if (batch.first_offset >= among.first && batch.first_offset < upto
        && batch.stored_at >= when)
      return batch.first_offset;
  return upto;
}

std::vector<std::string> offline_reader::losses(log_offset first,
                                                log_offset end) const {
  if (!impl_->rescued)
    return {};
  const auto& findings = impl_->rescued->files.findings();
  std::vector<std::string> out{impl_->damage};
  out.insert(out.end(), findings.begin(), findings.end());
  if (auto lost = impl_->rescued->channel.lost(first, end); !lost.empty())
    out.push_back("cannot read " + lost + " of " + impl_->label);
  if (!impl_->reader && end >= this->end())
    out.push_back("if " + impl_->label + " had events from offset "
                  + std::to_string(this->end().value) + " on, they are lost");
  return out;
}

} // namespace eventd::storage
