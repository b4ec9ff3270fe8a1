// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/rescue.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/raft/configuration.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::storage {

namespace {

/// Applies entries like `shard_state`, but any of them may be missing, and any
/// row may show their effect already.
class shard_rescuer {
public:
  shard_rescuer(remains& from, shard_id shard)
    : from_(from), shard_(shard), settled_(from.settled(shard)) {}

  result<rescued_shard> run(const rescued_shard* home) {
    for (const auto& kind : row_kinds)
      if (kind.letter != no_letter)
        take_rows(kind.letter);
    remains::walk log{from_, shard_};
    for (std::string record;;) {
      auto found = EVENTD_TRY(log.next(index_, record));
      if (!found)
        break;
      take_entry(record);
    }
    for (auto id : closed_)
      out_.channels.erase(id);
    name_channels(home != nullptr ? *home : out_);
    for (auto& x : out_.channels)
      finish(x.second);
    return std::move(out_);
  }

  void operator()(const open_channel& x) {
    auto& row = channel(x.id, x.epoch).row;
    row.namespace_name = x.namespace_name;
    row.name = x.name;
    row.in_memory = x.in_memory;
  }

  void operator()(const close_channel& x) { closed_.insert(x.id); }

  void operator()(const trim_channel& x) {
    if (auto found = out_.channels.find(x.id); found != out_.channels.end())
      found->second.row.start = std::max(found->second.row.start, x.start);
  }

  void operator()(const erase_events& x) {
    if (auto found = out_.channels.find(x.id); found != out_.channels.end())
      found->second.row.erased.add(x.ranges, index_);
  }

  void operator()(const put_cursors& x) {
    for (const auto& row : x.rows) {
      // Below the start of the Raft log, later entries may have been reclaimed.
      if (index_ <= raft_start_
          && from_.state().contains(
            state_key(state_row::cursor, shard_, row.subscription_uid)))
        continue;
      if (row.cursor.empty())
        out_.cursors.erase(row.subscription_uid);
      else
        out_.cursors[row.subscription_uid] = row;
    }
  }

  void operator()(const put_resource& x) {
    out_.channel_ids_end = std::max(out_.channel_ids_end, x.channel_ids_end);
    if (auto& row = out_.resources[x.key]; row.index <= index_)
      row = {std::make_shared<const std::string>(x.document), index_};
  }

  void operator()(const remove_resource& x) {
    if (out_.resources[x.key].index <= index_)
      out_.resources.erase(x.key);
  }

  void operator()(schedule_events& x) {
    if (auto* to = apply_to_totals(x)) {
      for (const auto& event : x.replaced)
        to->scheduled.erase(event.key);
      for (auto& event : x.events)
        to->scheduled[event.key] = std::move(event);
    }
  }

  void operator()(const unschedule_events& x) {
    if (auto* to = apply_to_totals(x))
      for (const auto& event : x.events)
        to->scheduled.erase(event.key);
  }

private:
  /// Returns the channel of the command, or null.
  template <class Command>
  rescued_channel* apply_to_totals(Command& x) {
    auto found = out_.channels.find(x.id);
    if (found == out_.channels.end())
      return nullptr;
    auto& totals = found->second.row.scheduled;
    auto changed = totals;
    apply_to(changed, x, index_);
    if (index_ > std::max(totals.version, settled_))
      totals = changed;
    return &found->second;
  }

  rescued_channel& channel(channel_id id, incarnation epoch) {
    auto& x = out_.channels[id];
    x.row.id = id;
    x.row.epoch = std::max(x.row.epoch, epoch);
    return x;
  }

  void take_rows(state_row kind) {
    auto prefix = state_key(kind, shard_);
    for (auto x = from_.state().lower_bound(prefix);
         x != from_.state().end() && x->first.starts_with(prefix); ++x)
      take_row(kind, x->first, x->second.value);
  }

  void take_row(state_row kind, std::string_view key, std::string_view value) {
    byte_reader parts{key.substr(state_key_prefix_bytes)};
    std::string name{parts.rest()};
    if (kind == state_row::channel && value.empty())
      closed_.emplace(parts.big_endian<uint32_t>());
    auto body = open_row(value);
    if (!body)
      return;
    byte_reader in{*body};
    if (kind == state_row::channel) {
      if (auto row = decode_channel(value))
        out_.channels[row->id].row = *row;
    } else if (kind == state_row::schedule) {
      if (auto x = out_.channels.find(channel_of_key(key));
          x != out_.channels.end())
        x->second.row.scheduled = decode_totals(in);
    } else if (kind == state_row::erased) {
      if (auto x = out_.channels.find(channel_id{parts.big_endian<uint32_t>()});
          x != out_.channels.end())
        x->second.row.erased.load(
          {{parts.big_endian<uint64_t>(), std::string{*body}}});
    } else if (kind == state_row::by_time) {
      auto x = out_.channels.find(channel_of_key(key));
      if (auto event = decode_scheduled(key, value);
          event && x != out_.channels.end())
        x->second.scheduled[event->key] = std::move(*event);
    } else if (kind == state_row::cursor) {
      out_.cursors[name]
        = {name, channel_id{in.varint()}, std::string{in.string()}};
    } else if (kind == state_row::resource) {
      raft_index index{in.varint()};
      out_.resources[name]
        = {std::make_shared<const std::string>(in.string()), index};
      out_.last = std::max(out_.last, index);
    } else if (kind == state_row::id_counter) {
      out_.channel_ids_end = in.varint();
    } else if (kind == state_row::raft_start) {
      raft_start_.value = in.fixed<uint64_t>();
    } else if (kind == state_row::log_end) {
      out_.last = std::max(out_.last, raft_index{in.fixed<uint64_t>()});
    }
  }

