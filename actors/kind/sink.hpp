// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "actors/kind/kind.hpp"
#include "actors/kind/shapes.hpp"

/// The fields that all kinds of sources share.
namespace eventd::actors {

/// `spec.sink` and `spec.ceOverrides`.
struct source_manifest {
  destination sink;
  /// Extensions to set on each event. They replace those that it has.
  std::vector<std::pair<std::string, std::string>> overrides;
  std::string node; ///< `spec.nodeName`. If empty, the leader of its shard.
  bool keeps_failed = true; ///< The annotation `eventd.dev/keep-failed`.
};

/// Reads both forms of `sink`: a Destination, and the reference of 2019.
/// @errors `ec::invalid_resource` with the path of the first wrong field
result<source_manifest> read_sink(const json::object& document);

/// Returns the path by which Knative names a source in its events.
std::string path_of_source(const json::object& document,
                           std::string_view plural);

/// Checks the rules that hold for every kind of source. A kind with more rules
/// uses `admit_after`, or calls this from its own `admit`.
result<void> admit_source(const json::object& given,
                          const json::object* current);

/// An `admit` that first refuses what the function `Read` cannot read.
template <auto Read>
result<void> admit_after(const json::object& given,
                         const json::object* current) {
  auto spec = Read(given);
  return spec ? admit_source(given, current) : result<void>{spec.error()};
}

namespace shapes {

inline constexpr field sink{"sink", &destination, "Where the events go.", 0,
                            true};

/// The sink in the kinds of 2019.
inline constexpr object_schema old_sink_shape({
  {"apiVersion", &schemas::text, "Version of the object, such as v1."},
  {"kind", &schemas::text, "Kind of the object, such as Channel."},
  {"name", &schemas::text, "Name of the object."},
  {"namespace", &schemas::text,
   "Namespace of the object. By default, that of the source."},
  {"ref", &reference, "The object, as newer manifests name it."},
  {"uri", &schemas::uri, "An absolute URL that accepts events."},
});
inline constexpr field old_sink{"sink", &old_sink_shape, "Where the events go.",
                                0, true};

inline constexpr object_schema override_shape({
  {"extensions", &schemas::text_map,
   "Extensions to set on each event, by name. They replace those that the "
   "event has."},
});
inline constexpr field overrides{"ceOverrides", &override_shape,
                                 "What eventd changes in each event."};

/// For a source that needs something that only one machine has.
inline constexpr field node_name{
  "nodeName", &schemas::text,
  "Number of the node that runs the source, as in --node-id. By default, the "
  "cluster chooses one."};

inline constexpr field unused_account{"serviceAccountName", &schemas::text,
                                      "Accepted, but has no effect."};

inline constexpr object_schema event_attributes({
  {"type", &schemas::text, "Type of the events."},
  {"source", &schemas::text, "Source of the events."},
});
inline constexpr schema event_attribute_list{
  value_type::list, {}, &event_attributes};
inline constexpr object_schema source_status({
  {"conditions", &conditions, "What is ready, and what is not."},
  {"observedGeneration", &schemas::integer,
   "The newest metadata.generation that eventd has applied."},
  {"sinkUri", &schemas::uri, "The URL of the sink."},
  {"ceAttributes", &event_attribute_list,
   "The types and sources of its events."},
  {"eventd", &schemas::open_object,
   "The position, the time of the last event, the last error, and counters."},
});

/// The top-level fields of a source: its `spec` and the usual status.
struct source_document : spec_and_status {
  constexpr source_document(const schema& spec, std::string_view about)
    : spec_and_status(spec, about, source_status) {}
};

inline constexpr auto source_columns = std::to_array<column>({
  name_column,
  {"Sink", "status.sinkUri", "Where the events go."},
  age_column,
  ready_column,
  reason_column,
});
inline constexpr auto source_categories
  = std::to_array<std::string_view>({"all", "knative", "sources"});

} // namespace shapes

/// Makes it a kind of source, with the usual categories and columns unless it
/// has its own.
constexpr resource_kind as_source(resource_kind x) {
  x.role = kind_role::source;
  x.since = std::max(x.since, feature::sources);
  if (x.categories.empty())
    x.categories = shapes::source_categories;
  if (x.columns.empty())
    x.columns = shapes::source_columns;
  return x;
}

} // namespace eventd::actors
