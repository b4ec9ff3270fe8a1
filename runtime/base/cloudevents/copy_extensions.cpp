// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/copy_extensions.hpp"

#include <algorithm>
#include <utility>

#include "actors/channel/lineage.hpp"
#include "runtime/base/cloudevents/draft.hpp"
#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/cloudevents/wire.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// The first byte of the spacing. storage-format.md describes the others.
constexpr uint8_t spacing_format = 1;

constexpr std::string_view json_spaces = " \t\r\n";

std::string_view without_json_spaces(std::string_view json) {
  json.remove_prefix(
    std::min(json.find_first_not_of(json_spaces), json.size()));
  return json.substr(0, json.find_last_not_of(json_spaces) + 1);
}

/// Returns the data with the spacing that it was published with.
result<std::string> with_spacing(std::string_view data,
                                 std::string_view spacing) {
  auto bytes = from_base64(spacing).value_or("");
  storage::byte_reader in{bytes};
  auto format = in.fixed<uint8_t>();
  auto checksum = in.big_endian<uint64_t>();
  auto before = in.string();
  auto after = in.string();
  auto damaged = [] {
    return attribute_failure(spacing_extension,
                             "is damaged: send it as a read has shown it, or "
                             "leave it out");
  };
  if (!in.ok() || format != spacing_format)
    return damaged();
  std::string json{data};
  if (checksum != actors::lineage_hash(0, {data}))
    return json;
  for (size_t at = 0; !in.at_end();) {
    auto step = in.varint();
    if (!in.ok() || step / 2 >= json.size() - at || json[at + step / 2] != ' ')
      return damaged();
    at += step / 2;
    json[at] = step % 2 == 0 ? '\n' : '\r';
  }
  json = std::string{before} + json + std::string{after};
  if (json_from_line(json) != data
      || !is_json_text(json, limits::json_depth_max))
    return damaged();
  return json;
}

} // namespace

std::string json_from_line(std::string_view json) {
  std::string line{without_json_spaces(json)};
  std::ranges::replace_if(
    line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return line;
}

bool is_changed_by_json(const event_view& event) {
  auto data = event.data();
  if (data.find('\n') == data.npos && data.find('\r') == data.npos
      && trimmed(data).size() == data.size())
    return false;
  auto type = event.find("datacontenttype");
  return form_of(event, type ? type->value : "") == data_form::json;
}

void add_spacing_extension(extra_attributes& out, const event_view& event) {
  if (!is_changed_by_json(event))
    return;
  auto data = event.data();
  auto json = without_json_spaces(data);
  auto begin = static_cast<size_t>(json.data() - data.data());
  std::string bytes(1, spacing_format);
  storage::put_big_endian(bytes,
                          actors::lineage_hash(0, {json_from_line(json)}));
  storage::put_string(bytes, data.substr(0, begin));
  storage::put_string(bytes, data.substr(begin + json.size()));
  for (size_t at = 0, last = 0; at < json.size(); ++at)
    if (json[at] == '\n' || json[at] == '\r')
      storage::put_varint(bytes, 2 * (at - std::exchange(last, at))
                                   + (json[at] == '\r' ? 1 : 0));
  out.emplace_back(spacing_extension, to_base64(bytes));
}

void add_repeat_extension(extra_attributes& out, const event_view& event) {
  if (auto digest = actors::lineage_of(event).digest; digest != 0)
    out.emplace_back(repeat_extension, std::to_string(digest));
}

result<void> write_copy(std::string& out, const event_view& event,
                        std::string_view spacing, std::string_view repeat) {
  auto digest = parse_number(repeat.empty() ? "0" : repeat);
  if (!digest)
    return attribute_failure(repeat_extension, "must be a number");
  auto data = EVENTD_TRY(spacing.empty() || event.kind() != data_kind::json
                           ? result<std::string>{std::string{event.data()}}
                           : with_spacing(event.data(), spacing));
  auto all = event.attributes();
  std::ranges::copy(event.headers(), std::back_inserter(all));
  std::string lineage;
  actors::add_digest(*digest, all, lineage);
  // Only a request's body has white space around its JSON.
  auto kind
    = data.size() == event.data().size() ? event.kind() : data_kind::binary;
  event_writer writer{out, event.version(), kind, all.size()};
  for (const auto& attribute : all)
    writer.attribute(attribute);
  writer.data(data);
  return {};
}

} // namespace eventd::runtime::cloudevents