  void take_entry(std::string_view record) {
    auto header = decode_record(record);
    if (!header)
      return;
    auto payload = record.substr(record_header_bytes);
    out_.last = std::max(out_.last, index_);
    out_.term = std::max(out_.term, header->term);
    // Only a restore jumps so far, and it leaves the node alone.
    if (index_ - std::exchange(previous_, index_) > uint64_t{1} << 40)
      out_.has_other_servers = false;
    if (header->type == entry_type::change && index_ > raft_start_)
      if (auto servers = decode_configuration(payload))
        out_.has_other_servers = servers->size() > 1;
    auto is_new = index_ > settled_;
    auto is_schedule_damaged = from_.is_damaged(row_owner::schedule);
    if (auto events = events_header_of(record)) {
      if (is_new || out_.channels.contains(events->channel))
        take_events(*events);
      if (is_new)
        (*this)(positions_in(payload));
      if (events->command_bytes > 0 && (is_new || is_schedule_damaged))
        if (auto entered = command_in(payload, *events))
          (*this)(*entered);
    } else if (header->type == entry_type::command
               && (is_new || (is_schedule_damaged && version_in(payload)))) {
      if (auto x = decode_command(payload))
        std::visit(*this, *x);
    }
  }

  void take_events(const events_header& x) {
    auto& runs = channel(x.channel, x.epoch).runs;
    if (runs.empty() || runs.back().end < x.first)
      runs.push_back({x.first, x.first + x.count, index_});
    else if (runs.back().end == x.first)
      runs.back().end = x.first + x.count;
  }

  void name_channels(const rescued_shard& home) {
    for (const auto& [key, object] : home.resources) {
      auto id = parse_number(own_status_of(*object.document, "id"));
      auto found = out_.channels.find(channel_id{id.value_or(0)});
      if (found == out_.channels.end() || !found->second.row.name.empty())
        continue;
      auto& row = found->second.row;
      auto path = key.substr(key.find('/') + 1);
      row.namespace_name = path.substr(0, path.find('/'));
      row.name = log_prefix_of(key) + path.substr(path.find('/') + 1);
    }
  }

  void finish(rescued_channel& x) const {
    if (x.row.name.empty()) {
      x.row.namespace_name = salvaged_namespace;
      x.row.name = "channel-" + std::to_string(x.row.id.value);
    }
    std::erase_if(x.runs, [&x](const auto& y) { return y.end <= x.row.start; });
    x.row.end = std::max(x.row.start, from_.indexed_end(x.row.id));
    if (x.runs.empty())
      return;
    x.runs.front().first = std::max(x.runs.front().first, x.row.start);
    x.row.end = std::max(x.row.end, x.runs.back().end);
  }

  remains& from_;
  shard_id shard_;
  raft_index settled_;
  raft_index raft_start_;
  raft_index index_; ///< Of the entry in hand.
  raft_index previous_;
  std::set<channel_id> closed_;
  rescued_shard out_;
};

} // namespace

std::string log_prefix_of(const std::string& key) {
  auto plural = key.substr(0, key.find('.'));
  return plural == "brokers" || plural == "queues" ? plural + '/' : "";
}

std::string rescued_channel::lost(log_offset first, log_offset end) const {
  std::string text;
  auto lose_until = [&](log_offset next) {
    next = std::min(next, end);
    if (first >= next)
      return;
    text += text.empty() ? "offset" : ", offset";
    if (next - first > 1)
      text += "s " + std::to_string(first.value) + " to";
    text += ' ' + std::to_string(next.value - 1);
  };
  for (const auto& x : runs) {
    lose_until(x.first);
    first = std::max(first, x.end);
  }
  lose_until(row.end);
  return text;
}

bool rescued_channel::has(log_offset offset) const {
  return moved(offset) != moved(offset + 1);
}

log_offset rescued_channel::moved(log_offset offset) const {
  auto to = runs.empty() ? row.start : runs.front().first;
  for (const auto& x : runs)
    to = to + (std::clamp(offset, x.first, x.end) - x.first);
  return to;
}

result<rescued_shard> rescue_shard(remains& from, shard_id shard,
                                   const rescued_shard* home) {
  return shard_rescuer{from, shard}.run(home);
}

std::optional<events_header> events_header_of(std::string_view record) {
  auto payload = record.substr(record_header_bytes);
  if (static_cast<entry_type>(record[1]) == entry_type::command
      && holds_events(payload))
    if (auto header = decode_events_header(payload))
      return *header;
  return std::nullopt;
}

/// Storage has no JSON parser. The text is compact, and that member is flat.
std::string_view own_status_of(std::string_view document,
                               std::string_view name) {
  auto status = document.substr(
    std::min(document.rfind(R"("eventd":{)"), document.size()));
  status = status.substr(0, status.find('}'));
  auto head = '"' + std::string{name} + "\":";
  auto at = status.find(head);
  if (at == std::string_view::npos)
    return {};
  status.remove_prefix(at + head.size());
  return status.substr(0, status.find(','));
}

} // namespace eventd::storage
