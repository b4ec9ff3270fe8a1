// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the newer figures of a `subscription_status` travel between nodes.

#include <array>

#include "actors/protocol/inquiry.hpp"
#include "actors/protocol/messages.hpp"
#include "actors/protocol/named_fields.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

void each_field(auto& f, backlog& x) {
  f("pending", x.pending);
  f("retrying", x.retrying);
  f("status", x.retry_status);
  f("reason", x.reason);
  f("block", x.block);
  f("since", x.since_ms);
  f("late", x.is_late);
  f("message", x.message);
  f("lost", x.lost);
  f("loss", x.loss);
  f("unwanted", x.counts_unwanted);
  f("at", x.lost_ms);
  f("losing", x.is_losing);
  f("filter", x.filter_fails);
}

namespace {

constexpr auto newer_counts = std::to_array(
  {&subscription_status::filter_passed, &subscription_status::filter_rejected,
   &subscription_status::failed, &subscription_status::failed_lacking,
   &subscription_status::failures_in_row});

/// The lines are: the channel, the errors of the filter, `newer_counts`, the
/// last status, and the last error of the filter.
std::string figures_as_lines(const subscription_status& x) {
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

} // namespace

/// A backlog comes first, after a zero byte and its length.
std::string channel_with_figures(const subscription_status& x) {
  auto fields = to_fields(x.oldest);
  if (fields.empty())
    return figures_as_lines(x);
  return '\0' + std::to_string(fields.size()) + ' ' + fields
         + figures_as_lines(x);
}

void read_channel_with_figures(std::string_view text, subscription_status& x) {
  if (text.starts_with('\0')) {
    auto size = parse_number(take_word(text).substr(1)).value_or(0);
    auto fields = text.substr(0, size);
    text.remove_prefix(fields.size());
    x.oldest = {};
    if (!from_fields(fields, x.oldest))
      x.oldest = {};
  }
  auto number
    = [&text] { return parse_number(take_word(text, '\n')).value_or(0); };
  x.channel = take_word(text, '\n');
  x.filter_errors = number();
  for (auto count : newer_counts)
    x.*count = number();
  x.last_status = static_cast<int32_t>(number());
  x.filter_error = text;
}

void remove_new_figures(subscription_status& x, uint32_t version) {
  if (version < backlog_protocol)
    x.oldest = {};
  if (version >= inquiries_protocol)
    return;
  for (auto count : newer_counts)
    x.*count = 0;
  x.last_status = 0;
  x.filter_error.clear();
}

} // namespace eventd::actors
