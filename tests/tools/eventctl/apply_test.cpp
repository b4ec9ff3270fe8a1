// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/eventctl/command.hpp"

using namespace eventd;
using tests::api_server;
using tests::fake_server;
using tests::run_command;
using tools::exit_code;

namespace {

constexpr auto two_objects
  = "apiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: shop}\n"
    "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n";

constexpr auto secret_path = "/api/v1/namespaces/shop/secrets/a";
constexpr auto shop_path = "/api/v1/namespaces/shop";

/// Returns the requests to the server that change something.
std::vector<std::string> changes_at(const fake_server& server) {
  auto all = server.seen();
  std::erase_if(all, [](auto& x) { return x.starts_with("GET "); });
  return all;
}

} // namespace

TEST_CASE("a namespace is applied before the objects in it",
          "[eventctl][apply]") {
  auto server = api_server({{"PATCH " + std::string{secret_path}, "{}"},
                            {"PATCH " + std::string{shop_path}, "{}"}});
  auto x = run_command(server, {"apply", "-f", "-"}, two_objects);
  CHECK(x.code == exit_code::ok);
  CHECK(x.out == "namespace/shop created\nsecret/a created\n");
  CHECK(changes_at(server)
        == std::vector<std::string>{
          "PATCH " + std::string{shop_path} + "?fieldValidation=Strict",
          "PATCH " + std::string{secret_path} + "?fieldValidation=Strict"});
}

TEST_CASE("a namespace is deleted after the objects in it",
          "[eventctl][delete]") {
  auto server = api_server({{"DELETE " + std::string{secret_path}, "{}"},
                            {"DELETE " + std::string{shop_path}, "{}"}});
  auto x = run_command(server, {"delete", "-f", "-"}, two_objects);
  CHECK(x.code == exit_code::ok);
  CHECK(x.out == "secret/a deleted\nnamespace/shop deleted\n");
  auto again = run_command(
    server, {"delete", "secret/b", "secret/c", "--ignore-not-found"});
  CHECK(again.code == exit_code::ok);
  CHECK(again.out.empty());
}

TEST_CASE(
  "an unknown kind is reported with its line, and the others are applied",
  "[eventctl][apply]") {
  auto server = api_server({{"PATCH " + std::string{shop_path}, "{}"}});
  auto x = run_command(server, {"apply", "-f", "-"},
                       "apiVersion: v1\nkind: Secrets\nmetadata: {name: a}\n"
                       "---\napiVersion: v1\nkind: Namespace\n"
                       "metadata: {name: shop}\n");
  CHECK(x.code == exit_code::partial);
  CHECK(x.out == "namespace/shop created\n");
  CHECK(x.err.starts_with("error: stdin: line 2: secrets/a: "));
}

TEST_CASE("a Status is reported like a problem, with the line of its field",
          "[eventctl][apply]") {
  fake_server server{[](auto& asked) {
    auto is_change = asked.method_string() == "PATCH";
    return fake_server::reply{fake_server::answer(
      is_change ? 422 : 404,
      is_change ? R"({"kind":"Status","reason":"Invalid","message":)"
                  R"("spec.x is not a field","details":{"causes":[)"
                  R"({"field":"spec.x","message":"is not a field"}]}})"
                : "")};
  }};
  auto x = run_command(server, {"apply", "-f", "-"},
                       "apiVersion: messaging.knative.dev/v1\nkind: Channel\n"
                       "metadata: {name: a}\nspec:\n  x: 1\n");
  CHECK(x.code == exit_code::refused);
  CHECK(x.err
        == "error: stdin: line 5: channel.messaging.knative.dev/a: spec.x is "
           "not a field (invalid_resource)\n");
}

TEST_CASE("the server's warnings are printed", "[eventctl][apply]") {
  fake_server server{[](auto& asked) {
    auto is_change = asked.method_string() == "PATCH";
    return fake_server::reply{fake_server::answer(
      is_change ? 200 : 404, "{}",
      is_change ? "Warning: 299 - \"unknown field \\\"spec.x\\\"\"\r\n" : "")};
  }};
  auto x = run_command(server, {"apply", "-f", "-", "--validate", "warn"},
                       "apiVersion: messaging.knative.dev/v1\nkind: Channel\n"
                       "metadata: {name: a}\n");
  CHECK(x.code == exit_code::ok);
  CHECK(x.err
        == "warning: channel.messaging.knative.dev/a: unknown field "
           "\"spec.x\"\n");
  CHECK(server.seen().back().ends_with("?fieldValidation=Warn"));
}
