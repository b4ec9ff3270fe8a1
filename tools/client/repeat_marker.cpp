// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/repeat_marker.hpp"

#include <utility>

#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::tools {

repeat_marker::slot& repeat_marker::slot_of(uint64_t key) {
  for (auto i = key;; ++i)
    if (auto& found = slots_[i & (slots_.size() - 1)];
        found.key == key || found.key == 0)
      return found;
}

bool repeat_marker::make_room() {
  if (used_ < slots_.size() / 4 * 3)
    return true;
  if (slots_.size() >= slots_max_)
    return false;
  for (auto old : std::exchange(slots_, std::vector<slot>(2 * slots_.size())))
    if (old.key != 0)
      slot_of(old.key) = old;
  return true;
}

void repeat_marker::look_at(std::string& event, const server_marks& marks) {
  // The server writes id and source first. No string has a bare quote.
  auto key_end = event.find(R"(,"type":)");
  if (!marks.offset || key_end == std::string::npos
      || !event.starts_with(R"({"specversion":"1.0","id":)")
      || event.find(R"(,"source":)") > key_end)
    return;
  auto key = std::hash<std::string_view>{}({event.data(), key_end});
  key += key == 0 ? 1 : 0;
  auto time = static_cast<uint64_t>(parse_rfc3339(marks.time).value_or(0));
  auto place = (time << 20U) + *marks.offset + 1;
  // Nobody publishes the original of a dead letter, so each can have a mark. It
  // then makes no difference which others are in the range.
  auto attributes
    = std::string_view{event}.substr(0, event.find(R"(,"data":)"));
  auto is_dead_letter
    = attributes.find(R"(,"eventddeadoffset":)") != attributes.npos;
  if (!is_dead_letter && slot_of(key).key == 0 && make_room()) {
    slot_of(key) = {key, place};
    ++used_;
  }
  if (slot_of(key).place == place)
    return;
  event.insert(key_end, ",\""
                          + std::string{runtime::cloudevents::repeat_extension}
                          + "\":\"" + std::to_string(place) + '"');
}

} // namespace eventd::tools
