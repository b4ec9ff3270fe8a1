// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/otlp/settings.hpp"

#include <cstdlib>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/config/directories.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::otlp {

namespace {

/// With this many spans, the queue may take about a GiB.
constexpr int64_t queued_spans_max = 262'144;
constexpr int64_t setting_ms_max = 3'600'000;

class settings_reader {
public:
  settings_reader(const variable_reader& variable,
                  std::vector<std::string>& warnings)
    : variable_(variable), warnings_(warnings) {}

  std::optional<settings> read() {
    settings out;
    if (!is_wanted() || !read_url(out) || !read_trust(out.trust))
      return {};
    if (auto name = of_exporter("COMPRESSION");
        !word(name).empty() && word(name) != "none")
      warn(name, "is ignored, because eventd does not compress spans");
    auto headers = of_exporter("HEADERS");
    for (auto& [name, value] : pairs(headers))
      if (cloudevents::token_chars.has_all(name)
          && cloudevents::is_field_value(value))
        out.headers.emplace_back(name, value);
      else
        warn(headers,
             "has a header that HTTP does not allow, which is ignored");
    for (auto& [name, value] : pairs("OTEL_RESOURCE_ATTRIBUTES"))
      out.resource[name] = value;
    if (auto name = text("OTEL_SERVICE_NAME"); !name.empty())
      out.resource["service.name"] = name;
    read_sampler(out.sampler);
    read_number(of_exporter("TIMEOUT"), setting_ms_max, out.timeout_ms);
    read_number("OTEL_BSP_SCHEDULE_DELAY", setting_ms_max, out.delay_ms);
    read_number("OTEL_BSP_MAX_QUEUE_SIZE", queued_spans_max, out.queue_max);
    out.batch_max = std::min(out.batch_max, out.queue_max);
    read_number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", out.queue_max, out.batch_max);
    return out;
  }

private:
  std::string text(const std::string& name) const {
    auto value = variable_(name);
    std::erase(value, '\r'); // From a file of variables with CRLF.
    return std::string{cloudevents::trimmed(value)};
  }

  std::string word(const std::string& name) const {
    return ascii::lower(text(name));
  }

  /// The variable for traces wins over that for all signals.
  std::string of_exporter(const std::string& end) const {
    auto own = "OTEL_EXPORTER_OTLP_TRACES_" + end;
    return text(own).empty() ? "OTEL_EXPORTER_OTLP_" + end : own;
  }

  /// It never quotes the value, which may be secret. Returns false.
  bool warn(const std::string& name, const std::string& problem) {
    warnings_.push_back(name + ' ' + problem);
    return false;
  }

  bool is_wanted() {
    auto exporters = word("OTEL_TRACES_EXPORTER");
    if (text(of_exporter("ENDPOINT")).empty()
        || word("OTEL_SDK_DISABLED") == "true" || exporters == "none")
      return false;
    if (!exporters.empty() && exporters.find("otlp") == exporters.npos)
      return warn("OTEL_TRACES_EXPORTER",
                  "does not name otlp, so no spans are exported");
    auto name = of_exporter("PROTOCOL");
    if (word(name) == "grpc")
      return warn(name, "is grpc, so no spans are exported; use http/protobuf, "
                        "usually at port 4318");
    if (!word(name).empty() && word(name) != "http/protobuf")
      warn(name, "is ignored, because eventd always sends http/protobuf");
    return true;
  }

  bool read_url(settings& out) {
    auto name = of_exporter("ENDPOINT");
    auto url = parse_http_url(text(name));
    if (!url && text(name).find('@') != std::string::npos)
      return warn(name, "has a login, so no spans are exported; use "
                        "OTEL_EXPORTER_OTLP_HEADERS");
    if (!url)
      return warn(
        name,
        "is not a URL such as http://collector:4318, so no spans are exported");
    out.url = *url;
    if (name == "OTEL_EXPORTER_OTLP_ENDPOINT") {
      auto& target = out.url.target;
      auto end = std::min(target.find('?'), target.size());
      if (target.substr(0, end).ends_with("/v1/traces"))
        warn(name,
             "gets /v1/traces appended, although it already ends with it");
      target.insert(end, target[end - 1] == '/' ? "v1/traces" : "/v1/traces");
    }
    return true;
  }

  bool read_trust(actors::http_trust& out) {
    out.is_configured = true;
    for (auto [end, pem] : {std::pair{"CERTIFICATE", &out.ca},
                            {"CLIENT_CERTIFICATE", &out.certificate},
                            {"CLIENT_KEY", &out.key}})
      if (auto name = of_exporter(end); !text(name).empty())
        if (auto why = read_whole_file(text(name), *pem))
          return warn(name, "names a file that cannot be read, so no spans are "
                            "exported: "
                              + why.message());
    return true;
  }

  /// Reads "a=1,b=two%20words".
  actors::header_list pairs(const std::string& name) {
    actors::header_list found;
    auto all = text(name);
    for (std::string_view rest = all; !rest.empty();) {
      auto item = cloudevents::trimmed(take_word(rest, ','));
      auto equals = item.find('=');
      auto value = percent_decoded(item.substr(equals + 1));
      if (equals != item.npos && equals > 0 && value)
        found.emplace_back(cloudevents::trimmed(item.substr(0, equals)),
                           cloudevents::trimmed(*value));
      else if (!item.empty())
        warn(name, "has an entry that is not KEY=VALUE, which is ignored");
    }
    return found;
  }

  void read_number(const std::string& name, int64_t most, int64_t& out) {
    auto number = parse_number(text(name)).value_or(0);
    if (number >= 1 && number <= static_cast<uint64_t>(most))
      out = static_cast<int64_t>(number);
    else if (!text(name).empty())
      warn(name, "is ignored, because it is not a number from 1 to "
                   + std::to_string(most));
  }

  void read_sampler(actors::trace_sampler& out) {
    constexpr std::string_view prefix = "parentbased_";
    auto name = word("OTEL_TRACES_SAMPLER");
    auto follows_parent = name.starts_with(prefix);
    auto root = name.substr(follows_parent ? prefix.size() : 0);
    auto argument = text("OTEL_TRACES_SAMPLER_ARG");
    if (root != "always_on" && root != "always_off" && root != "traceidratio") {
      if (!name.empty())
        warn("OTEL_TRACES_SAMPLER",
             "is unknown, so parentbased_always_on is used");
      else if (!argument.empty())
        warn("OTEL_TRACES_SAMPLER_ARG",
             "needs OTEL_TRACES_SAMPLER=parentbased_traceidratio");
      return;
    }
    out = {follows_parent, root == "always_off" ? 0.0 : 1.0};
    if (root != "traceidratio" || argument.empty())
      return;
    char* end = nullptr;
    auto ratio = std::strtod(argument.c_str(), &end);
    if (*end == '\0' && ratio >= 0 && ratio <= 1)
      out.ratio = ratio;
    else
      warn("OTEL_TRACES_SAMPLER_ARG",
           "is not a number from 0 to 1, such as 0.01, so 1 is used");
  }

  const variable_reader& variable_;
  std::vector<std::string>& warnings_;
};

} // namespace

std::optional<settings> read_settings(const variable_reader& variable,
                                      std::vector<std::string>& warnings) {
  return settings_reader{variable, warnings}.read();
}

} // namespace eventd::runtime::otlp
