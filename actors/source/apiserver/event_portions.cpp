// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/event_portions.hpp"

#include <utility>

namespace eventd::actors {

namespace {

size_t bytes_of(const source_event& event) {
  auto n = event.id.size() + event.source.size() + event.type.size()
           + event.data.size();
  for (const auto& [name, value] : event.attributes)
    n += name.size() + value.size();
  return n;
}

} // namespace

void event_portions::prepare(const source_event& next,
                             watch_position& position) {
  if (open_.events.size() == emitted_events_max
      || bytes_ + bytes_of(next) > emitted_bytes_max)
    end(position);
}

void event_portions::add(source_event next) {
  bytes_ += bytes_of(next);
  open_.events.push_back(std::move(next));
}

void event_portions::end(watch_position& position, bool only_marks) {
  if (open_.events.empty() && !only_marks)
    return;
  open_.marks = position.take_marks();
  ready_.push_back(std::exchange(open_, {}));
  bytes_ = 0;
}

std::optional<emit_events> event_portions::take() {
  if (ready_.empty())
    return {};
  auto next = std::move(ready_.front());
  ready_.pop_front();
  return next;
}

} // namespace eventd::actors
