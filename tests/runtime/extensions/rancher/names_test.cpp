// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/names.hpp"

#include <set>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/words.hpp"

namespace eventd::runtime::rancher {

TEST_CASE("each Rancher handler and agent has a group of its own",
          "[rancher]") {
  CHECK(read_name("a.b;handler=h").value().group == "h");
  CHECK(read_name("a.b;agent=5").value().group == "agent-5");
  CHECK(read_name("a.b;account=5").value().group.empty());
  std::set<std::string> groups{"agent-5"};
  for (const auto& handler :
       std::vector<std::string>{"h", "H", "a_b", "a.b", "-", "agent-5",
                                std::string(56, 'x'), std::string(200, 'x')}) {
    auto group = read_name("a;handler=" + handler).value().group;
    CHECK(is_label(channel_for(group)));
    CHECK(groups.insert(group).second);
  }
  for (const auto* bad :
       {"", ";handler=h", "a;handler=", "a;agent", "a b", "a["})
    CHECK_FALSE(read_name(bad).has_value());
}

TEST_CASE("a Rancher subscriber sees suffixes unless it gives an agentId",
          "[rancher]") {
  auto wanted = [](const char* query) {
    return read_wanted(read_parameters(query).value()).value();
  };
  auto handler = wanted("eventNames=a.*%3Bhandler%3Dh&eventNames=b");
  CHECK(name_among(handler.at("h"), "a.x") == "a.x;handler=h");
  CHECK_FALSE(name_among(handler.at("h"), "b"));
  CHECK(name_among(handler.at(""), "b") == "b");
  auto agent = wanted("agentId=1a5&eventNames=a;agent=6");
  CHECK(name_among(agent.at("agent-5"), "a") == "a");
  CHECK_FALSE(read_wanted({}).has_value());
  CHECK_FALSE(read_parameters("a=%z").has_value());
}

TEST_CASE("the name of a Rancher reply leads back to its job", "[rancher]") {
  auto x = read_reply_name(reply_name({"1a5/h", "f00", 7}));
  REQUIRE(x);
  CHECK(x->group == "1a5/h");
  CHECK(x->token == "f00");
  CHECK(x->id_hash == 7);
  for (const auto* other : {"reply.123", "reply.t.x.a.b", "reply.t.1.a.b/c"})
    CHECK_FALSE(read_reply_name(other));
}

} // namespace eventd::runtime::rancher
