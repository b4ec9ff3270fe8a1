// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/names.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/kind/queues/queues.hpp"

using namespace eventd;

TEST_CASE("the first word of a name is a namespace before it is a kind",
          "[tools][client]") {
  auto meanings = [](const char* text, const tools::name_scope& scope = {}) {
    std::string out;
    if (auto all = tools::parse_name(text, scope, tools::log_kinds))
      for (const auto& x : *all)
        out += x.channel().text() + ' ';
    return out;
  };
  CHECK(meanings("a") == "default/a default/queues/a ");
  CHECK(meanings("a", {"n", "k"}) == "n/a n/queues/a ");
  CHECK(meanings("n/a", {"", "k"}) == "n/a n/queues/a ");
  CHECK(meanings("broker/a", {"", "k"})
        == "broker/a broker/queues/a k/brokers/a ");
  CHECK(meanings("broker/a", {"n"}) == "n/brokers/a ");
  CHECK(meanings("n/kafkachannels/a") == "n/a ");
  CHECK(meanings("Queue.eventd.dev/a") == "default/queues/a ");
  CHECK(meanings("n/queue/a/b")
        == "n/queues/" + actors::object_name_for("a/b") + ' ');
  for (auto wrong : {"", "/", "n/", "/a", "other/a", "n/groups/a",
                     "n/brokers/a?b", "n/queues/"})
    CHECK(meanings(wrong, {"n"}).empty());
}

TEST_CASE("a queue stands in only for a channel that is missing",
          "[tools][client]") {
  auto finds_last = [](const char* text, ec of_others) {
    auto all = tools::parse_name(text, {}, tools::log_kinds).value();
    auto attempt = [&](const tools::object_ref& x) {
      return &x == &all.back() ? result<void>{} : failure{of_others, "no"};
    };
    return tools::first_found(all, attempt).has_value();
  };
  CHECK(finds_last("a", ec::not_found));
  CHECK_FALSE(finds_last("a", ec::forbidden));
  CHECK(finds_last("queue/a", ec::forbidden));
  CHECK_FALSE(finds_last("queue/a", ec::timeout));
}
