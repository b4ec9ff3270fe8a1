// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/event_text.hpp"

#include <algorithm>
#include <memory>

#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

void write(std::string& out, const source_event& x,
           std::span<const std::pair<std::string, std::string>> overrides,
           std::string_view position) {
  auto is_own = [&](const auto& own) {
    return std::ranges::none_of(
      overrides, [&](const auto& y) { return y.first == own.first; });
  };
  auto n = 3 + overrides.size() + (position.empty() ? 0 : 1)
           + static_cast<size_t>(std::ranges::count_if(x.attributes, is_own));
  event_writer writer{out, spec_version::v1_0, x.kind, n};
  writer.attribute({"id", x.id, attribute_type::string, {}});
  writer.attribute({"source", x.source, attribute_type::string, {}});
  writer.attribute({"type", x.type, attribute_type::string, {}});
  for (const auto& own : x.attributes)
    if (is_own(own))
      writer.attribute({own.first, own.second, attribute_type::string, {}});
  for (const auto& [name, value] : overrides)
    writer.attribute({name, value, attribute_type::string, {}});
  if (!position.empty())
    writer.attribute({position_header, position, attribute_type::header, {}});
  writer.data(x.data);
}

} // namespace

event_batch
to_batch(std::span<const source_event> events,
         std::span<const std::pair<std::string, std::string>> overrides,
         std::string_view position) {
  auto bytes = std::make_shared<std::string>();
  for (size_t i = 0; i < events.size(); ++i)
    write(*bytes, events[i], overrides,
          i + 1 == events.size() ? position : std::string_view{});
  auto made
    = event_batch::reopen(bytes, 0, static_cast<uint32_t>(events.size()));
  return made ? std::move(*made) : event_batch{};
}

std::optional<std::string_view> position_in(const event_view& event,
                                            std::string_view uid) {
  auto found = event.find_header(position_header);
  if (!found || !found->value.starts_with(uid)
      || found->value.substr(uid.size(), 1) != " ")
    return {};
  return found->value.substr(uid.size() + 1);
}

std::string to_text(const source_marks& marks) {
  std::string out;
  for (const auto& [name, value] : marks) {
    storage::put_string(out, name);
    storage::put_string(out, value);
  }
  return out;
}

source_marks marks_of(std::string_view text) {
  source_marks made;
  storage::byte_reader in{text};
  while (!in.at_end() && in.ok()) {
    auto name = std::string{in.string()};
    auto value = std::string{in.string()};
    if (in.ok())
      made.insert_or_assign(std::move(name), std::move(value));
  }
  return made;
}

void update(source_marks& marks, const source_marks& news) {
  for (const auto& [name, value] : news) {
    if (value.empty())
      marks.erase(name);
    else
      marks.insert_or_assign(name, value);
  }
}

} // namespace eventd::actors
