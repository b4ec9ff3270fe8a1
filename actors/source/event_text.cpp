// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/event_text.hpp"

#include <memory>

#include "actors/channel/lineage.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

void write(std::string& out, const source_event& event,
           std::span<const std::pair<std::string, std::string>> overrides,
           std::string_view position) {
  std::vector<attribute_view> all;
  auto add = [&all](std::string_view name, std::string_view value) {
    all.push_back({name, value, attribute_type::string, {}});
  };
  auto is_new = event.original.empty();
  auto old = is_new ? event_view{} : event.original[0];
  if (is_new) {
    all.reserve(4 + event.attributes.size() + overrides.size());
    add("id", event.id);
    add("source", event.source);
    add("type", event.type);
  } else {
    all = old.attributes();
  }
  for (const auto& [name, value] : event.attributes)
    add(name, value);
  for (const auto& own : overrides) {
    std::erase_if(all, [&](const auto& x) { return x.name == own.first; });
    add(own.first, own.second);
  }
  std::string memory;
  if (is_new)
    add_digest(event.digest, all, memory);
  else
    for (const auto& header : old.headers())
      all.push_back(header);
  for (const auto& [name, value] : event.headers)
    all.push_back({name, value, attribute_type::header, {}});
  if (!position.empty())
    all.push_back({position_header, position, attribute_type::header, {}});
  event_writer writer{out, is_new ? spec_version::v1_0 : old.version(),
                      is_new ? event.kind : old.kind(), all.size()};
  for (const auto& each : all)
    writer.attribute(each);
  writer.data(is_new ? std::string_view{event.data} : old.data());
}

} // namespace

event_batch
to_batch(std::span<const source_event> events,
         std::span<const std::pair<std::string, std::string>> overrides,
         std::string_view position) {
  // An estimate, which only serves to avoid reallocations.
  constexpr size_t usual_attribute_bytes = 256;
  auto bytes = std::make_shared<std::string>();
  auto size = position.size();
  for (const auto& event : events)
    size += event.data.size() + usual_attribute_bytes;
  if (events.size() > 1)
    bytes->reserve(size);
  for (size_t i = 0; i < events.size(); ++i)
    write(*bytes, events[i], overrides,
          i + 1 == events.size() ? position : std::string_view{});
  auto batch = event_batch::reopen(bytes, /*position=*/0,
                                   static_cast<uint32_t>(events.size()));
  return batch ? std::move(*batch) : event_batch{};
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
  source_marks marks;
  storage::byte_reader in{text};
  while (!in.at_end() && in.ok()) {
    auto name = std::string{in.string()};
    auto value = std::string{in.string()};
    if (in.ok())
      marks.insert_or_assign(std::move(name), std::move(value));
  }
  return marks;
}

void update(source_marks& marks, const source_marks& changes) {
  for (const auto& [name, value] : changes) {
    if (value.empty())
      marks.erase(name);
    else
      marks.insert_or_assign(name, value);
  }
}

} // namespace eventd::actors
