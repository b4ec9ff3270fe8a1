// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include "actors/base/object/document.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/message.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/scheduled.hpp"

/// The header x-delay of a message.
namespace eventd::actors {

int64_t delay_of(std::string_view headers) {
  auto field = find_field(headers, "x-delay");
  if (!field)
    return 0;
  auto x = field->to_json();
  if (const auto* text = x.if_string())
    if (auto parsed = parse_json(text->subview(text->starts_with('+') ? 1 : 0)))
      x = std::move(*parsed);
  constexpr auto too_long = static_cast<double>(limits::delay_ms_max + 1);
  auto ms = x.is_number() ? x.to_number<double>() : 0.0;
  return ms >= 1 ? static_cast<int64_t>(std::min(ms, too_long)) : 0;
}

std::string properties_after_delay(const envelope& x) {
  auto properties = x.parsed();
  auto given = properties.get(property::headers);
  auto headers = without_field(without_field(given, "x-delay"), "BCC");
  auto ms = -delay_of(given);
  // Some clients read it only as 32 bits, as the plugin writes it.
  std::string bytes;
  storage::put_big_endian(bytes, static_cast<uint64_t>(ms));
  auto is_short = ms >= INT32_MIN;
  add_field(headers, {"x-delay", is_short ? 'I' : 'l',
                      std::string_view{bytes}.substr(is_short ? 4 : 0)});
  properties[property::headers] = headers;
  return properties.encode();
}

} // namespace eventd::actors
