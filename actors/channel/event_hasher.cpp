// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/event_hasher.hpp"

#include <algorithm>

#include "actors/channel/event_index.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/channel/timer_mark.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// Returns the start of an `event_cause` that names the event: its offset and
/// time, each followed by a space.
std::string_view causing_event_of(const event_view& event) {
  auto header = event.find_header(cause_header);
  if (!header)
    return {};
  auto text = header->value;
  return text.substr(0, text.find(' ', text.find(' ') + 1) + 1);
}

} // namespace

void event_hasher::add_rows(const event_batch& events,
                            storage::index_run& run) const {
  using enum storage::column;
  EVENTD_ASSERT(events.first_offset == run.end());
  storage::index_row row;
  row.set_times(events.logged_at, events.stored_at);
  std::string_view last_type;
  for (size_t i = 0; i < events.size(); ++i) {
    auto event = events[i];
    if (event.is_blank()) {
      run.rows.emplace_back().set_times(events.logged_at, events.stored_at);
      continue;
    }
    auto print = fingerprint_of(event, secret_);
    row[key_low] = print.low;
    row[key_middle] = print.middle;
    row[key_high] = print.high;
    print = has_timer_mark(event) ? plain_fingerprint_of(event, secret_)
                                  : fingerprint{};
    row[alias_low] = print.low;
    row[alias_middle] = print.middle;
    row[alias_high] = print.high;
    row[id] = short_hash(event.id());
    auto about = event.find("subject");
    row[subject] = about ? short_hash(about->value) : 0;
    if (std::exchange(last_type, event.type()) != event.type())
      row[type] = short_hash(event.type());
    row[cause] = short_hash(causing_event_of(event));
    run.rows.push_back(row);
  }
  run.event_bytes += events.records().size();
}

std::shared_ptr<const event_lookup> lookup_of(const event_filter& filter,
                                              bool counts_errors) {
  using enum storage::column;
  auto required = filter.required_attributes();
  event_lookup lookup;
  for (const auto& [name, attribute] :
       {std::pair{"id", id}, {"subject", subject}, {"type", type}}) {
    auto found = std::ranges::find(required, name, &required_attribute::name);
    if (found == required.end())
      continue;
    if (counts_errors && may_fail_without(filter, name))
      found->values.emplace_back();
    lookup.terms.push_back({attribute, std::move(found->values)});
  }
  if (lookup.terms.empty())
    return nullptr;
  return std::make_shared<const event_lookup>(std::move(lookup));
}

std::shared_ptr<const event_lookup> lookup_of(storage::column attribute,
                                              std::string value) {
  return std::make_shared<const event_lookup>(
    event_lookup{{{attribute, {std::move(value)}}}});
}

} // namespace eventd::actors
