// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/launch.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/kind/workloads/templates.hpp"
#include "tests/actors/source/container/container_world.hpp"

namespace eventd::actors {

using tests::document;
using tests::source_with;
using texts = std::vector<std::string>;

namespace {

/// Returns a context with one Secret and one ConfigMap.
launch_context context(bool as_image) {
  launch_context made;
  made.as_image = as_image;
  const auto* url = "http://127.0.0.1:8080/prod/orders";
  made.sink = bound_sink{url, url, ""};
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

result<run_program> made_from(const json::object& workload,
                              bool as_image = false) {
  auto read = tests::workload_in(workload);
  return read ? make_launch(*read, context(as_image)) : read.error();
}

/// Returns the value of a variable, or "none".
std::string variable(const run_program& x, const std::string& name) {
  for (const auto& each : x.environment)
    if (each.starts_with(name + '='))
      return each.substr(name.size() + 1);
  return "none";
}

} // namespace

TEST_CASE("a program is run as its container says", "[workload][launch]") {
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
          "[workload][launch]") {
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
    CHECK(refused.error().reason == reason);
  }
}

TEST_CASE("a whole Secret sets no variable that a manifest cannot set",
          "[workload][launch]") {
  auto made = made_from(source_with(
    R"("command": ["/a"], "envFrom": [{"secretRef": {"name": "tricks"}}])"));
  REQUIRE(made);
  CHECK(variable(*made, "user") == "any");
  CHECK(variable(*made, "PATH") == "/usr/local/bin:/usr/bin:/bin");
  for (const auto* refused : {"HOME", "K_SOURCE_RUN", "LD_PRELOAD"})
    CHECK(variable(*made, refused) == "none");
}

TEST_CASE("an image gets its port, user and files", "[workload][launch]") {
  auto made
    = made_from(tests::knative_service_with(tests::template_with(
                  R"-("image": "bash", "args": ["$(PORT)", "$(K_SERVICE)"],
        "env": [{"name": "PATH", "value": "/a"}, {"name": "K_SERVICE"}],
        "securityContext": {"runAsUser": 7},
        "readinessProbe": {"httpGet": {"path": "/up"}},
        "volumeMounts": [{"name": "a", "mountPath": "/etc/a/"},
          {"name": "b", "mountPath": "/etc/b", "subPath": "in/town"}])-",
                  R"(, "securityContext": {"runAsUser": 1, "runAsGroup": 2},
        "terminationGracePeriodSeconds": 9000,
        "volumes": [{"name": "a", "configMap": {"name": "places"}},
          {"name": "b", "configMap": {"name": "places",
            "items": [{"key": "city", "path": "in/town"}]}}])")),
                true);
  REQUIRE(made);
  CHECK(made->image == "docker.io/library/bash");
  CHECK(made->arguments == texts{"8080", "shop"});
  CHECK(made->port == 8080);
  CHECK(made->probes.readiness == program_probe{.path = "/up"});
  CHECK(made->user == "7:2");
  CHECK(made->grace_ms == grace_s_max * 1'000);
  CHECK(variable(*made, "PATH") == "/a");
  CHECK(variable(*made, "K_REVISION") == "shop-00001");
  CHECK(
    made->files
    == std::vector<program_file>{{"/etc/a/city", "Rome"}, {"/etc/b", "Rome"}});
}

TEST_CASE("an instance knows its Pod, and a job its event",
          "[workload][launch]") {
  const std::string container = R"-("command": ["/a", "$(POD)"], "env": [
    {"name": "POD", "valueFrom":
      {"fieldRef": {"fieldPath": "metadata.name"}}}])-";
  auto source = made_from(source_with(container));
  REQUIRE(source);
  CHECK(for_instance(*source, "pod-1", "").command == texts{"/a", "clock"});
  auto job = made_from(tests::job_sink_with(tests::template_with(
    container
    + R"(, "volumeMounts": [{"name": "jobsink-event", "mountPath": "/in"}])")));
  REQUIRE(job);
  auto one = for_instance(*job, "pod-1", "{}");
  CHECK(one.command == texts{"/a", "pod-1"});
  CHECK(variable(one, "POD") == "pod-1");
  CHECK(variable(one, "K_EVENT_PATH") == "/in");
  CHECK(one.files == std::vector<program_file>{{"/in/event", "{}"}});
}

TEST_CASE("variables that double each other have a bound",
          "[workload][launch]") {
  std::string all = R"({"name": "A", "value": "a"})";
  for (int i = 0; i < 64; ++i)
    all += R"-(, {"name": "A", "value": "$(A)$(A)"})-";
  CHECK(tests::refusal_of(
          made_from(source_with(R"("command": ["/a"], "env": [)" + all + ']')))
        == "BadVariable");
}

TEST_CASE("a SinkBinding binds by name or by labels", "[workload][launch]") {
  auto shop = tests::object_of(deployment_kind);
  shop["metadata"].get_object()["labels"] = document(R"({"a": "b"})");
  struct {
    const char* subject;
    bool is_bound;
  } constexpr table[]{
    {R"("name": "shop")", true},
    {R"("name": "other")", false},
    {R"("name": "shop", "kind": "StatefulSet")", false},
    {R"("selector": {"matchLabels": {"a": "b"}})", true},
    {R"("selector": {"matchLabels": {"a": "c"}})", false},
    {R"("selector": {"matchLables": {"a": "b"}})", false},
    {R"("selector": {"matchExpressions":
        [{"key": "a", "operator": "In", "values": ["b", "c"]},
         {"key": "d", "operator": "NotIn", "values": ["b"]}]})",
     true},
    {R"("selector": {"matchExpressions":
        [{"key": "a", "operator": "DoesNotExist"}]})",
     false},
  };
  for (const auto& [subject, is_bound] : table) {
    INFO(subject);
    auto binding = document(R"({"metadata": {"namespace": "prod"}, "spec":
      {"subject": {"apiVersion": "apps/v1", "kind": "Deployment", )"
                            + std::string{subject} + "}}}");
    CHECK(binds(binding, deployment_kind, shop) == is_bound);
  }
}

TEST_CASE("a Service sends to its targetPort", "[workload][launch]") {
  workload_spec x;
  x.program.ports = {{"metrics", 9090}, {"web", 3000}};
  for (const auto& [ports, wanted] :
       {std::pair{"", 9090},
        {R"({"port": 81})", 81},
        {R"({"port": 9}, {"port": 80, "targetPort": 8000})", 8000},
        {R"({"port": 80, "targetPort": "web"})", 3000}})
    CHECK(target_port_of(
            document(R"({"spec": {"ports": [)" + std::string{ports} + "]}}"), x)
          == wanted);
}

TEST_CASE("the form of 2019 also tells the sink as an argument",
          "[workload][launch]") {
  auto old = [](const std::string& spec) {
    return made_from(document(
      R"({"apiVersion": "sources.eventing.knative.dev/v1alpha1",
          "kind": "ContainerSource",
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
}

TEST_CASE("variables in a text are replaced as in a pod",
          "[workload][launch]") {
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
