// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/ping/tick_plan.hpp"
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

namespace cron_job_parts {

constexpr object_schema spec({
  {"schedule", &schemas::text,
   "When events are sent, in UTC, as a cron expression: minute, hour, day of "
   "month, month, day of week.",
   0, true},
  {"data", &schemas::text,
   "Data of each event. A JSON object is sent as it is. Other text is sent as "
   "{\"body\": \"text\"}."},
  shapes::old_sink,
  shapes::overrides,
  shapes::unused_account,
  {"resources", &schemas::open_object, "Accepted, but has no effect."},
});
constexpr shapes::source_document
  whole(spec, "What the source sends, when, and to which sink.");

} // namespace cron_job_parts

/// Removes a prefix such as "CRON_TZ=Europe/Berlin", and returns the zone.
std::optional<std::string_view> take_zone(std::string_view& text) {
  for (std::string_view prefix : {"CRON_TZ=", "TZ="}) {
    if (!text.starts_with(prefix))
      continue;
    auto end = std::min(text.find(' '), text.size());
    auto name = text.substr(prefix.size(), end - prefix.size());
    text.remove_prefix(end);
    return name;
  }
  return {};
}

/// Reads what both kinds have in common. Reports wrong fields through `spec`.
tick_spec read_ticks(const json::object& document, strict_reader& spec,
                     std::string_view plural) {
  tick_spec ticks;
  ticks.uid = string_at(document, "metadata.uid");
  ticks.event.source = path_of_source(document, plural);
  auto whole = spec.string("schedule").value_or("");
  auto zone = spec.string("timezone").value_or("");
  std::string_view text{whole};
  auto own_zone = take_zone(text);
  if (own_zone && !zone.empty())
    spec.refuse("timezone", "is in the schedule, too; set only one of them");
  if (own_zone)
    zone = *own_zone;
  if (zone.empty())
    zone = "UTC";
  if (auto found = zone_clock::find(zone))
    ticks.zone = *found;
  else
    spec.refuse(own_zone ? "schedule" : "timezone", found.error().detail);
  if (auto times = parse_cron(text))
    ticks.times = *times;
  else
    spec.refuse("schedule", times.error().detail);
  ticks.schedule = "CRON_TZ=" + zone + ' ' + std::string{text};
  return ticks;
}

void check_data_size(strict_reader& spec, std::string_view key,
                     std::string_view data) {
  if (data.size() > tick_data_max)
    spec.refuse(key, "has " + std::to_string(data.size())
                       + " bytes; it can have at most "
                       + std::to_string(tick_data_max));
}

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
  auto ticks = read_ticks(document, spec, "pingsources");
  ticks.event.type = "dev.knative.sources.ping";
  read_data(spec, ticks.event);
  if (problem)
    return *problem;
  return ticks;
}

result<tick_spec> read_cron_job(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  auto ticks = read_ticks(document, spec, "cronjobsources");
  ticks.event.type = "dev.knative.cronjob.event";
  auto data = spec.string("data").value_or("");
  check_data_size(spec, "data", data);
  if (!parse_document(data))
    data = json::serialize(json::object{{"body", data}});
  ticks.event.attributes.emplace_back("datacontenttype", "application/json");
  ticks.event.kind = data_kind::binary;
  ticks.event.data = std::move(data);
  if (problem)
    return *problem;
  return ticks;
}

template <auto Read>
result<std::shared_ptr<const source_plan>>
plan_ticks(const json::object& document, const source_context&) {
  auto spec = Read(document);
  if (!spec)
    return failure{ec::invalid_resource, spec.error().detail,
                   because{"InvalidSpec"}};
  return make_tick_plan(std::move(*spec));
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
  .read_source = plan_ticks<read_ping>,
});

const resource_kind cron_job_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "CronJobSource",
  .plural = "cronjobsources",
  .about = "A PingSource as Knative defined it in 2019.",
  .fields = &cron_job_parts::whole,
  .admit = admit_after<read_cron_job>,
  .read_source = plan_ticks<read_cron_job>,
});

} // namespace eventd::actors
