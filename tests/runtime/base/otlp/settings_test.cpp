// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/otlp/settings.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "runtime/base/otlp/messages.hpp"

using namespace eventd::runtime;

namespace {

using otel_variables = std::map<std::string, std::string>;

/// The names have no `OTEL_`. The endpoint has a default.
std::optional<otlp::settings> otel(otel_variables given,
                                   std::vector<std::string>& warnings) {
  given.emplace("EXPORTER_OTLP_ENDPOINT", "http://collector:4318");
  return otlp::read_settings(
    [&](const std::string& name) { return given[name.substr(5)]; }, warnings);
}

std::optional<otlp::settings> otel(const otel_variables& given) {
  std::vector<std::string> warnings;
  auto found = otel(given, warnings);
  CHECK(warnings == std::vector<std::string>{});
  return found;
}

} // namespace

TEST_CASE("spans need an endpoint, and can be turned off", "[otlp]") {
  CHECK(otel({}));
  CHECK_FALSE(otel({{"EXPORTER_OTLP_ENDPOINT", " "}}));
  CHECK_FALSE(otel({{"SDK_DISABLED", "TRUE"}}));
  CHECK_FALSE(otel({{"TRACES_EXPORTER", "none"}}));
}

TEST_CASE("only the endpoint of all signals gets a path", "[otlp]") {
  auto path = [](const std::string& name, const std::string& url) {
    return otel({{name, url}}).value().url.target;
  };
  CHECK(path("EXPORTER_OTLP_ENDPOINT", "http://a:1") == "/v1/traces");
  CHECK(path("EXPORTER_OTLP_ENDPOINT", "https://a/b/\r") == "/b/v1/traces");
  CHECK(path("EXPORTER_OTLP_ENDPOINT", "http://a/b?c") == "/b/v1/traces?c");
  CHECK(path("EXPORTER_OTLP_TRACES_ENDPOINT", "http://a/b") == "/b");
}

TEST_CASE("the standard variables are read", "[otlp]") {
  auto found = otel({{"EXPORTER_OTLP_HEADERS", "lost=1"},
                     {"EXPORTER_OTLP_TRACES_HEADERS", "a=Basic%20x==, b = 2,"},
                     {"RESOURCE_ATTRIBUTES", "service.name=x,zone=a"},
                     {"SERVICE_NAME", "bus"},
                     {"TRACES_SAMPLER", "ParentBased_TraceIdRatio"},
                     {"TRACES_SAMPLER_ARG", "0.25"},
                     {"BSP_MAX_QUEUE_SIZE", "100"}})
                 .value();
  CHECK(found.headers
        == eventd::actors::header_list{{"a", "Basic x=="}, {"b", "2"}});
  CHECK(found.resource
        == otel_variables{{"service.name", "bus"}, {"zone", "a"}});
  CHECK(found.sampler.follows_parent);
  CHECK(found.sampler.ratio == 0.25);
  CHECK(found.batch_max == 100);
}

TEST_CASE("a bad variable gets a warning that does not quote it", "[otlp]") {
  auto [name, value, exports] = GENERATE(table<std::string, std::string, bool>({
    {"EXPORTER_OTLP_ENDPOINT", "secret:4318", false},
    {"EXPORTER_OTLP_PROTOCOL", "grpc", false},
    {"EXPORTER_OTLP_CERTIFICATE", "/no/secret", false},
    {"TRACES_EXPORTER", "zipkin", false},
    {"EXPORTER_OTLP_PROTOCOL", "http/json", true},
    {"EXPORTER_OTLP_COMPRESSION", "gzip", true},
    {"EXPORTER_OTLP_HEADERS", "secret", true},
    {"EXPORTER_OTLP_HEADERS", "a=secret%0d%0ab:c", true},
    {"EXPORTER_OTLP_TIMEOUT", "10s", true},
    {"TRACES_SAMPLER", "xray", true},
    {"TRACES_SAMPLER_ARG", "0.1", true},
    {"BSP_MAX_EXPORT_BATCH_SIZE", "0", true},
  }));
  CAPTURE(name, value);
  std::vector<std::string> warnings;
  auto found = otel({{name, value}}, warnings);
  CHECK(found.has_value() == exports);
  CHECK((!found || found->headers.empty()));
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].starts_with("OTEL_" + name + ' '));
  CHECK(warnings[0].find("secret") == std::string::npos);
}

TEST_CASE("any answer but a partial success is a full one", "[otlp]") {
  auto partial = otlp::decode_response("\x0a\x06\x08\x03\x12\x02no");
  CHECK(partial.rejected == 3);
  CHECK(partial.message == "no");
  for (const auto* body : {"", "{}", "OK", "\x0a\x7f\x08\x03"})
    CHECK(otlp::decode_response(body).rejected == 0);
}
