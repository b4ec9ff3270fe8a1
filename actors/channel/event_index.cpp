// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/event_index.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// The most attributes in one interest. The filter itself checks the others.
constexpr size_t interest_names_max = 4;
/// The most combinations of their values. An attribute that would add more is
/// left out.
constexpr size_t interest_keys_max = 32;

/// A collision only makes a filter check an event that it does not want.
uint64_t with_attribute(uint64_t key, std::string_view name,
                        std::string_view value) {
  constexpr uint64_t prime = 1'099'511'628'211;
  std::hash<std::string_view> hash;
  return (key * prime + hash(name)) * prime + hash(value);
}

} // namespace

bool may_fail_without(const event_filter& filter, const std::string& name) {
  return name != "id" && name != "source" && name != "type"
         && filter.text().find("EXISTS " + name + ' ')
              == std::string_view::npos;
}

std::shared_ptr<const event_interest> interest_of(const event_filter& filter) {
  auto required = filter.required_attributes();
  if (required.empty())
    return nullptr;
  std::ranges::sort(required, {}, &required_attribute::name);
  required.resize(std::min(required.size(), interest_names_max));
  auto interest = std::make_shared<event_interest>();
  auto& keys = interest->keys;
  keys.push_back(0);
  for (auto& [name, values] : required) {
    if (may_fail_without(filter, name) && !values.front().empty())
      values.emplace_back();
    if (keys.size() * values.size() > interest_keys_max)
      continue;
    interest->names.push_back(name);
    for (auto key : std::exchange(keys, {}))
      for (const auto& value : values)
        keys.push_back(with_attribute(key, name, value));
  }
  return interest->names.empty() ? nullptr : interest;
}

void event_index::reset(log_offset end) {
  *this = {};
  end_ = end;
}

bool event_index::keep(const event_interest& wanted, int64_t now_ms) {
  auto is_new = [this](uint64_t key) { return !places_.contains(key); };
  if ((shapes_.size() >= index_shapes_max && !shapes_.contains(wanted.names))
      || (places_.size() >= index_keys_max
          && std::ranges::any_of(wanted.keys, is_new)))
    return false;
  shapes_[wanted.names] = now_ms;
  for (auto key : wanted.keys)
    places_.try_emplace(key, places{end_, {}}).first->second.kept_ms = now_ms;
  return true;
}

void event_index::expire(int64_t before_ms) {
  std::erase_if(shapes_, [=](const auto& x) { return x.second < before_ms; });
  std::erase_if(places_,
                [=](const auto& x) { return x.second.kept_ms < before_ms; });
}

void event_index::add(const event_batch& events, std::vector<uint64_t>& hits) {
  EVENTD_ASSERT(events.first_offset == end_);
  for (size_t i = 0; i < events.size(); ++i, ++end_) {
    auto event = events[i];
    for (const auto& [names, kept_ms] : shapes_) {
      uint64_t key = 0;
      for (const auto& name : names)
        key
          = with_attribute(key, name, attribute_text(event, name).value_or(""));
      auto found = places_.find(key);
      if (found == places_.end())
        continue;
      auto& offsets = found->second.offsets;
      if (offsets.empty() || offsets.back() < events.first_offset)
        hits.push_back(key);
      if (offsets.size() == index_offsets_max) {
        offsets.erase(offsets.begin(), offsets.begin() + index_offsets_max / 2);
        found->second.since = offsets.front();
      }
      offsets.push_back(end_);
    }
  }
}

/// Returns null if some candidates from `from` on may be missing.
const std::vector<log_offset>* event_index::known(uint64_t key,
                                                  log_offset from) const {
  auto found = places_.find(key);
  return found == places_.end() || from < found->second.since
           ? nullptr
           : &found->second.offsets;
}

log_offset event_index::first(const event_interest& wanted,
                              log_offset from) const {
  auto least = std::max(from, end_);
  for (auto key : wanted.keys) {
    const auto* offsets = known(key, from);
    if (!offsets)
      return from;
    auto at = std::lower_bound(offsets->begin(), offsets->end(), from);
    if (at != offsets->end())
      least = std::min(least, *at);
  }
  return least;
}

uint32_t event_index::span(const event_interest& wanted, log_offset from,
                           uint32_t count) const {
  auto end = from;
  for (auto key : wanted.keys) {
    const auto* offsets = known(key, from);
    if (!offsets)
      return count;
    auto at = std::lower_bound(offsets->begin(), offsets->end(), from + count);
    if (at != offsets->begin())
      end = std::max(end, *std::prev(at) + 1);
  }
  return static_cast<uint32_t>(end - from);
}

} // namespace eventd::actors
