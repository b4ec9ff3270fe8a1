// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/container/program_order.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/source/container/container_world.hpp"

namespace eventd::actors {

using tests::document;
using tests::source_with;
using texts = std::vector<std::string>;

namespace {

/// Returns a context with one Secret and one ConfigMap.
source_context context() {
  source_context made;
  made.sink_url = "http://127.0.0.1:8080/prod/orders";
  made.find = [](const reference& x) -> std::optional<json::object> {
    if (x.namespace_name != "prod")
      return {};
    if (x.kind == "Secret" && x.name == "login")
      return document(R"({"kind": "Secret",
        "data": {"user": "YW55", "bad": "AGE="}})");
    if (x.kind == "Secret" && x.name == "tricks")
      return document(R"({"kind": "Secret",
        "data": {"user": "YW55", "LD_PRELOAD": "YW55", "PATH": "YW55",
                 "HOME": "YW55", "K_SOURCE_RUN": "YW55"}})");
    if (x.kind == "ConfigMap" && x.name == "places")
      return document(R"({"kind": "ConfigMap", "data": {"city": "Rome"}})");
    return {};
  };
  return made;
}

result<run_program> made_from(const json::object& source) {
  auto read = read_program(source);
  return read ? make_program(*read, context()) : read.error();
}

/// Returns the value of a variable, or "none".
std::string variable(const run_program& x, const std::string& name) {
  for (const auto& each : x.environment)
    if (each.starts_with(name + '='))
      return each.substr(name.size() + 1);
  return "none";
}

} // namespace

TEST_CASE("a program is run as its container says", "[source][container]") {
  auto made = made_from(source_with(
    R"-("command": ["/programs/clock", "-v"], "args": ["$(CITY)", "a b"],
        "image": "any", "ports": [{"containerPort": 80}],
        "resources": {"limits": {"memory": "64Mi", "cpu": 1}},
        "env": [{"name": "CITY", "value": "Bonn"}, {"name": "K_SINK"},
                {"name": "PLACE", "value": "in $(CITY)"}])-",
    R"(, "ceOverrides": {"extensions": {"team": "blue"}})"));
  REQUIRE(made);
  CHECK(made->command == texts{"/programs/clock", "-v", "Bonn", "a b"});
  CHECK(made->folder.empty());
  CHECK(made->memory_bytes_max == uint64_t{64} << 20);
  CHECK(made->environment
        == texts{"CITY=Bonn",
                 R"(K_CE_OVERRIDES={"extensions":{"team":"blue"}})",
                 "K_SINK=http://127.0.0.1:8080/prod/orders", "LANG=C.UTF-8",
                 "PATH=/usr/local/bin:/usr/bin:/bin", "PLACE=in Bonn"});

  made = made_from(source_with(R"("command": ["/programs/clock"])"));
  REQUIRE(made);
  CHECK(made->memory_bytes_max == 0);
  CHECK(variable(*made, "K_CE_OVERRIDES") == R"({"extensions":{}})");
}

TEST_CASE("variables come from Secrets, ConfigMaps and the source itself",
          "[source][container]") {
  auto with = [](const std::string& variables) {
    return made_from(source_with(R"("command": ["/a"], )" + variables));
  };
  auto made = with(
    R"("env": [
      {"name": "A", "valueFrom": {"secretKeyRef":
        {"name": "login", "key": "user"}}},
      {"name": "B", "valueFrom": {"configMapKeyRef":
        {"name": "places", "key": "city"}}},
      {"name": "C", "valueFrom": {"fieldRef":
        {"fieldPath": "metadata.namespace"}}},
      {"name": "D", "valueFrom": {"secretKeyRef":
        {"name": "none", "key": "user", "optional": true}}}],
    "envFrom": [{"prefix": "my_", "configMapRef": {"name": "places"}}])");
  REQUIRE(made);
  CHECK(variable(*made, "A") == "any");
  CHECK(variable(*made, "B") == "Rome");
  CHECK(variable(*made, "C") == "prod");
  CHECK(variable(*made, "D") == "none");
  CHECK(variable(*made, "my_city") == "Rome");

  struct {
    const char* from;
    const char* reason;
  } constexpr table[]{
    {R"("secretKeyRef": {"name": "none", "key": "a"})", "SecretNotFound"},
    {R"("secretKeyRef": {"name": "login", "key": "a"})", "SecretKeyNotFound"},
    {R"("secretKeyRef": {"name": "login", "key": "bad"})", "BadVariable"},
    {R"("configMapKeyRef": {"name": "login", "key": "user"})",
     "ConfigMapNotFound"},
  };
  for (const auto& [from, reason] : table) {
    auto refused = with(R"("env": [{"name": "A", "valueFrom": {)"
                        + std::string{from} + "}}]");
    REQUIRE(!refused);
    CHECK(refused.error().field == reason);
  }
}

TEST_CASE("a whole Secret sets no variable that a manifest cannot set",
          "[source][container]") {
  auto made = made_from(source_with(
    R"("command": ["/a"], "envFrom": [{"secretRef": {"name": "tricks"}}])"));
  REQUIRE(made);
  CHECK(variable(*made, "user") == "any");
  CHECK(variable(*made, "PATH") == "/usr/local/bin:/usr/bin:/bin");
  for (const auto* refused : {"HOME", "K_SOURCE_RUN", "LD_PRELOAD"})
    CHECK(variable(*made, refused) == "none");
}

TEST_CASE("a source without a program of its own says what to do",
          "[source][container]") {
  auto image = made_from(source_with(R"("image": "example.com/clock")"));
  REQUIRE(!image);
  CHECK(image.error().field == "ImageNotSupported");
  CHECK(
    image.error().detail.ends_with("K_SINK=http://127.0.0.1:8080/prod/orders"));
  auto relative = made_from(source_with(R"("command": ["python3", "/a.py"])"));
  REQUIRE(!relative);
  CHECK(relative.error().field == "CommandNotAbsolute");
}

TEST_CASE("the form of 2019 also tells the sink as an argument",
          "[source][container]") {
  auto old = [](const std::string& spec) {
    return made_from(document(
      R"({"apiVersion": "sources.eventing.knative.dev/v1alpha1",
          "metadata": {"namespace": "prod", "name": "clock"}, "spec": {)"
      + spec + "}}"));
  };
  auto made = old(R"("command": ["/a"], "args": ["--period=1"])");
  REQUIRE(made);
  CHECK(
    made->command
    == texts{"/a", "--period=1", "--sink=http://127.0.0.1:8080/prod/orders"});
  CHECK(variable(*made, "SINK") == variable(*made, "K_SINK"));
  made = old(R"("command": ["/a"], "args": ["--sink=http://other"])");
  REQUIRE(made);
  CHECK(made->command == texts{"/a", "--sink=http://other"});
  CHECK(old(R"("image": "a")").error().field == "ImageNotSupported");
}

TEST_CASE("variables in a text are replaced as in a pod",
          "[source][container]") {
  struct {
    const char* text;
    const char* made;
  } constexpr table[]{
    {"$(A)", "1"},       {"a$(A)$(B)b", "a12b"},
    {"$(C)", "$(C)"},    {"$$(A)", "$(A)"},
    {"$$$(A)", "$1"},    {"$A ${A} $", "$A ${A} $"},
    {"$(A", "$(A"},      {"", ""},
    {"$(A) $(", "1 $("},
  };
  for (const auto& [text, made] : table)
    CHECK(with_variables(text, {{"A", "1"}, {"B", "2"}}) == made);
}

} // namespace eventd::actors
