// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/warnings.hpp"

#include <array>
#include <string_view>

#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/sink.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace warning_parts {

/// Clients and proxies take about 8 KiB of headers. One last warning counts
/// those that are left out, and a longer one is cut.
constexpr size_t count_max = 12;
constexpr size_t bytes_max = 400;

constexpr auto marks = std::to_array<std::string_view>(
  {"Stored, but has no effect", "Accepted, but has no effect"});

struct idle_key {
  std::string_view prefix;
  std::string_view why;
};

constexpr std::string_view no_injection = "create the Broker yourself";
constexpr std::string_view no_pods = "eventd needs no pods to deliver events";
constexpr std::string_view no_ingress
  = "each Service answers to its hosts on all of eventd's listeners";
constexpr auto idle_keys = std::to_array<idle_key>({
  {"eventing.knative.dev/injection", no_injection},
  {"knative-eventing-injection", no_injection},
  {"eventing.knative.dev/scope", no_pods},
  {"natsjetstream.eventing.knative.dev/fetch-",
   "eventd reads the stream in pages of its own"},
  {"natsjetstream.eventing.knative.dev/max-concurrency",
   "use eventd.dev/max-in-flight"},
  {"natsjetstream.eventing.knative.dev/retry-", "use spec.delivery"},
  {"rabbitmq.eventing.knative.dev/cpu-", no_pods},
  {"rabbitmq.eventing.knative.dev/memory-", no_pods},
  {"rabbitmq.eventing.knative.dev/prefetchCount",
   "use eventd.dev/max-in-flight"},
  {"autoscaling.eventing.knative.dev/", no_pods},
  {"keda.autoscaling.knative.dev/", no_pods},
  {"queue.sidecar.serving.knative.dev/", "eventd needs no sidecar"},
  {"networking.knative.dev/", no_ingress},
  {"serving.knative.dev/rollout",
   "move the requests in steps with spec.traffic"},
  {"bindings.knative.dev/exclude", "a SinkBinding binds all its subjects"},
  {"messaging.knative.dev/async-handler",
   "eventd answers a publisher as soon as it has stored the event"},
});

} // namespace warning_parts

struct warning_finder {
  void look_at_value(const schema& shape, const json::value& x,
                     const std::string& path) {
    if (shape.type == value_type::object && x.is_object())
      look_at_fields(shape, x.get_object(), path);
    if (shape.type != value_type::list || !x.is_array())
      return;
    size_t i = 0;
    for (const auto& item : x.get_array())
      look_at_value(*shape.items, item, path + '[' + std::to_string(i++) + ']');
  }

  void look_at_fields(const schema& shape, const json::object& members,
                      const std::string& path) {
    for (const auto& x : shape.fields) {
      const auto* given = members.if_contains(x.name);
      if (!x.read_only && given && !says_nothing(*given))
        look_at_field(x, *given, path_to(path, x.name));
    }
  }

  void look_at_field(const field& x, const json::value& given,
                     const std::string& path) {
    for (auto mark : warning_parts::marks)
      if (x.about.starts_with(mark)) {
        auto rest = x.about.substr(mark.size());
        rest.remove_suffix(rest.ends_with('.') ? 1 : 0);
        found.push_back(path + " has no effect" + std::string{rest});
        return;
      }
    look_at_value(*x.type, given, path);
  }

  void look_at_keys(const json::object& document, const std::string& path) {
    for (const auto& [key, x] : object_at(document, path))
      for (const auto& [prefix, why] : warning_parts::idle_keys)
        if (key.starts_with(prefix) && x != "disabled"
            && !(key.ends_with("/visibility") && path == "metadata.labels"))
          found.push_back(path + '[' + std::string{key}
                          + "] has no effect: " + std::string{why});
  }

  /// These annotations have an effect, but not on every kind.
  void look_at_annotations(const resource_kind& kind,
                           const json::object& document) {
    auto delivers = kind.read_subscription
                    || (kind.has_log() && !kind.name.ends_with("Sink"));
    if (!delivers && !kind.read_log && !kind.read_source)
      return;
    const auto& all = object_at(document, "metadata.annotations");
    for (const auto& x : all) {
      std::string_view key = x.key();
      auto note = [&](std::string_view why) {
        found.push_back("metadata.annotations[" + std::string{key}
                        + "] has no effect" + std::string{why});
      };
      if (key.starts_with("autoscaling.knative.dev/"))
        note(": eventd scales only Services");
      else if (!delivers
               && (key == kafka_order_key || key == rabbitmq_parallelism_key))
        note(" on a source or a sink");
      else if (key == rabbitmq_parallelism_key
               && parse_number(annotation_of(document, key)) > 1U
               && !all.contains("eventd.dev/max-in-flight"))
        note(" except to turn ordering off: to limit the requests, set "
             "eventd.dev/max-in-flight on the Trigger");
    }
  }

  void look_at_source(const json::object& document) {
    auto read = read_sink(document);
    auto to = read ? read->sink.ref : std::nullopt;
    if (!to || !to->is_channel()
        || to->namespace_name != string_at(document, "metadata.namespace"))
      return;
    if (find_path(document, "spec.delivery.retry")
        || find_path(document, "spec.delivery.backoffDelay"))
      found.push_back(
        "the retries in spec.delivery have no effect: eventd retries until the "
        + to->kind + " takes the event");
  }

  void add_all(const std::vector<std::string>& warnings,
               const std::string& path) {
    for (const auto& warning : warnings)
      found.push_back(path + ' ' + warning);
  }

  /// Takes one of Knative's filters, or a list of them.
  void look_at_filters(const json::value& x, const std::string& path) {
    size_t i = 0;
    if (const auto* list = x.if_array())
      for (const auto& item : *list)
        look_at_filters(item, path + '[' + std::to_string(i++) + ']');
    if (!x.is_object())
      return;
    for (const auto& [key, value] : x.get_object())
      if (key == "all" || key == "any" || key == "not")
        look_at_filters(value, path_to(path, key));
      else if (key.ends_with("sql") && value.is_string())
        add_all(filter_warnings(value.get_string()), path_to(path, key));
  }

  std::vector<std::string> found;
};

} // namespace

std::vector<std::string> warnings_of(const resource_kind& kind,
                                     const json::object& document) {
  warning_finder finder;
  if (kind.warn)
    finder.found = kind.warn(document);
  if (const auto* x = find_path(document, "spec.filters"))
    finder.look_at_filters(*x, "spec.filters");
  if (kind.read_subscription)
    finder.add_all(
      typed_filter_warnings(annotation_of(document, "eventd.dev/filter")),
      "metadata.annotations[eventd.dev/filter]");
  if (kind.read_source)
    finder.look_at_source(document);
  finder.look_at_annotations(kind, document);
  finder.look_at_keys(document, "metadata.annotations");
  finder.look_at_keys(document, "metadata.labels");
  finder.look_at_fields(*kind.fields, document, "");
  return std::move(finder.found);
}

std::vector<std::string> bounded_warnings(std::vector<std::string> all) {
  using warning_parts::bytes_max;
  using warning_parts::count_max;
  if (auto count = all.size(); count > count_max) {
    all.resize(count_max);
    all.push_back(std::to_string(count - count_max) + " more warnings");
  }
  for (auto& x : all)
    if (x.size() > bytes_max)
      x = readable(x.substr(0, bytes_max)) + "...";
  return all;
}

bool says_nothing(const json::value& x) {
  return x.is_null() || (x.is_object() && x.get_object().empty())
         || (x.is_array() && x.get_array().empty())
         || (x.is_string() && x.get_string().empty());
}

} // namespace eventd::actors
