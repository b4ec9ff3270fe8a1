// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>

#include "actors/base/object/duration.hpp"
#include "actors/kind/workloads/pod_template.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/traffic.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace service_reading {

constexpr uint32_t max_scale_default = 10;
constexpr uint64_t concurrency_max = 1'000; ///< As in Knative.
constexpr int64_t hour_ms = 3'600'000;
constexpr std::string_view autoscaling = "autoscaling.knative.dev/";

/// An annotation of the template, and how Knative used to spell it.
struct setting {
  std::string_view name;
  std::string_view old_name = {};
};
constexpr setting min_scale{"autoscaling.knative.dev/min-scale",
                            "autoscaling.knative.dev/minScale"};
constexpr setting max_scale{"autoscaling.knative.dev/max-scale",
                            "autoscaling.knative.dev/maxScale"};
constexpr setting initial_scale{"autoscaling.knative.dev/initial-scale",
                                "autoscaling.knative.dev/initialScale"};
constexpr setting target{"autoscaling.knative.dev/target"};
constexpr setting window{"autoscaling.knative.dev/window"};
constexpr setting down_delay{"autoscaling.knative.dev/scale-down-delay",
                             "autoscaling.knative.dev/scaleDownDelay"};
constexpr setting deadline{"serving.knative.dev/progress-deadline"};

class setting_reader {
public:
  explicit setting_reader(strict_reader annotations)
    : from_(std::move(annotations)) {}

  std::optional<uint64_t> number(const setting& x) {
    auto given = from_.string(key_of(x));
    if (!given)
      return {};
    // Only the target may have a fraction.
    std::string_view rest = *given;
    auto made = parse_number(&x == &target ? take_word(rest, '.')
                                           : std::exchange(rest, {}));
    if (!made || (!rest.empty() && !parse_number(rest)))
      refuse(x, "'" + *given + "' must be a whole number, at least 0");
    return made;
  }

  std::optional<uint32_t> instances(const setting& x) {
    if (auto made = number(x))
      return static_cast<uint32_t>(std::min<uint64_t>(*made, instances_max));
    return {};
  }

  std::optional<int64_t> ms(const setting& x) {
    auto given = from_.string(key_of(x));
    if (!given)
      return {};
    auto ns = parse_go_duration(*given);
    if (!ns || *ns / 1'000'000 > hour_ms)
      refuse(x, "'" + *given + "' must be a duration such as 90s, up to 1h");
    return ns.value_or(0) / 1'000'000;
  }

  void refuse(const setting& x, const std::string& why) {
    from_.refuse(key_of(x), why);
  }

private:
  std::string_view key_of(const setting& x) const {
    return from_.has(x.name) || x.old_name.empty() ? x.name : x.old_name;
  }

  strict_reader from_;
};

/// Whether the target counts requests at a time, which is all that eventd does.
bool counts_requests(const json::object& annotations) {
  const auto* metric
    = annotations.if_contains("autoscaling.knative.dev/metric");
  return !metric || *metric == "concurrency";
}

void read_scale(setting_reader own, workload_spec& made) {
  auto& scale = made.scale;
  scale.min = own.instances(min_scale).value_or(0);
  scale.max
    = own.instances(max_scale).value_or(std::max(scale.min, max_scale_default));
  if (scale.max == 0)
    scale.max = instances_max;
  if (scale.max < scale.min)
    own.refuse(max_scale, "cannot be less than min-scale");
  auto initial = own.number(initial_scale).value_or(1);
  scale.proves = initial > 0 || scale.min > 0;
  if (initial > std::max(scale.min, 1U))
    made.program.warnings.push_back(std::string{initial_scale.name}
                                    + " above 1 has no effect; use min-scale");
  uint64_t most = scale.concurrency > 0 ? scale.concurrency : UINT32_MAX;
  auto wanted
    = counts_requests(made.annotations) ? own.number(target) : std::nullopt;
  scale.target = static_cast<uint32_t>(std::clamp<uint64_t>(
    wanted.value_or(scale.concurrency > 0 ? most : scale.target), 1, most));
  scale.idle_ms
    = own.ms(window).value_or(scale.idle_ms) + own.ms(down_delay).value_or(0);
  if (auto ms = own.ms(deadline).value_or(0); ms > 0)
    made.progress_deadline_ms = ms;
}

