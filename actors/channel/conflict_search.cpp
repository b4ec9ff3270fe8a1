// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/conflict_search.hpp"

#include <algorithm>
#include <map>

#include "actors/channel/event_hasher.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// Returns none if an event has no subject.
std::vector<std::string_view> sorted_subjects(const event_batch& events) {
  std::vector<std::string_view> subjects(events.size());
  for (size_t i = 0; i < events.size(); ++i)
    subjects[i] = subject_of(events[i]);
  std::ranges::sort(subjects);
  subjects.erase(std::unique(subjects.begin(), subjects.end()), subjects.end());
  if (subjects.front().empty())
    subjects.clear();
  return subjects;
}

/// Returns a lookup that selects `own` too, which the filter may not match.
std::shared_ptr<const event_lookup> lookup_with(const event_filter& filter,
                                                const event_view& own) {
  using enum storage::column;
  auto narrow = lookup_of(filter);
  if (!narrow)
    return nullptr;
  auto wide = std::make_shared<event_lookup>(*narrow);
  for (auto& [attribute, values] : wide->terms)
    values.emplace_back(attribute == id     ? own.id()
                        : attribute == type ? own.type()
                                            : subject_of(own));
  return wide;
}

/// Leaves out the attributes that a client may set anew for each attempt.
std::map<std::string_view, std::string_view>
lasting_attributes(const event_view& event) {
  std::map<std::string_view, std::string_view> lasting;
  for (const auto& attribute : event.attributes())
    lasting.emplace(attribute.name, attribute.value);
  for (const auto* name :
       {"time", "traceparent", "tracestate", "datacontenttype"})
    lasting.erase(name);
  return lasting;
}

} // namespace

conflict_search::conflict_search(event_batch request, log_offset from,
                                 std::optional<event_filter> filter)
  : request_(std::move(request)), filter_(filter.value_or(event_filter{})),
    next_(from) {
  EVENTD_ASSERT(!request_.empty());
  if (filter) {
    lookup_ = lookup_with(*filter, request_[0]);
    return;
  }
  subjects_ = sorted_subjects(request_);
  if (!subjects_.empty())
    lookup_ = std::make_shared<const event_lookup>(event_lookup{
      {{storage::column::subject, {subjects_.begin(), subjects_.end()}}}});
}

std::optional<filter_job>
conflict_search::look_at(const std::vector<event_batch>& batches,
                         log_offset end) {
  for (const auto& batch : batches) {
    // The lookup may have left out some of the request's own events.
    if (is_over_ || (own_events_ > 0 && batch.first_offset > next_))
      return {};
    for (next_ = std::max(next_, batch.first_offset);
         !is_over_ && next_ < batch.end_offset(); next_ = next_ + 1)
      if (!look_at(batch[next_ - batch.first_offset]))
        return filter_.job_for(batches, next_);
  }
  if (!hit_)
    next_ = std::max(next_, end);
  return {};
}

bool conflict_search::look_at(const event_view& event) {
  auto is_own = is_next_own(event);
  if (!hit_) {
    auto verdict = filter_.verdict(event, next_);
    if (!verdict)
      return false;
    is_conflict_ = subjects_.empty()
                     ? *verdict == filter_verdict::match
                     : std::ranges::binary_search(subjects_, subject_of(event));
    if (*verdict == filter_verdict::error && !is_own
        && !filter_.rules_out(event))
      problem_ = filter_.problem(event, next_);
    else if (!is_conflict_ && !is_own)
      return true;
    hit_ = next_;
  }
  own_events_ += is_own ? 1 : 0;
  is_over_ = !is_own || is_retry();
  return true;
}

/// The id is not enough: two writers may both make it from the next version.
/// Their events may differ only in an extension, so those count here too.
bool conflict_search::is_next_own(const event_view& event) const {
  auto own = request_[own_events_];
  return event.id() == own.id() && have_same_content(event, own)
         && lasting_attributes(event) == lasting_attributes(own);
}

} // namespace eventd::actors
