// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/inquiry.hpp"

#include <array>

#include "actors/base/text/named_fields.hpp"

namespace eventd::actors {

namespace {

struct failed_page {
  uint64_t format = 0;
  std::vector<failed_event> events;
};

void each_field(auto& f, failed_page& x) {
  f("format", x.format);
  f("e", x.events);
}

} // namespace

std::string_view word_of(event_state x) {
  constexpr auto words = std::to_array<std::string_view>(
    {"unknown", "before-start", "filtered", "waiting", "retrying", "delivered",
     "failed", "skipped"});
  auto i = static_cast<size_t>(x);
  return words[i < words.size() ? i : 0];
}

std::string encode_failed_events(std::vector<failed_event> all) {
  for (auto i = all.size(); i > 1; --i)
    if (all[i - 1].cause == all[i - 2].cause)
      all[i - 1].cause = {};
  return to_fields(failed_page{1, std::move(all)});
}

result<std::vector<failed_event>> decode_failed_events(std::string_view text) {
  failed_page page;
  if (!from_fields(text, page) || page.format != 1)
    return failure{ec::corrupt_record,
                   "a part of the list of failed events cannot be read"};
  auto& all = page.events;
  for (size_t i = 1; i < all.size(); ++i)
    if (all[i].cause.runs.empty())
      all[i].cause = all[i - 1].cause;
  return std::move(all);
}

} // namespace eventd::actors
