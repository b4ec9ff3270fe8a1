// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the newer figures of a `subscription_status` travel between nodes.

#include <array>

#include "actors/protocol/messages.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr auto newer_counts = std::to_array(
  {&subscription_status::filter_passed, &subscription_status::filter_rejected,
   &subscription_status::failed, &subscription_status::failed_lacking,
   &subscription_status::failures_in_row});

} // namespace

/// The lines are: the channel, the errors of the filter, `newer_counts`, the
/// last status, and the last error of the filter.
std::string channel_with_figures(const subscription_status& x) {
  auto text = x.channel + '\n' + std::to_string(x.filter_errors);
  for (auto count : newer_counts)
    text += '\n' + std::to_string(x.*count);
  text += '\n' + std::to_string(x.last_status);
  if (!x.filter_error.empty())
    return text + '\n' + x.filter_error;
  while (text.ends_with("\n0"))
    text.resize(text.size() - 2);
  return text;
}

void read_channel_with_figures(std::string_view text, subscription_status& x) {
  auto number
    = [&text] { return parse_number(take_word(text, '\n')).value_or(0); };
  x.channel = take_word(text, '\n');
  x.filter_errors = number();
  for (auto count : newer_counts)
    x.*count = number();
  x.last_status = static_cast<int32_t>(number());
  x.filter_error = text;
}

void remove_new_figures(subscription_status& x) {
  for (auto count : newer_counts)
    x.*count = 0;
  x.last_status = 0;
  x.filter_error.clear();
}

} // namespace eventd::actors
