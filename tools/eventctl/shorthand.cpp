// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/shorthand.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "storage/model/words.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

struct time_unit {
  std::string_view name;
  uint64_t ms;
};

constexpr auto time_units = std::to_array<time_unit>({{"d", 86'400'000},
                                                      {"h", 3'600'000},
                                                      {"m", 60'000},
                                                      {"s", 1'000},
                                                      {"ms", 1}});

struct sink_prefix {
  std::string_view word;
  const char* api_version;
  const char* kind;
};

constexpr auto sink_prefixes = std::to_array<sink_prefix>({
  {"channel", "messaging.knative.dev/v1", "Channel"},
  {"imc", "messaging.knative.dev/v1", "InMemoryChannel"},
  {"broker", "eventing.knative.dev/v1", "Broker"},
  {"group", "eventd.dev/v1", "Group"},
  {"queue", "eventd.dev/v1", "Queue"},
  {"sequence", "flows.knative.dev/v1", "Sequence"},
  {"parallel", "flows.knative.dev/v1", "Parallel"},
  {"service", "v1", "Service"},
  {"svc", "v1", "Service"},
});

failure is_not(const std::string& text, const std::string& what) {
  return {ec::invalid_config, "'" + text + "' is not " + what};
}

} // namespace

result<uint64_t> parse_short_duration(const std::string& text) {
  constexpr auto digits = "0123456789";
  uint64_t ms = 0;
  std::string_view rest = text;
  auto unit = time_units.begin();
  do {
    auto number = rest.substr(0, rest.find_first_not_of(digits));
    rest.remove_prefix(number.size());
    auto name = rest.substr(0, rest.find_first_of(digits));
    rest.remove_prefix(name.size());
    auto count = parse_number(number);
    // Each unit comes once, so the sum cannot overflow.
    unit = std::ranges::find(unit, time_units.end(), name, &time_unit::name);
    if (!count || *count > UINT32_MAX || unit == time_units.end())
      return is_not(text, "a duration such as 500ms, 30s, 1h30m or 7d");
    ms += *count * unit++->ms;
  } while (!rest.empty());
  return ms;
}

result<std::string> iso_duration(const std::string& text) {
  if (text.starts_with('P'))
    return text;
  auto ms = parse_short_duration(text);
  if (!ms)
    return ms.error();
  auto part = [](uint64_t count, char unit) {
    return count == 0 ? "" : std::to_string(count) + unit;
  };
  auto s = *ms / 1'000;
  auto days = part(s / 86'400, 'D');
  auto time = part(s / 3'600 % 24, 'H') + part(s / 60 % 60, 'M');
  if (*ms % 1'000 != 0)
    time += std::to_string(s % 60) + '.'
            + std::to_string(1'000 + *ms % 1'000).substr(1) + 'S';
  else
    time += *ms == 0 ? "0S" : part(s % 60, 'S');
  return 'P' + days + (time.empty() ? "" : 'T' + time);
}

result<json::object> parse_reference(const std::string& text) {
  auto colon = text.find(':');
  auto word = std::string_view{text}.substr(0, colon);
  auto found = std::ranges::find(sink_prefixes, word, &sink_prefix::word);
  if (colon == text.npos || found == sink_prefixes.end())
    return is_not(text, "KIND:NAME, with one of the kinds channel, imc, "
                        "broker, group, queue, sequence, parallel and service");
  auto rest = text.substr(colon + 1);
  colon = rest.find(':');
  auto name = rest.substr(0, colon);
  if (!is_subdomain(name)
      || (colon != rest.npos && !is_label(rest.substr(colon + 1))))
    return is_not(rest, "NAME or NAME:NAMESPACE, in lower-case letters, "
                        "digits and '-'");
  json::object out{
    {"apiVersion", found->api_version}, {"kind", found->kind}, {"name", name}};
  if (colon != rest.npos)
    out["namespace"] = rest.substr(colon + 1);
  return out;
}

result<json::object> parse_sink(const std::string& text) {
  if (text.find("://") != text.npos)
    return json::object{{"uri", text}};
  auto ref = parse_reference(text);
  if (!ref)
    return failure{ec::invalid_config,
                   ref.error().detail
                     + "; a URL begins with http:// or https://"};
  return json::object{{"ref", *ref}};
}

result<std::pair<std::string, std::string>>
parse_pair(const std::string& text) {
  auto equals = text.find('=');
  if (equals == 0 || equals == text.npos)
    return is_not(text, "KEY=VALUE");
  return std::pair{text.substr(0, equals), text.substr(equals + 1)};
}

} // namespace eventd::eventctl
