// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/source_rows.hpp"

#include <cstddef>
#include <cstdint>

#include "storage/codec/entry.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/event.hpp"

namespace eventd::storage {

namespace {

constexpr size_t entry_flags_at = 2;
constexpr uint8_t has_positions_flag = 1;

} // namespace

std::string position_row(std::string_view uid) {
  return "position/" + std::string{uid};
}

void flag_positions(std::string& entry) {
  entry.at(entry_flags_at) = static_cast<char>(has_positions_flag);
}

put_cursors positions_in(std::string_view entry) {
  put_cursors made;
  if (entry.size() < events_header_bytes
      || (static_cast<uint8_t>(entry[entry_flags_at]) & has_positions_flag)
           == 0)
    return made;
  auto header = decode_events_header(entry);
  byte_reader in{header ? entry.substr(header->records_begin()) : ""};
  while (in.ok() && !in.at_end()) {
    auto event = event_view::parse(in.take(in.fixed<uint32_t>()));
    if (!event)
      break; // The reader of the events will report the damage.
    auto field = event->find_header(position_header);
    if (!field)
      continue;
    if (auto blank = field->value.find(' '); blank != std::string_view::npos)
      made.rows.push_back({position_row(field->value.substr(0, blank)),
                           no_channel,
                           std::string{field->value.substr(blank + 1)}});
  }
  return made;
}

} // namespace eventd::storage
