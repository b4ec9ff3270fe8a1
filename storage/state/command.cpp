// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/command.hpp"

#include <algorithm>
#include <utility>

namespace eventd::storage {

namespace {

std::string head(payload_kind kind) {
  std::string out;
  put_fixed(out, static_cast<uint8_t>(kind));
  put_fixed(out, format_version);
  return out;
}

void put_removals(std::string& out,
                  const std::vector<unschedule_events::item>& events) {
  put_varint(out, events.size());
  for (const auto& event : events) {
    put_due_key(out, event.key);
    out.append(event.hash.data(), event.hash.size());
    put_varint(out, event.bytes);
  }
}

std::vector<unschedule_events::item> take_removals(byte_reader& in) {
  std::vector<unschedule_events::item> events;
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    auto& event = events.emplace_back();
    event.key = take_due_key(in);
    std::ranges::copy(in.take(event.hash.size()), event.hash.begin());
    event.bytes = in.varint();
  }
  return events;
}

struct encoder {
  std::string operator()(const open_channel& x) const {
    auto out = head(payload_kind::open_channel);
    put_varint(out, x.id.value);
    put_varint(out, x.epoch.value);
    put_string(out, x.namespace_name);
    put_string(out, x.name);
    put_fixed(out, static_cast<uint8_t>(x.in_memory));
    return out;
  }

  std::string operator()(const close_channel& x) const {
    auto out = head(payload_kind::close_channel);
    put_varint(out, x.id.value);
    return out;
  }

  std::string operator()(const trim_channel& x) const {
    auto out = head(payload_kind::trim_channel);
    put_varint(out, x.id.value);
    put_varint(out, x.start.value);
    put_varint(out, x.bytes_below);
    return out;
  }

  std::string operator()(const erase_events& x) const {
    auto out = head(payload_kind::erase_events);
    put_varint(out, x.id.value);
    put_varint(out, x.ranges.size());
    log_offset end;
    for (auto range : x.ranges) {
      put_varint(out, range.first - std::exchange(end, range.end));
      put_varint(out, range.size());
    }
    return out;
  }

  std::string operator()(const put_cursors& x) const {
    auto out = head(payload_kind::put_cursors);
    put_varint(out, x.rows.size());
    for (const auto& row : x.rows) {
      put_string(out, row.subscription_uid);
      put_varint(out, row.channel.value);
      put_string(out, row.cursor);
    }
    return out;
  }

  std::string operator()(const put_resource& x) const {
    auto out = head(payload_kind::put_resource);
    put_string(out, x.key);
    put_string(out, x.document);
    put_varint(out, x.channel_ids_end);
    return out;
  }

  std::string operator()(const remove_resource& x) const {
    auto out = head(payload_kind::remove_resource);
    put_string(out, x.key);
    return out;
  }

  std::string operator()(const schedule_events& x) const {
    auto out = head(x.replaced.empty() ? payload_kind::schedule_events
                                       : payload_kind::replace_events);
    put_varint(out, x.id.value);
    put_varint(out, x.version.value);
    put_varint(out, x.events.size());
    for (const auto& event : x.events) {
      put_varint(out, static_cast<uint64_t>(event.key.due_ms));
      out.append(event.hash.data(), event.hash.size());
      put_string(out, event.record);
    }
    if (!x.replaced.empty())
      put_removals(out, x.replaced);
    return out;
  }

  std::string operator()(const unschedule_events& x) const {
    auto out = head(payload_kind::unschedule_events);
    put_varint(out, x.id.value);
    put_varint(out, x.version.value);
    put_due_key(out, x.floor);
    put_removals(out, x.events);
    return out;
  }
};

schedule_events read_schedule_events(byte_reader& in, payload_kind kind) {
  schedule_events x;
  x.id = channel_id{in.varint()};
  x.version = raft_index{in.varint()};
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    auto& event = x.events.emplace_back();
    event.key.due_ms = static_cast<int64_t>(in.varint());
    std::ranges::copy(in.take(event.hash.size()), event.hash.begin());
    event.record = in.string();
  }
  if (kind == payload_kind::replace_events)
    x.replaced = take_removals(in);
  return x;
}

