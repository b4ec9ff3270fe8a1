// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod_parts.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/text/parsing.hpp"
#include "actors/base/text/quantity.hpp"
#include "actors/kind/warnings.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace pod_parts {

/// A larger probe has no effect, because a node repeats it so often.
constexpr size_t probe_bytes_max = size_t{16} << 10;

/// More seconds, successes or failures count as this many.
constexpr int64_t probe_number_max = 86'400;

std::string text_of(const json::value& x) {
  return x.is_string() ? std::string{x.get_string()} : json::serialize(x);
}

uint16_t read_port(strict_reader& from, program_spec& in) {
  const auto* given = from.any("port");
  if (!given || says_nothing(*given))
    return 0;
  auto text = text_of(*given);
  if (auto number = parse_number(text); number && *number <= UINT16_MAX)
    return static_cast<uint16_t>(*number);
  auto found = std::ranges::find(in.ports, text, &program_port::name);
  if (found != in.ports.end())
    return found->number;
  in.warnings.push_back(from.path_of("port")
                        + " has no effect: the container has no such port, so "
                          "the probe goes to the one that serves");
  return 0;
}

void read_get(strict_reader& from, program_probe& made, program_spec& in) {
  if (auto x = from.string("scheme").value_or(""); !x.empty() && x != "HTTP")
    return in.warnings.push_back(
      from.path_of("scheme")
      + " is not supported: the probe only checks that the port is open");
  auto path = from.string("path").value_or("");
  made.path = (path.starts_with('/') ? "" : "/") + path;
  for_each_object(from, "httpHeaders", [&](strict_reader x) {
    auto name = x.string("name").value_or("");
    auto value = x.string("value").value_or("");
    auto is_control = [](unsigned char c) { return c < ' ' || c == '\x7f'; };
    if (is_alnum_or(name, "-_.") && std::ranges::none_of(value, is_control))
      made.headers.emplace_back(name, value);
    else
      in.warnings.push_back(x.path_of("value")
                            + " has no effect: this is not a valid header");
  });
}

void read_exec(strict_reader from, program_probe& made, program_spec& in) {
  made.command = strings_in(from.any("command"));
  if (made.command.empty())
    return from.refuse("command", "is required");
  if (!in.image.empty() || in.command.empty())
    return;
  // The flags are not known here, but the program's own directory is allowed.
  const auto& program = in.command[0];
  if (!made.command[0].starts_with(program.substr(0, program.rfind('/') + 1)))
    in.warnings.push_back(
      from.path_of("command")
      + " must be in a --program-dir, or eventd does not start the program");
}

void read_handler(strict_reader& from, program_probe& made, program_spec& in) {
  auto count = 0;
  for (std::string_view key : {"httpGet", "tcpSocket", "grpc", "exec"}) {
    auto x = from.object(key);
    if (!x.present())
      continue;
    if (++count > 1) {
      in.warnings.push_back(from.path_of(key) + " has no effect");
      continue;
    }
    made.port = read_port(x, in);
    if (key == "httpGet")
      read_get(x, made, in);
    else if (key == "exec")
      read_exec(x, made, in);
    else if (key == "grpc")
      in.warnings.push_back(
        from.path_of(key)
        + " is not supported: the probe only checks that the port is open");
  }
  if (count == 0)
    from.refuse("needs httpGet, tcpSocket or exec");
}

