// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/ping/tick_spec.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

namespace {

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

result<tick_spec> read_cron_job(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  auto made = read_ticks(document, spec, "cronjobsources");
  made.event.type = "dev.knative.cronjob.event";
  auto data = spec.string("data").value_or("");
  check_data_size(spec, "data", data);
  if (!parse_document(data))
    data = json::serialize(json::object{{"body", data}});
  made.event.attributes.emplace_back("datacontenttype", "application/json");
  made.event.kind = data_kind::binary;
  made.event.data = std::move(data);
  if (problem)
    return *problem;
  return made;
}

result<std::shared_ptr<const source_plan>>
plan_cron_job(const json::object& document, const source_context&) {
  return plan_of(read_cron_job(document));
}

} // namespace

const resource_kind cron_job_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "CronJobSource",
  .plural = "cronjobsources",
  .about = "A PingSource as Knative defined it in 2019.",
  .fields = &cron_job_parts::whole,
  .admit = admit_after<read_cron_job>,
  .read_source = plan_cron_job,
});

} // namespace eventd::actors
