// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/backlog.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/protocol/messages.hpp"

namespace eventd::actors {

TEST_CASE("a backlog reaches only the nodes that can read it", "[backlog]") {
  subscription_status x;
  x.channel = "orders";
  x.filter_error = "offset 1:\nno";
  auto without = channel_with_figures(x);
  x.oldest.pending = 3;
  x.oldest.message = "a b\n";
  subscription_status back;
  read_channel_with_figures(channel_with_figures(x), back);
  CHECK(back.oldest.pending == 3);
  CHECK(back.oldest.message == x.oldest.message);
  CHECK(channel_with_figures(back) == channel_with_figures(x));
  remove_new_figures(x, backlog_protocol - 1);
  CHECK(channel_with_figures(x) == without);
}

TEST_CASE("a reason of a newer node has a name", "[backlog]") {
  CHECK(words_of(wait_reason::damaged).name == "Damaged");
  CHECK(words_of(wait_reason{200}).name == "Unavailable");
}

} // namespace eventd::actors
