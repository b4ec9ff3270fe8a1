// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "actors/kind/kind.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/source/plan.hpp"

/// What all kinds of sources have in their objects.
namespace eventd::actors {

/// `spec.sink` and `spec.ceOverrides`.
struct source_manifest {
  destination sink;
  /// Extensions that each event gets, in place of its own.
  std::vector<std::pair<std::string, std::string>> overrides;
  std::string node; ///< `spec.nodeName`; empty: wherever its shard is led.
};

/// Reads both forms of `sink`: a Destination, and the reference of 2019.
/// @errors `ec::invalid_resource` with the path of the first wrong field
result<source_manifest> read_sink(const json::object& document);

/// The rules that hold for each kind of source. A kind with more rules calls it
/// from its own `admit`.
result<void> admit_source(const json::object& given,
                          const json::object* current);

namespace shapes {

inline constexpr field sink{"sink", &destination, "Where the events go.", 0,
                            true};

/// As the kinds of 2019 have it.
inline constexpr auto old_sink_fields = std::to_array<field>({
  {"apiVersion", &schemas::text, "Version of the object, such as v1."},
  {"kind", &schemas::text, "Kind of the object, such as Channel."},
  {"name", &schemas::text, "Name of the object."},
  {"namespace", &schemas::text, "Its namespace: that of the source."},
  {"ref", &reference, "The same, as newer manifests have it."},
  {"uri", &schemas::uri, "An absolute URL that takes events."},
});
inline constexpr schema old_sink_shape{value_type::object, old_sink_fields};
inline constexpr field old_sink{"sink", &old_sink_shape, "Where the events go.",
                                0, true};

inline constexpr auto override_fields = std::to_array<field>({
  {"extensions", &schemas::text_map,
   "Extensions that each event gets, by name. They replace its own."},
});
inline constexpr schema override_shape{value_type::object, override_fields};
inline constexpr field overrides{"ceOverrides", &override_shape,
                                 "What is changed in each event."};

/// Of a source that needs something that only one machine has.
inline constexpr field node_name{
  "nodeName", &schemas::text,
  "Number of the node on which it runs, as in --node-id. By default, the "
  "cluster chooses one."};

inline constexpr auto event_attribute_fields = std::to_array<field>({
  {"type", &schemas::text, "Type of the events."},
  {"source", &schemas::text, "Source of the events."},
});
inline constexpr schema event_attributes{value_type::object,
                                         event_attribute_fields};
inline constexpr schema event_attribute_list{
  value_type::list, {}, &event_attributes};
inline constexpr auto source_status_fields = std::to_array<field>({
  {"conditions", &conditions, "What is ready, and what is not."},
  {"observedGeneration", &schemas::integer,
   "The newest metadata.generation that was carried out."},
  {"sinkUri", &schemas::uri, "The address behind the sink."},
  {"ceAttributes", &event_attribute_list, "What its events look like."},
  {"eventd", &schemas::open_object,
   "Figures: the position, the last event, the last error, counts."},
});
/// The status of a source.
inline constexpr schema source_status{value_type::object, source_status_fields};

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

} // namespace eventd::actors
