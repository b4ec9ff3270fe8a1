// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/service_address.hpp"

#include "actors/kind/core/core.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::object_of;

namespace {

const service_map services{{"prod/shop", "http://10.0.0.7"}};

} // namespace

TEST_CASE(
  "a Service's address comes from its annotation, or else from the flag",
  "[kind][service]") {
  auto plain = object_of(service_kind);
  CHECK(service_address(plain, services).uri == "http://10.0.0.7");
  auto noted = object_of(service_kind, "", R"({"eventd.dev/url": "http://a"})");
  CHECK(service_address(noted, services).uri == "http://a");
  CHECK(service_address(noted, {}).uri == "http://a");
  auto unknown = service_address(plain, {});
  CHECK(unknown.reason == "AddressUnknown");
  CHECK(unknown.uri.empty());
  CHECK(unknown.message.find("eventd.dev/url") != std::string::npos);
  CHECK(unknown.message.find("--service prod/shop=URL") != std::string::npos);
}

TEST_CASE("a Service's annotation must be a URL that events can be sent to",
          "[kind][service]") {
  auto admitted = [](const char* annotations) {
    return admit_service(object_of(service_kind, "", annotations), nullptr);
  };
  CHECK(admitted("{}").has_value());
  CHECK(admitted(R"({"eventd.dev/url": "http://a:80/in"})").has_value());
  for (const auto* url : {"", "shop", "/in", "ftp://a", "http://me@a"})
    tests::check_refused(
      admitted(("{\"eventd.dev/url\": \"" + std::string{url} + "\"}").c_str()),
      ec::invalid_resource, "metadata.annotations[eventd.dev/url]");
  tests::check_refused(admitted(R"({"eventd.dev/uri": "http://a"})"),
                       ec::invalid_resource,
                       "metadata.annotations[eventd.dev/uri]");
}

TEST_CASE("a reference to a Service leads to its URL, and adds a path",
          "[kind][service]") {
  auto noted
    = object_of(service_kind, "", R"({"eventd.dev/url": "http://a/in"})");
  auto led = [&](const char* uri, const json::object* document,
                 const service_map& known) {
    destination to{reference{"v1", "Service", "prod", "shop"}, uri, false, {}};
    return resolve(
      to, [&](const reference& x) { return address_of(x, document, known); });
  };
  CHECK(led("", &noted, {}).uri == "http://a/in");
  CHECK(led("/orders", &noted, {}).uri == "http://a/orders");
  CHECK(led("", nullptr, services).uri == "http://10.0.0.7");
  auto missing = led("", nullptr, {});
  CHECK(missing.reason == "RefNotFound");
  CHECK(missing.message.find("--service prod/shop=URL") != std::string::npos);
}

} // namespace eventd::actors
