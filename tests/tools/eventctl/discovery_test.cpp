// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/discovery.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/eventctl/command.hpp"

using namespace eventd;
using eventctl::discovery;

namespace {

/// Returns the paths of the kinds that the words select, one per line.
std::string paths_of(discovery& kinds, std::string_view words) {
  auto found = kinds.find(words);
  if (!found)
    return "refused: " + found.error().detail;
  std::string out;
  for (auto& x : *found)
    out += x.path("") + "\n";
  return out;
}

} // namespace

TEST_CASE("a kind is found by the words that the server knows",
          "[eventctl][discovery]") {
  auto server = tests::api_server({});
  tools::http_client client{server.address()};
  discovery kinds{client};
  const std::string first = "/apis/messaging.knative.dev/v1/channels\n";
  const std::string old = "/apis/eventing.knative.dev/v1alpha1/channels\n";
  const std::string secrets = "/api/v1/secrets\n";
  const std::string in_memory
    = "/apis/messaging.knative.dev/v1/inmemorychannels\n";
  struct row {
    const char* words;
    std::string paths;
  };
  for (auto& [words, paths] : std::vector<row>{
         {"ch", first},
         {"Channel", first},
         {"channels.messaging.knative.dev", first},
         {"channels.eventing.knative.dev", old},
         {"ch.v1.messaging.knative.dev", first},
         {"secret", secrets},
         {"secrets,imc,channels", secrets + in_memory + first},
         {"all", first + in_memory},
         {"chanel", "refused: 'chanel' is not a kind: namespaces, events, "
                    "secrets, channels, inmemorychannels"},
         {"secrets.messaging.knative.dev",
          "refused: 'secrets.messaging.knative.dev' is not a kind: "
          "namespaces, events, secrets, channels, inmemorychannels"},
         {"secrets,", "refused: '' is not a kind: namespaces, events, "
                      "secrets, channels, inmemorychannels"},
       }) {
    INFO(words);
    CHECK(paths_of(kinds, words) == paths);
  }
  // One request for the groups, and one for each of three versions.
  CHECK(server.seen().size() == 4);
}

TEST_CASE("only the group of a common kind is asked", "[eventctl][discovery]") {
  auto server = tests::api_server({});
  tools::http_client client{server.address()};
  discovery kinds{client};
  REQUIRE(
    kinds.find_manifest("messaging.knative.dev/v1", "Channel").has_value());
  CHECK(server.seen()
        == std::vector<std::string>{"GET /apis",
                                    "GET /apis/messaging.knative.dev/v1"});
}

TEST_CASE("a manifest of a kind that the server lacks is not found",
          "[eventctl][discovery]") {
  auto server = tests::api_server({});
  tools::http_client client{server.address()};
  discovery kinds{client};
  auto kind = kinds.find_manifest("messaging.knative.dev/v1", "Secret");
  REQUIRE_FALSE(kind.has_value());
  CHECK(kind.error() == ec::not_found);
  CHECK(kind.error().field == "kind");
  CHECK(kind.error().detail.find("only Channel, InMemoryChannel")
        != std::string::npos);
  auto version = kinds.find_manifest("v2", "Secret");
  REQUIRE_FALSE(version.has_value());
  CHECK(version.error().field == "apiVersion");
}

TEST_CASE("a server without discovery has the first two kinds",
          "[eventctl][discovery]") {
  auto server = tests::answering(404, "");
  tools::http_client client{server.address()};
  discovery kinds{client};
  CHECK(paths_of(kinds, "ch,sub")
        == "/apis/messaging.knative.dev/v1/channels\n"
           "/apis/messaging.knative.dev/v1/subscriptions\n");
  CHECK(paths_of(kinds, "secrets")
        == "refused: 'secrets' is not a kind: channels, subscriptions");
  CHECK_FALSE(*kinds.has_tables());
  CHECK(server.seen().size() == 1);
}

TEST_CASE("a failing server is not mistaken for one without discovery",
          "[eventctl][discovery]") {
  auto server = tests::answering(503, "");
  tools::http_client client{server.address()};
  CHECK(discovery{client}.find("ch").error() == ec::shutting_down);
}

TEST_CASE("objects are named in two ways, and in one at a time",
          "[eventctl][discovery]") {
  auto server = tests::api_server({});
  tools::http_client client{server.address()};
  discovery kinds{client};
  auto names = [&](const std::vector<std::string>& words) {
    auto all = kinds.targets(words, {});
    std::string out;
    if (!all)
      return "refused: " + all.error().detail;
    for (auto& x : *all)
      out += x.kind.singular + ":" + (x.ns == "default" ? "" : x.ns + "/")
             + x.name + " ";
    return out;
  };
  CHECK(names({"ch"}) == "channel: ");
  CHECK(names({"ch", "a", "b"}) == "channel:a channel:b ");
  CHECK(names({"ch/a", "secret/b"}) == "channel:a secret:b ");
  CHECK(names({"channel.messaging.knative.dev/a"}) == "channel:a ");
  CHECK(names({"ch/a", "b"}).starts_with("refused: write either"));
  CHECK(names({"ch", "shop/a", "b"}) == "channel:shop/a channel:b ");
  CHECK(names({"shop/ch/a"}) == "channel:shop/a ");
  CHECK(names({"ns", "shop/a"}).starts_with("refused: namespaces are in no"));
  for (auto empty : {"", "shop/"})
    CHECK(names({"ch", empty}) == "refused: the name of the Channel is empty");
}