std::optional<program_probe>
read_probe(strict_reader& container, std::string_view key, program_spec& in) {
  const auto* given = container.any(key);
  if (!given || says_nothing(*given))
    return {};
  std::optional<failure> problem;
  auto from = strict_reader::open(*given, container.path_of(key), problem);
  if (json::serialize(*given).size() > probe_bytes_max)
    from.refuse("has more than 16 KiB");
  program_probe made;
  read_handler(from, made, in);
  // As in Kubernetes, 0 means the default.
  auto read = [&](const char* name, int64_t& to, int64_t unit) {
    auto x = from.integer(name).value_or(0);
    if (x < 0)
      from.refuse(name, "cannot be negative");
    if (x > 0)
      to = std::min(x, probe_number_max) * unit;
  };
  read("initialDelaySeconds", made.delay_ms, 1'000);
  read("periodSeconds", made.period_ms, 1'000);
  read("timeoutSeconds", made.timeout_ms, 1'000);
  read("failureThreshold", made.failures, 1);
  if (key == "readinessProbe")
    read("successThreshold", made.successes, 1);
  else
    read("terminationGracePeriodSeconds", made.grace_ms, 1'000);
  made.grace_ms = std::min(made.grace_ms, grace_s_max * 1'000);
  if (!problem)
    return made;
  in.warnings.push_back(problem->detail + ", so the probe has no effect");
  return {};
}

/// Returns an amount of processors in thousandths, or else one of bytes.
uint64_t amount_of(const json::value& x, bool is_cpu) {
  auto text = text_of(x);
  if (is_cpu && text.ends_with('m'))
    text.pop_back();
  else if (is_cpu && x.is_double())
    text = std::to_string(x.get_double()) + 'k';
  else if (is_cpu)
    text += 'k';
  return parse_quantity(text).value_or(0);
}

} // namespace pod_parts

} // namespace

void read_probes(strict_reader& container, program_spec& made) {
  made.probes = {pod_parts::read_probe(container, "startupProbe", made),
                 pod_parts::read_probe(container, "readinessProbe", made),
                 pod_parts::read_probe(container, "livenessProbe", made)};
}

uint64_t read_byte_size(strict_reader& from, std::string_view key) {
  const auto* given = from.any(key);
  if (!given)
    return 0;
  auto text = pod_parts::text_of(*given);
  auto made = parse_size(text).value_or(parse_quantity(text).value_or(0));
  if (made == 0)
    from.refuse(key, "'" + text + "' must be a size such as 256Mi");
  return made;
}

void read_field_ref(strict_reader from, const json::object& workload,
                    strict_reader& pod, program_variable& made,
                    std::vector<std::string>& warnings) {
  auto path = from.string("fieldPath").value_or("");
  auto is_entry = path.ends_with("']")
                  && (path.starts_with("metadata.labels['")
                      || path.starts_with("metadata.annotations['"));
  auto is_address = path == "status.podIP" || path == "status.podIPs"
                    || path == "status.hostIP" || path == "status.hostIPs";
  made.is_pod_name = path == "metadata.name" || path == "metadata.uid";
  if (made.is_pod_name || path == "metadata.namespace")
    made.value = string_at(workload, path);
  else if (path == "spec.serviceAccountName")
    made.value = pod.string("serviceAccountName").value_or("default");
  else if (is_entry || is_address || path == "spec.nodeName")
    made.field = path;
  else
    from.refuse("fieldPath", "is not a field that a variable can have");
  if (is_address)
    warnings.push_back(from.path_of("fieldPath")
                       + " gives an address that only the Pod itself can use");
  if (path == "metadata.uid")
    warnings.push_back(from.path_of("fieldPath")
                       + " gives a unique text, but not the uid of the Pod");
}

std::string read_resource_ref(strict_reader from, strict_reader& container) {
  auto whole = from.string("resource").value_or("");
  std::string_view name = whole;
  auto group = take_word(name, '.');
  auto is_cpu = name == "cpu";
  if ((group != "limits" && group != "requests")
      || (!is_cpu && name != "memory"))
    from.refuse("resource", "must be the cpu or memory of limits or requests");
  auto resources = container.object("resources");
  const auto* given = resources.object(group).any(name);
  if (!given)
    given = resources.object("limits").any(name);
  uint64_t one = is_cpu ? 1'000 : 1;
  auto usual = group != "limits" ? 0 : is_cpu ? one : memory_bytes_default;
  auto amount = given ? pod_parts::amount_of(*given, is_cpu) : usual;
  const auto* divisor = from.any("divisor");
  auto unit = divisor ? pod_parts::amount_of(*divisor, is_cpu) : 0;
  if (unit == 0)
    unit = one;
  return std::to_string((amount + unit - 1) / unit);
}

} // namespace eventd::actors
