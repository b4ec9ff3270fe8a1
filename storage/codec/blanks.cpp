// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/codec/blanks.hpp"

#include "storage/model/bytes.hpp"

namespace eventd::storage {

namespace {

/// Calls `visit` with the offset and the record of each event.
void each_event(std::string_view payload, const events_header& header,
                const auto& visit) {
  byte_reader in{payload.substr(header.records_begin())};
  for (auto at = header.first; at < header.first + header.count; ++at)
    if (auto event = in.take(in.fixed<uint32_t>()); in.ok())
      visit(at, event);
}

bool has_only_zeros(std::string_view event) {
  return event.find_first_not_of('\0') == event.npos;
}

} // namespace

std::optional<std::string> blank_erased(std::string_view record,
                                        const events_header& header,
                                        const erased_set& erased) {
  if (erased.count({header.first, header.first + header.count}) == 0)
    return {};
  // A new checksum would hide damage.
  auto kind = decode_record(record);
  if (!kind)
    return {};
  auto before = record.substr(record_header_bytes);
  std::string payload{before};
  auto has_changed = false;
  each_event(before, header, [&](log_offset at, std::string_view event) {
    if (has_only_zeros(event) || !erased.contains(at))
      return;
    payload.replace(event.data() - before.data(), event.size(), event.size(),
                    '\0');
    has_changed = true;
  });
  if (!has_changed)
    return {};
  payload[blanks_flag_at] = 1;
  return encode_record_header(*kind, payload) + payload;
}

uint32_t count_blanks(std::string_view payload, const events_header& header) {
  uint32_t count = 0;
  if (header.has_blanks)
    each_event(payload, header, [&count](log_offset, std::string_view event) {
      count += has_only_zeros(event) ? 1 : 0;
    });
  return count;
}

} // namespace eventd::storage
