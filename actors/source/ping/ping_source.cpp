// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <utility>

#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/ping/tick_spec.hpp"
#include "actors/source/plan.hpp"
#include "storage/model/base64.hpp"

namespace eventd::actors {

namespace {

namespace ping_parts {

constexpr std::string_view default_schedule = "* * * * *";

constexpr object_schema spec({
  {"schedule", &schemas::text,
   "When events are sent, as a cron expression: minute, hour, day of month, "
   "month, day of week. An optional field in front gives the seconds. @hourly, "
   "@daily, @weekly, @monthly and @yearly work too. By default, each minute. "
   "eventd sends missed events later, in order. If one is older than ten "
   "minutes, it sends only the newest."},
  {"timezone", &schemas::text,
   "Time zone of the schedule, such as Europe/Berlin. By default, UTC. A time "
   "that the clocks skip in spring has no event. A time that they repeat in "
   "autumn has two."},
  {"contentType", &schemas::text,
   "Media type of the data, such as application/json. By default, none."},
  {"data", &schemas::text, "Data of each event, at most 512 KiB."},
  {"dataBase64", &schemas::bytes,
   "Data of each event in base64, if it is not text. Set only one of data and "
   "dataBase64."},
  shapes::sink,
  shapes::overrides,
  shapes::node_name,
});
constexpr shapes::source_document
  whole(spec, "What the source sends, when, and to which sink.");

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Sink", "status.sinkUri", "Where the events go."},
  {"Schedule", "spec.schedule", "When events are sent."},
  age_column,
  ready_column,
  reason_column,
});
constexpr auto aliases = std::to_array<std::string_view>({"v1beta2"});

} // namespace ping_parts

void read_data(strict_reader& spec, source_event& event) {
  auto type = spec.string("contentType").value_or("");
  auto text = spec.string("data").value_or("");
  auto encoded = spec.string("dataBase64").value_or("");
  const auto* key = encoded.empty() ? "data" : "dataBase64";
  if (!text.empty() && !encoded.empty())
    spec.refuse("dataBase64",
                "cannot be used together with data; set only one of them");
  if (!encoded.empty()) {
    auto bytes = from_base64(encoded);
    if (!bytes)
      spec.refuse(key, "must be base64 with padding, without line ends");
    text = bytes.value_or("");
  }
  check_data_size(spec, key, text);
  if (text.empty())
    return;
  if (type == "application/json" && !parse_json(text))
    spec.refuse(key, "must be JSON, as contentType says");
  if (!type.empty())
    event.attributes.emplace_back("datacontenttype", type);
  event.kind = data_kind::binary;
  event.data = std::move(text);
}

result<tick_spec> read_ping(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  auto made = read_ticks(document, spec, "pingsources");
  made.event.type = "dev.knative.sources.ping";
  read_data(spec, made.event);
  if (problem)
    return *problem;
  return made;
}

result<std::shared_ptr<const source_plan>>
plan_ping(const json::object& document, const source_context&) {
  return plan_of(read_ping(document));
}

void complete_ping(json::object& given) {
  auto* spec = given.if_contains("spec");
  const auto* schedule = find_path(given, "spec.schedule");
  if (spec && spec->is_object() && (!schedule || *schedule == ""))
    spec->get_object()["schedule"] = ping_parts::default_schedule;
}

} // namespace

const resource_kind ping_source_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1",
  .name = "PingSource",
  .plural = "pingsources",
  .about = "Sends an event on a schedule.",
  .aliases = ping_parts::aliases,
  .fields = &ping_parts::whole,
  .columns = ping_parts::columns,
  .admit = admit_after<read_ping>,
  .complete = complete_ping,
  .read_source = plan_ping,
});

} // namespace eventd::actors
