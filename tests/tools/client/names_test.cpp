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

TEST_CASE("only a missing or forbidden candidate is passed over",
          "[tools][client]") {
  auto all = tools::parse_name("a", {}, tools::log_kinds).value();
  for (auto code : {ec::not_found, ec::forbidden, ec::timeout}) {
    auto found = tools::first_found(all, [code](const tools::object_ref& x) {
      return x.plural == "queues" ? result<void>{} : failure{code, "no"};
    });
    CHECK(found.has_value() == (code != ec::timeout));
  }
}
