// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/link/older_nodes.hpp"

#include <array>
#include <string>
#include <utility>

#include "actors/protocol/inquiry.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr auto counts_of_version_4 = std::to_array(
  {&subscription_status::filter_passed, &subscription_status::filter_rejected,
   &subscription_status::failed, &subscription_status::failed_lacking,
   &subscription_status::failures_in_row});

} // namespace

/// The figures follow the name of the channel, one on each line, without the
/// zeros at the end. Version 3 knows only the first. Versions 1 and 2 never see
/// it, because filters are refused while they are members.
void for_older_node(subscription_status& x, uint32_t version) {
  auto& text = x.channel;
  text += '\n' + std::to_string(x.filter_errors);
  if (version >= inquiries_protocol) {
    for (auto count : counts_of_version_4)
      text += '\n' + std::to_string(x.*count);
    text += '\n' + std::to_string(x.last_status);
    if (!x.filter_error.empty()) {
      text += '\n' + x.filter_error;
      return;
    }
  }
  while (text.ends_with("\n0"))
    text.resize(text.size() - 2);
}

void from_older_node(subscription_status& x) {
  auto lines = std::move(x.channel);
  std::string_view text = lines;
  auto number
    = [&text] { return parse_number(take_word(text, '\n')).value_or(0); };
  x.channel = take_word(text, '\n');
  x.filter_errors = number();
  for (auto count : counts_of_version_4)
    x.*count = number();
  x.last_status = static_cast<int32_t>(number());
  x.filter_error = text;
}

} // namespace eventd::actors
