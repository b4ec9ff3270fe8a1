// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/core/core.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

namespace event_parts {

constexpr object_schema object({
  {"kind", &schemas::text, "Kind of the object.", 1},
  {"namespace", &schemas::text, "Namespace of the object.", 2},
  {"name", &schemas::text, "Name of the object.", 3},
  {"uid", &schemas::text, "The metadata.uid of the object.", 4},
  {"apiVersion", &schemas::text, "API group and version of the object.", 5},
  {"resourceVersion", &schemas::text,
   "The version of the object that the Event is about.", 6},
  {"fieldPath", &schemas::text,
   "The field of the object that the Event is about.", 7},
});
constexpr object_schema source({
  {"component", &schemas::text, "The program that reported the Event.", 1},
  {"host", &schemas::text, "The machine on which that program runs.", 2},
});

constexpr object_schema whole({
  {"involvedObject", &object, "The object that the Event is about.", 2, true},
  {"reason", &schemas::text, "What happened, in one word.", 3},
  {"message", &schemas::text, "What happened, in a sentence.", 4},
  {"source", &source, "The component that reported the Event.", 5},
  {"firstTimestamp", &schemas::time, "When it first happened.", 6},
  {"lastTimestamp", &schemas::time, "When it last happened.", 7},
  {"count", &schemas::integer, "How many times it has happened.", 8},
  {"type", &schemas::text, "Normal or Warning.", 9},
  {"eventTime", &schemas::time,
   "When it first happened, with fractions of a second.", 10},
  {"series", &schemas::open_object,
   "Describes the series, if the Event keeps recurring.", 11},
  {"action", &schemas::text, "The action that was taken, or that failed.", 12},
  {"related", &object, "A second object that was involved.", 13},
  {"reportingComponent", &schemas::text,
   "The controller that reported the Event.", 14},
  {"reportingInstance", &schemas::text, "The instance of that controller.", 15},
});

/// Returns a text such as "channel/orders".
std::string show_object(const json::object& document) {
  return ascii::lower(string_at(document, "involvedObject.kind")) + '/'
         + std::string{string_at(document, "involvedObject.name")};
}

constexpr auto short_names = std::to_array<std::string_view>({"ev"});
constexpr auto columns = std::to_array<column>({
  {"Last Seen", "lastTimestamp", "When it last happened.", false, true},
  {"Type", "type", "Normal or Warning."},
  {"Reason", "reason", "What happened, in one word."},
  {"Object", "involvedObject.name", "The object that the Event is about.",
   false, false, show_object},
  {"Subobject", "involvedObject.fieldPath",
   "The field of the object that the Event is about.", true},
  {"Source", "source.component", "The program that reported the Event.", true},
  {"Message", "message", "What happened, in a sentence."},
  {"First Seen", "firstTimestamp", "When it first happened.", true, true},
  {"Count", "count", "How many times it has happened.", true},
  {"Name", "metadata.name", "Name of the Event.", true},
});

} // namespace event_parts

} // namespace

const resource_kind event_kind{
  .group = "",
  .version = "v1",
  .name = "Event",
  .plural = "events",
  .about
  = "Records something that happened to an object. kubectl describe shows it.",
  .short_names = event_parts::short_names,
  .fields = &event_parts::whole,
  .columns = event_parts::columns,
};

} // namespace eventd::actors