void read_requests(strict_reader pod, workload_spec& made) {
  auto read = [&](const char* key, int64_t most) {
    auto x = pod.integer(key).value_or(0);
    if (x < 0 || x > most)
      pod.refuse(key, "must be 0 to " + std::to_string(most));
    return std::clamp<int64_t>(x, 0, most);
  };
  made.scale.concurrency
    = static_cast<uint32_t>(read("containerConcurrency", concurrency_max));
  if (pod.string("concurrencyModel") == "Single")
    made.scale.concurrency = 1;
  if (auto s = read("timeoutSeconds", hour_ms / 1'000); s > 0) {
    made.timeout_ms = s * 1'000;
    made.has_own_timeout = true;
  }
}

void name_pods(const json::object& service, workload_spec& made) {
  auto name = std::string{string_at(service, "metadata.name")};
  auto revision = revision_name_of(service);
  made.pod_stem = revision + "-deployment";
  made.labels.emplace("app", revision);
  made.labels["serving.knative.dev/service"] = name;
  made.labels["serving.knative.dev/configuration"] = name;
  made.labels["serving.knative.dev/revision"] = revision;
  // They come first, so that other variables can refer to them.
  auto& all = made.program.variables;
  auto set = [&](const std::string& key, const std::string& value) {
    std::erase_if(all, [&](const auto& x) { return x.name == key; });
    auto& x = *all.emplace(all.begin());
    x.name = key;
    x.value = value;
  };
  set("K_SERVICE", name);
  set("K_CONFIGURATION", name);
  set("K_REVISION", revision);
}

void find_idle_annotations(const json::object& service, const std::string& path,
                           idle_fields& idle) {
  const auto& all = object_at(service, path);
  auto is_template = path != "metadata.annotations";
  for (const auto& x : all) {
    std::string_view key = x.key();
    auto is_read
      = key == "autoscaling.knative.dev/metric" || key == target.name
          ? counts_requests(all)
          : std::ranges::any_of(std::array{min_scale, max_scale, initial_scale,
                                           window, down_delay},
                                [key](const setting& y) {
                                  return key == y.name || key == y.old_name;
                                });
    if (key.starts_with(autoscaling) && !(is_template && is_read))
      idle.add(path_to(path, key));
  }
}

} // namespace service_reading

} // namespace

std::string template_path_of(const json::object& service) {
  if (!object_at(service, "spec.template").empty())
    return "spec.template";
  for (const auto* mode : {"runLatest", "release", "pinned"})
    for (const auto* name : {"revisionTemplate", "template"})
      if (auto path = std::string{"spec."} + mode + ".configuration." + name;
          !object_at(service, path).empty())
        return path;
  return {};
}

std::string revision_name_of(const json::object& service) {
  auto own = string_at(service, template_path_of(service) + ".metadata.name");
  if (!own.empty() && is_label(own))
    return std::string{own};
  auto number = std::to_string(revision_of(service));
  number.insert(0, 5 - std::min<size_t>(number.size(), 5), '0');
  return short_name_of(service, 62 - number.size()) + '-' + number;
}

result<workload_spec> read_service(const json::object& service) {
  using namespace service_reading;
  auto path = template_path_of(service);
  if (path.empty())
    return failure{ec::invalid_resource,
                   "spec.template is not set, so there is nothing to run",
                   because{"TemplateMissing"}};
  auto made = EVENTD_TRY(read_template(service, path, program_use::server));
  std::optional<failure> problem;
  strict_reader from{object_at(service, path), path, problem};
  auto meta = from.object("metadata");
  if (auto name = meta.string("name").value_or("");
      !name.empty() && !is_label(name))
    meta.refuse("name", std::string{label_rule});
  made.shape = workload_shape::on_demand;
  read_requests(from.object("spec"), made);
  read_scale(setting_reader{meta.object("annotations")}, made);
  if (problem)
    return with_reason(*problem);
  name_pods(service, made);
  return made;
}

std::vector<std::string> warn_of_service(const json::object& service) {
  auto path = template_path_of(service);
  if (path.empty())
    return {};
  if (!annotation_of(service, "eventd.dev/url").empty())
    return {path
            + " has no effect: events go to the annotation eventd.dev/url"};
  idle_fields idle{service};
  idle.add_all_but("spec", {"template", "traffic", "runLatest", "release",
                            "pinned", "generation"});
  if (path != "spec.template")
    idle.add_all_but(path.substr(0, path.rfind('.')),
                     {"revisionTemplate", "template", "generation"});
  if (!read_traffic(service))
    idle.add("spec.traffic");
  service_reading::find_idle_annotations(service, "metadata.annotations", idle);
  service_reading::find_idle_annotations(service,
                                         path + ".metadata.annotations", idle);
  idle.add_pod(path + ".spec", program_use::server,
               {"container", "containerConcurrency", "concurrencyModel",
                "timeoutSeconds"});
  return idle.warnings(knative_service_kind);
}

} // namespace eventd::actors