unschedule_events read_unschedule_events(byte_reader& in) {
  unschedule_events x;
  x.id = channel_id{in.varint()};
  x.version = raft_index{in.varint()};
  x.floor = take_due_key(in);
  x.events = take_removals(in);
  return x;
}

open_channel read_open_channel(byte_reader& in) {
  open_channel x;
  x.id = channel_id{in.varint()};
  x.epoch = incarnation{in.varint()};
  x.namespace_name = in.string();
  x.name = in.string();
  x.in_memory = in.fixed<uint8_t>() != 0;
  return x;
}

trim_channel read_trim_channel(byte_reader& in) {
  trim_channel x;
  x.id = channel_id{in.varint()};
  x.start = log_offset{in.varint()};
  x.bytes_below = in.varint();
  return x;
}

erase_events read_erase_events(byte_reader& in) {
  erase_events erase{channel_id{in.varint()}, {}};
  log_offset end;
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    auto first = end + in.varint();
    end = first + in.varint();
    erase.ranges.push_back({first, end});
  }
  return erase;
}

put_cursors read_put_cursors(byte_reader& in) {
  put_cursors x;
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    put_cursors::row row;
    row.subscription_uid = in.string();
    row.channel = channel_id{in.varint()};
    row.cursor = in.string();
    x.rows.push_back(std::move(row));
  }
  return x;
}

put_resource read_put_resource(byte_reader& in) {
  put_resource x;
  x.key = in.string();
  x.document = in.string();
  x.channel_ids_end = in.varint();
  return x;
}

} // namespace

std::string encode(const command& x) {
  return std::visit(encoder{}, x);
}

result<command> decode_command(std::string_view payload) {
  byte_reader in{payload};
  auto kind = static_cast<payload_kind>(in.fixed<uint8_t>());
  auto version = in.fixed<uint8_t>();
  if (in.ok() && version > format_version)
    return failure{ec::format_too_new, "command has format "
                                         + std::to_string(version)
                                         + ", written by a newer eventd"};
  command x;
  switch (kind) {
  case payload_kind::open_channel:
    x = read_open_channel(in);
    break;
  case payload_kind::close_channel:
    x = close_channel{channel_id{in.varint()}};
    break;
  case payload_kind::trim_channel:
    x = read_trim_channel(in);
    break;
  case payload_kind::erase_events:
    x = read_erase_events(in);
    break;
  case payload_kind::put_cursors:
    x = read_put_cursors(in);
    break;
  case payload_kind::put_resource:
    x = read_put_resource(in);
    break;
  case payload_kind::remove_resource:
    x = remove_resource{std::string{in.string()}};
    break;
  case payload_kind::schedule_events:
  case payload_kind::replace_events:
    x = read_schedule_events(in, kind);
    break;
  case payload_kind::unschedule_events:
    x = read_unschedule_events(in);
    break;
  default:
    return failure{ec::corrupt_record, "command: unknown kind"};
  }
  if (!in.at_end())
    return failure{ec::corrupt_record, "command: bad length"};
  return x;
}

result<unschedule_events> command_in(std::string_view payload,
                                     const events_header& header) {
  auto x
    = decode_command(payload.substr(events_header_bytes, header.command_bytes));
  if (!x)
    return x.error();
  if (auto* found = std::get_if<unschedule_events>(&*x))
    return std::move(*found);
  return failure{ec::corrupt_record, "entry of events: bad command"};
}

std::optional<schedule_version> version_in(std::string_view bytes) {
  byte_reader in{bytes};
  auto kind = static_cast<payload_kind>(in.fixed<uint8_t>());
  if (kind != payload_kind::schedule_events
      && kind != payload_kind::replace_events
      && kind != payload_kind::unschedule_events)
    return {};
  in.fixed<uint8_t>();
  return schedule_version{channel_id{in.varint()}, raft_index{in.varint()}};
}

void put_due_key(std::string& out, const due_key& x) {
  put_varint(out, static_cast<uint64_t>(x.due_ms));
  put_varint(out, x.index);
  put_varint(out, x.item);
}

due_key take_due_key(byte_reader& in) {
  return {static_cast<int64_t>(in.varint()), in.varint(),
          static_cast<uint32_t>(in.varint())};
}

} // namespace eventd::storage
