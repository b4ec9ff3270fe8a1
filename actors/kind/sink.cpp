// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/sink.hpp"

#include <algorithm>
#include <optional>

namespace eventd::actors {

namespace {

/// CloudEvents 1.0 allows only lower case letters and digits in such a name.
bool is_extension_name(std::string_view x) {
  return !x.empty() && std::ranges::all_of(x, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
  });
}

std::string_view keep_failed_in(const json::object& document) {
  const auto* value = object_at(document, "metadata.annotations")
                        .if_contains("eventd.dev/keep-failed");
  return value && value->is_string() ? std::string_view{value->get_string()}
                                     : "true";
}

void read_overrides(strict_reader fields, source_manifest& made) {
  constexpr std::string_view own[]{"id",   "source",      "type",
                                   "data", "specversion", "datacontenttype"};
  for (const auto& x : fields.strings("extensions")) {
    std::string_view name{x.key()};
    if (!is_extension_name(name) || std::ranges::count(own, name) > 0)
      fields.refuse(
        "extensions",
        "'" + std::string{name}
          + "' is not the name of an extension: use lower case letters and "
            "digits, and not a core attribute such as id or type");
    std::string value{std::string_view{x.value().as_string()}};
    if (value.empty())
      fields.refuse("extensions",
                    "'" + std::string{name} + "' cannot be empty");
    made.overrides.emplace_back(name, std::move(value));
  }
}

} // namespace

result<source_manifest> read_sink(const json::object& document) {
  std::optional<failure> problem;
  source_manifest made;
  auto space = string_at(document, "metadata.namespace");
  strict_reader root{document, "", problem};
  auto spec = root.object("spec");
  auto sink = spec.object("sink");
  if (!sink.present())
    spec.refuse("sink", "is required: say where the events go");
  else if (sink.has("name")) // In 2019, the sink was the reference itself.
    made.sink.ref = read_receiver(sink, space);
  else
    made.sink = read_destination(sink, space);
  read_overrides(spec.object("ceOverrides"), made);
  made.node = spec.string("nodeName").value_or("");
  if (!made.node.empty()
      && (made.node.size() > 19 || made.node == "0"
          || made.node.find_first_not_of("0123456789") != std::string::npos))
    spec.refuse("nodeName", "'" + made.node
                              + "' must be the number of a node, as in "
                                "--node-id");
  made.keeps_failed = keep_failed_in(document) != "false";
  if (problem)
    return *problem;
  return made;
}

std::string path_of_source(const json::object& document,
                           std::string_view plural) {
  return "/apis/v1/namespaces/"
         + std::string{string_at(document, "metadata.namespace")} + '/'
         + std::string{plural} + '/'
         + std::string{string_at(document, "metadata.name")};
}

result<void> admit_source(const json::object& given, const json::object*) {
  if (auto word = keep_failed_in(given); word != "true" && word != "false")
    return failure{ec::invalid_resource,
                   "the annotation eventd.dev/keep-failed must be \"true\" or "
                   "\"false\"",
                   "metadata.annotations"};
  auto read = read_sink(given);
  return read ? result<void>{} : read.error();
}

} // namespace eventd::actors
