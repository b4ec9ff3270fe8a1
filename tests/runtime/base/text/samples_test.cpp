// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <fstream>
#include <iterator>
#include <map>
#include <string>

#include "runtime/base/text/yaml.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

namespace {

/// Returns the objects of a file, with the namespace that a client would add.
std::vector<json::object> objects_of_file(const std::string& name) {
  std::ifstream in{EVENTD_SAMPLES_DIR "/" + name, std::ios::binary};
  std::string text{std::istreambuf_iterator<char>{in}, {}};
  auto parsed = runtime::parse_manifests(text);
  REQUIRE(parsed.has_value());
  std::vector<json::object> made;
  for (auto& x : *parsed) {
    auto& document = made.emplace_back(std::move(x.get_object()));
    const auto* kind = kind_of_manifest(string_at(document, "apiVersion"),
                                        string_at(document, "kind"));
    INFO(string_at(document, "kind"));
    REQUIRE(kind != nullptr);
    auto& meta = document["metadata"].get_object();
    if (kind->is_namespaced && !meta.contains("namespace"))
      meta["namespace"] = "default";
  }
  return made;
}

const resource_kind& kind_of(const json::object& document) {
  return *kind_of_manifest(string_at(document, "apiVersion"),
                           string_at(document, "kind"));
}

/// Returns the state of an object on its own: "log", "ready", or the reason why
/// it is neither.
std::string readiness_of(const json::object& document) {
  const auto& kind = kind_of(document);
  if (kind.read_log) {
    auto read = kind.read_log(document);
    if (read->needs_engine)
      return "needs " + std::string{title_of(read->engine)};
    return read->no_log.empty() ? "log" : read->no_log;
  }
  if (!kind.judge)
    return kind.address ? kind.address(document, {}).message : "";
  auto judged = kind.judge(document, {});
  for (const auto& x : judged.conditions)
    if (x.status != condition_status::yes)
      return x.message;
  return judged.conditions.empty() ? "" : "ready";
}

} // namespace

TEST_CASE("samples of every year are accepted, and keep their spec",
          "[kind][samples]") {
  for (const auto* name : {"2019.yaml", "today.yaml"})
    for (const auto& document : objects_of_file(name)) {
      const auto& kind = kind_of(document);
      INFO(name << ' ' << kind.name << ' '
                << string_at(document, "metadata.name"));
      auto stored = document;
      if (kind.complete)
        kind.complete(stored);
      auto answer = admit(kind, stored, nullptr);
      INFO((answer ? std::string{} : answer.error().detail));
      CHECK(answer.has_value());
      auto spec = object_at(stored, "spec");
      for (const auto* usual : {"clusterIP", "traffic"})
        if (!object_at(document, "spec").contains(usual))
          spec.erase(usual);
      CHECK(spec == object_at(document, "spec"));
      CHECK(admit(kind, stored, &stored).has_value());
    }
}

TEST_CASE("each object of the samples is ready, or says what is missing",
          "[kind][samples]") {
  const std::map<std::string, std::string> expected{
    {"clicks", "log"},
    {"clicks-in-kafka", "needs Kafka"},
    {"printer", "eventd.dev/url"},
    {"kafka", "ready"},
    {"loans", "log"},
    {"returns", "needs Kafka"},
    {"fines", "needs NATS"}};
  size_t seen = 0;
  for (const auto* name : {"2019.yaml", "today.yaml"})
    for (const auto& document : objects_of_file(name)) {
      auto row
        = expected.find(std::string{string_at(document, "metadata.name")});
      if (row == expected.end())
        continue;
      INFO(row->first << ": " << readiness_of(document));
      CHECK(readiness_of(document).find(row->second) != std::string::npos);
      ++seen;
    }
  CHECK(seen == expected.size());
}

} // namespace eventd::actors
