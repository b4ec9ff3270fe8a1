// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "actors/kind/workloads/pod_template.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace job_sink_parts {

constexpr uint64_t retries_default = 6; ///< As in Kubernetes.
constexpr uint64_t deadline_s_default = 3'600;
/// The Channel keeps an event for a week. A longer deadline is refused.
constexpr int64_t deadline_s_max = int64_t{7} * 24 * 3'600;
constexpr std::string_view window_key = "eventd.dev/max-in-flight";

constexpr open_schema job_spec({
  {"template", &pod_shapes::pod_template,
   "What runs for each event. It finds the event in the file "
   "$K_EVENT_PATH/event.",
   0, true},
  {"backoffLimit", &schemas::integer,
   "How many times to retry a failed run. The default is 6."},
  {"activeDeadlineSeconds", &schemas::integer,
   "How long one run may take. The default is 3600 seconds, and the maximum is "
   "604800."},
});
constexpr object_schema job({
  {"apiVersion", &schemas::text, pod_shapes::no_effect},
  {"kind", &schemas::text, pod_shapes::no_effect},
  {"metadata", &schemas::open_object, pod_shapes::no_effect},
  {"spec", &job_spec,
   "As in a Kubernetes Job. Other fields of a Job have no effect.", 0, true},
  {"status", &schemas::open_object, pod_shapes::no_effect},
});
constexpr object_schema spec({
  {"job", &job, "The job that each event starts.", 0, true},
});

constexpr object_schema status({
  {"address", &shapes::address, "Where to send events for the JobSink."},
  shapes::judged.fields[0],
  shapes::judged.fields[1],
  {"channelStatus", &flow_shapes::part, "The Channel that stores the events."},
  {"subscriptionStatus", &flow_shapes::part,
   "The Subscription that starts the jobs."},
  {"eventd", &schemas::open_object, "eventd's notes about the template."},
});
constexpr shapes::spec_and_status whole(spec, "What runs for each event.",
                                        status);

constexpr auto categories
  = std::to_array<std::string_view>({"all", "knative", "sink"});

uint64_t number_or(const json::object& sink, std::string_view key,
                   uint64_t otherwise) {
  const auto& given = object_at(sink, "spec.job.spec");
  const auto* x = given.if_contains(key);
  return x && !x->is_null() ? number_at(given, key) : otherwise;
}

uint64_t deadline_s_of(const json::object& sink) {
  return number_or(sink, "activeDeadlineSeconds", deadline_s_default);
}

uint64_t window_of(const json::object& sink) {
  return parse_number(annotation_of(sink, window_key))
    .value_or(parallel_jobs_default);
}

} // namespace job_sink_parts

result<void> admit_job_sink(const json::object& given,
                            const json::object* current) {
  using namespace job_sink_parts;
  std::optional<failure> problem;
  strict_reader root{given, "", problem};
  auto rules = root.object("spec").object("job").object("spec");
  if (rules.integer("backoffLimit").value_or(0) < 0)
    rules.refuse("backoffLimit", "cannot be negative");
  if (auto s = rules.integer("activeDeadlineSeconds");
      s && (*s < 1 || *s > deadline_s_max))
    rules.refuse("activeDeadlineSeconds",
                 "must be 1 to " + std::to_string(deadline_s_max));
  read_metadata(rules.object("template").object("metadata"));
  if (window_of(given) > instances_max)
    root.object("metadata")
      .object("annotations")
      .refuse(window_key, "must be at most " + std::to_string(instances_max)
                            + ", the maximum number of Pods per workload");
  if (problem)
    return *problem;
  return admit_name_and_options(given, current);
}

/// The Channel stores the events, and each delivery of the Subscription is one
/// run.
std::vector<flow_part> read_job_parts(const json::object& sink) {
  using namespace job_sink_parts;
  auto name = stem_of_parts(sink);
  auto host = job_host(string_at(sink, "metadata.namespace"),
                       string_at(sink, "metadata.name"));
  flow_link link{name, {}, {}, {}};
  link.subscriber["uri"] = "http://" + host;
  link.delivery
    = {{"retry",
        static_cast<int64_t>(number_or(sink, "backoffLimit", retries_default))},
       {"backoffPolicy", "exponential"},
       {"backoffDelay", "PT1S"},
       {"timeout", "PT" + std::to_string(deadline_s_of(sink)) + 'S'},
       {"format", "json"}};
  std::vector made{
    channel_part(sink, name, "spec.job", {{}, 0, "channelStatus"}),
    subscription_part(sink, name, "spec.job", {{}, 0, "subscriptionStatus"},
                      std::move(link))};
  // A job may take long, and its event must not start it again meanwhile.
  made[0].options.emplace("eventd.dev/dedup-window", "P1D");
  made[1].options.emplace(window_key, std::to_string(window_of(sink)));
  return made;
}

result<workload_spec> read_job(const json::object& sink) {
  using namespace job_sink_parts;
  auto made = EVENTD_TRY(
    read_template(sink, "spec.job.spec.template", program_use::job));
  made.shape = workload_shape::job;
  made.scale.min = 0;
  made.scale.max = static_cast<uint32_t>(
    std::clamp<uint64_t>(window_of(sink), 1, instances_max));
  made.scale.proves = false;
  made.scale.concurrency = made.scale.target = 1;
  made.timeout_ms = static_cast<int64_t>(deadline_s_of(sink)) * 1'000;
  made.labels["sinks.knative.dev/job-sink-name"] = short_name_of(sink);
  return made;
}

std::vector<std::string> warn_of_job_sink(const json::object& sink) {
  idle_fields idle{sink};
  idle.add_all_but("spec.job.metadata", {});
  idle.add_all_but("spec.job.spec",
                   {"template", "backoffLimit", "activeDeadlineSeconds"});
  idle.add_pod("spec.job.spec.template.spec", program_use::job);
  return idle.warnings(job_sink_kind);
}

} // namespace

const resource_kind job_sink_kind{
  .group = "sinks.knative.dev",
  .version = "v1alpha1",
  .name = "JobSink",
  .plural = "jobsinks",
  .about = "Runs a container once for each event.",
  .categories = job_sink_parts::categories,
  .names = name_form::label,
  .since = feature::workloads,
  .fields = &job_sink_parts::whole,
  .columns = shapes::channel_columns,
  .role = kind_role::flow,
  .log_suffix = "-kn-jobsink",
  .admit = admit_job_sink,
  .warn = warn_of_job_sink,
  .read_flow = read_job_parts,
  .read_workload = read_job,
  .refers_to = flow_references,
  .address = flow_address,
};

} // namespace eventd::actors
