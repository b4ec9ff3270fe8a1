// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/resolver.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/base/net/name_server.hpp"

using namespace eventd;
using namespace eventd::runtime;
using namespace std::chrono_literals;

namespace {

using lookup = result<resolver::addresses>;

/// A resolver that asks only our own name server, and its callers.
struct resolver_fixture {
  /// Asks, and does not wait.
  std::shared_ptr<std::optional<lookup>>
  ask(const std::string& name, std::chrono::milliseconds patience = 10s) {
    auto out = std::make_shared<std::optional<lookup>>();
    net::co_spawn(
      context,
      [this, name, patience, out]() -> task<> {
        *out = co_await names.find(name, resolver::clock::now() + patience);
      },
      net::detached);
    return out;
  }

  lookup wait(const std::shared_ptr<std::optional<lookup>>& x) {
    context.restart();
    while (!*x && context.run_one_for(10s) > 0) {
    }
    REQUIRE(x->has_value());
    return **x;
  }

  /// Returns the addresses, with spaces between them.
  std::string find(const std::string& name) {
    auto found = wait(ask(name));
    if (!found)
      return std::string{name_of(found.error().code)};
    std::string out;
    for (const auto& x : *found)
      out += (out.empty() ? "" : " ") + x.to_string();
    return out;
  }

  tests::name_server server{{{"four.test", {{"192.0.2.4"}, {}}},
                             {"six.test", {{}, {"2001:db8::6"}}},
                             {"both.test", {{"192.0.2.7"}, {"2001:db8::7"}}},
                             {"empty.test", {}},
                             {"slow.test", {{}, {}, true}},
                             {"slow2.test", {{}, {}, true}}}};
  net::io_context context{1};
  resolver names{context, server.address()};
};

} // namespace

TEST_CASE("a name is found by both kinds of address", "[gateway][resolver]") {
  resolver_fixture x;
  CHECK(x.find("four.test") == "192.0.2.4");
  CHECK(x.find("six.test") == "2001:db8::6");
  auto both = x.find("both.test");
  CHECK(both.find("192.0.2.7") != std::string::npos);
  CHECK(both.find("2001:db8::7") != std::string::npos);
  CHECK(x.find("empty.test") == "unreachable");
  CHECK(x.find("unknown.test") == "unreachable");
  CHECK(x.names.lookups() == 0);
}

TEST_CASE("an address and localhost are asked of nobody",
          "[gateway][resolver]") {
  resolver_fixture x;
  CHECK(x.find("192.0.2.1") == "192.0.2.1");
  CHECK(x.find("2001:db8::1") == "2001:db8::1");
  CHECK(x.find("LocalHost") == "127.0.0.1 ::1");
  CHECK(x.server.asked("localhost") == 0);
}

TEST_CASE("a lookup does not wait for one that gets no answer",
          "[gateway][resolver]") {
  resolver_fixture x;
  auto slow = x.ask("slow.test");
  auto slow2 = x.ask("slow2.test");
  auto begin = resolver::clock::now();
  for (int i = 0; i < 20; ++i)
    CHECK(x.find("four.test") == "192.0.2.4");
  CHECK(resolver::clock::now() - begin < 1s);
  CHECK_FALSE(slow->has_value());
  CHECK(x.names.lookups() == 2);
}

TEST_CASE("who asks for the same name shares a lookup, and each leaves in its "
          "own time",
          "[gateway][resolver]") {
  resolver_fixture x;
  auto patient = x.ask("slow.test", 400ms);
  auto hasty = x.ask("slow.test", 50ms);
  CHECK(x.wait(hasty).error() == ec::timeout);
  CHECK_FALSE(patient->has_value());
  CHECK(x.wait(patient).error() == ec::timeout);
  CHECK(x.server.asked("slow.test") == 1);
  CHECK(x.names.lookups() == 1);
}

TEST_CASE("a resolver that closes ends what is under way",
          "[gateway][resolver]") {
  resolver_fixture x;
  auto slow = x.ask("slow.test");
  x.find("four.test");
  REQUIRE(x.names.lookups() == 1);
  x.names.close();
  CHECK(x.wait(slow).error() == ec::unreachable);
  CHECK(x.names.lookups() == 0);
  CHECK(x.find("four.test") == "unreachable");
}

TEST_CASE("past the bound a new name is refused, and a known one is shared",
          "[gateway][resolver]") {
  resolver_fixture x;
  std::map<std::string, tests::name_server::host> silent;
  auto name = [](size_t i) { return "s" + std::to_string(i) + ".test"; };
  for (size_t i = 0; i < lookups_max; ++i)
    silent[name(i)].silent = true;
  tests::name_server server{silent};
  resolver names{x.context, server.address()};
  std::vector<std::shared_ptr<std::optional<lookup>>> waiting;
  auto ask = [&](const std::string& host) {
    waiting.push_back(std::make_shared<std::optional<lookup>>());
    net::co_spawn(
      x.context,
      [&names, host, out = waiting.back()]() -> task<> {
        *out = co_await names.find(host, resolver::clock::now() + 300ms);
      },
      net::detached);
    return waiting.back();
  };
  for (size_t i = 0; i < lookups_max; ++i)
    ask(name(i));
  CHECK(x.wait(ask("new.test")).error() == ec::overloaded);
  CHECK(x.wait(ask(name(0))).error() == ec::timeout);
  CHECK(names.lookups() == lookups_max);
}
