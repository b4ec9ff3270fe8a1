// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/kind/core/core.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace service_parts {

constexpr schema target_port{value_type::number_or_text};
constexpr word_schema protocol({"TCP", "UDP", "SCTP"});
constexpr open_schema port({
  {"name", &schemas::text, "Name of the port.", 1},
  {"protocol", &protocol, "TCP, UDP or SCTP. The default is TCP.", 2},
  {"port", &schemas::integer, "Number of the port.", 3, true},
  {"targetPort", &target_port,
   "The port on the Pods to which Kubernetes would forward.", 4},
  {"nodePort", &schemas::integer,
   "The port that Kubernetes would open on each node.", 5},
  {"appProtocol", &schemas::text,
   "The application protocol of the port, such as http.", 6},
});
constexpr schema ports{value_type::list, {}, &port, {}, {}, "port"};

constexpr word_schema type({"ClusterIP", "NodePort", "LoadBalancer",
                            "ExternalName"});
constexpr open_schema spec({
  {"ports", &ports, "Ports of the Service.", 1},
  {"selector", &schemas::text_map,
   "Labels of Pods. eventd sends to the first Deployment, by name, that it "
   "runs and whose template has them all.",
   2},
  {"clusterIP", &schemas::text,
   "The IP address of the Service in a Kubernetes cluster. With a selector, "
   "the default is None.",
   3},
  {"type", &type, "How Kubernetes would expose the Service.", 4},
  {"externalIPs", &schemas::texts,
   "More IP addresses at which Kubernetes would expose it.", 5},
  {"externalName", &schemas::text,
   "The DNS name for which the Service is an alias.", 10},
});

constexpr object_schema status({
  {"address", &shapes::address,
   "Where eventd sends the events for this Service, if it knows."},
  {"loadBalancer", &schemas::open_object, "Always empty.", 1},
  {"eventd", &schemas::open_object,
   "The Deployment that it selects, or why eventd does not start that."},
});
constexpr object_schema whole({
  {"spec", &spec,
   "Only the selector has an effect. For a program that runs somewhere else, "
   "set the annotation eventd.dev/url.",
   2},
  shapes::status(status, 3),
});

std::string text_or(std::string_view text, const char* otherwise) {
  return text.empty() ? otherwise : std::string{text};
}

std::string show_type(const json::object& document) {
  return text_or(string_at(document, "spec.type"), "ClusterIP");
}

std::string show_cluster_ip(const json::object& document) {
  return text_or(string_at(document, "spec.clusterIP"), "<none>");
}

std::string show_external(const json::object& document) {
  return text_or(string_at(document, "spec.externalName"), "<none>");
}

/// Returns a text such as "80/TCP,443:30443/TCP".
std::string show_ports(const json::object& document) {
  std::string made;
  for (const auto& x : array_at(document, "spec.ports")) {
    const auto& one = x.get_object();
    made += (made.empty() ? "" : ",") + std::to_string(number_at(one, "port"));
    if (auto node = number_at(one, "nodePort"); node > 0)
      made += ':' + std::to_string(node);
    made += '/' + text_or(string_at(one, "protocol"), "TCP");
  }
  return text_or(made, "<none>");
}

/// Returns a text such as "app=shop,tier=web".
std::string show_selector(const json::object& document) {
  std::string made;
  for (const auto& [key, value] : object_at(document, "spec.selector"))
    if (value.is_string())
      made += (made.empty() ? "" : ",") + std::string{key} + '='
              + std::string{value.get_string()};
  return text_or(made, "<none>");
}

constexpr auto short_names = std::to_array<std::string_view>({"svc"});
constexpr auto categories = std::to_array<std::string_view>({"all"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"Type", "spec.type", "How Kubernetes would expose the Service.", false,
   false, show_type},
  {"Cluster-IP", "spec.clusterIP",
   "The IP address of the Service in a Kubernetes cluster.", false, false,
   show_cluster_ip},
  {"External-IP", "spec.externalName",
   "The DNS name for which the Service is an alias.", false, false,
   show_external},
  {"Port(s)", "spec.ports[*].port", "Ports of the Service.", false, false,
   show_ports},
  age_column,
  {"Selector", "spec.selector", "Labels of the Pods that receive its events.",
   true, false, show_selector},
});

} // namespace service_parts

result<void> admit_core_service(const json::object& given,
                                const json::object* current) {
  size_t i = 0;
  for (const auto& x : array_at(given, "spec.ports")) {
    auto port = number_at(x.get_object(), "port");
    if (port < 1 || port > 65'535)
      return invalid_field("spec.ports[" + std::to_string(i) + "].port",
                           "must be 1 to 65535");
    ++i;
  }
  return admit_service(given, current);
}

/// Helm 3 waits until a Service has a cluster IP, or says that it has none.
void complete_core_service(json::object& given) {
  if (!object_at(given, "spec.selector").empty()
      && string_at(given, "spec.clusterIP").empty()
      && string_at(given, "spec.type") != "ExternalName")
    given["spec"].get_object()["clusterIP"] = "None";
}

computed_status judge_core_service(const json::object&, const service_map&) {
  return {{}, {{"loadBalancer", json::object{}}}};
}

std::vector<std::string> warn_of_core_service(const json::object& document) {
  auto ports = unserved_ports_of(document);
  if (ports.empty() || object_at(document, "spec.selector").empty())
    return {};
  return {"spec.ports: " + std::to_string(ports[0])
          + " has no effect: eventd serves only the port "
          + std::to_string(number_at(*served_port_of(document), "port"))};
}

} // namespace

const json::object* served_port_of(const json::object& service) {
  auto ports = objects_at(service, "spec.ports");
  // The address of a Service has no port, so it means 80.
  for (const auto* x : ports)
    if (number_at(*x, "port") == 80)
      return x;
  return ports.empty() ? nullptr : ports.front();
}

std::vector<uint16_t> unserved_ports_of(const json::object& service) {
  auto target_of = [](const json::object& x) {
    const auto* given = x.if_contains("targetPort");
    return given ? *given : json::value(number_at(x, "port"));
  };
  const auto* served = served_port_of(service);
  std::vector<uint16_t> others;
  for (const auto* x : objects_at(service, "spec.ports"))
    if (auto port = number_at(*x, "port");
        port != number_at(*served, "port")
        && target_of(*x) != target_of(*served))
      others.push_back(static_cast<uint16_t>(port));
  return others;
}

const resource_kind service_kind{
  .group = "",
  .version = "v1",
  .name = "Service",
  .plural = "services",
  .about = "Gives a name to a program that receives events, so that other "
           "objects can refer to it.",
  .short_names = service_parts::short_names,
  .categories = service_parts::categories,
  .names = name_form::label,
  .fields = &service_parts::whole,
  .columns = service_parts::columns,
  .admit = admit_core_service,
  .complete = complete_core_service,
  .warn = warn_of_core_service,
  .judge = judge_core_service,
  .address = service_address,
};

} // namespace eventd::actors
