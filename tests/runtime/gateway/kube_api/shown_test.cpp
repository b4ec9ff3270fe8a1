// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/shown.hpp"

#include <memory>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/document.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"

using namespace eventd;
using namespace eventd::runtime;
using actors::kind_of;
using actors::kind_role;
using actors::number_at;
using actors::string_at;

namespace {

constexpr std::string_view outside = "https://example.com/events";

actors::stored_object object_of(const actors::resource_kind* kind,
                                std::string document) {
  return {kind ? kind->key("prod", "orders")
               : "unknown.example.com/prod/orders",
          kind, std::make_shared<const std::string>(std::move(document)), 7};
}

const std::string ready_document = R"({"apiVersion":"example.com/v1",
  "metadata":{"name":"orders","namespace":"prod","uid":"u1"},
  "status":{"address":{"url":"http://orders-kn-channel.prod.svc.cluster.local"},
            "eventd":{"id":12}}})";

} // namespace

TEST_CASE("an object is shown with its version and the address that its client "
          "can use",
          "[api][shown]") {
  const auto& first = kind_of(kind_role::log);
  auto made = shown(object_of(&first, ready_document), outside, nullptr);
  CHECK(string_at(made, "metadata.resourceVersion") == "7");
  CHECK(string_at(made, "apiVersion") == first.api_version());
  CHECK(string_at(made, "status.address.url")
        == "https://example.com/events/prod/orders");

  auto other = first;
  other.plural = "brokers";
  made = shown(object_of(&other, ready_document), outside, nullptr, "v1beta1");
  CHECK(string_at(made, "apiVersion") == std::string{first.group} + "/v1beta1");
  CHECK(string_at(made, "status.address.url")
        == "https://example.com/events/prod/brokers/orders");
}

TEST_CASE("what has no address gets none, and an unknown kind stays as it is",
          "[api][shown]") {
  const auto& log = kind_of(kind_role::log);
  auto made = shown(object_of(&log, R"({"metadata":{}})"), outside, nullptr);
  CHECK(!made.contains("status"));
  made = shown(object_of(nullptr, ready_document), outside, nullptr, "v2");
  CHECK(string_at(made, "apiVersion") == "example.com/v1");
  CHECK(string_at(made, "status.address.url")
        == "http://orders-kn-channel.prod.svc.cluster.local");
  CHECK(string_at(made, "metadata.resourceVersion") == "7");
}

TEST_CASE("live figures stand beside what is stored, each with its own object",
          "[api][shown]") {
  actors::object_statistics statistics;
  statistics.channels[channel_id{12}].end = log_offset{5};
  auto& delivery = statistics.subscriptions["u1"];
  delivery.low = log_offset{3};
  delivery.end = log_offset{5};
  delivery.last_given_up = {{log_offset{2}, 500, "no"}};

  auto made = shown(object_of(&kind_of(kind_role::log), ready_document),
                    outside, &statistics);
  CHECK(number_at(made, "status.eventd.id") == 12);
  CHECK(number_at(made, "status.eventd.endOffset") == 5);

  const auto& subscription = kind_of(kind_role::subscription);
  made = shown(object_of(&subscription, R"({"metadata":{"uid":"u1"}})"),
               outside, &statistics);
  CHECK(number_at(made, "status.eventd.lag") == 2);
  CHECK(actors::find_path(made, "status.eventd.lastGivenUp")->as_array().size()
        == 1);
  made = shown(object_of(&subscription, R"({"metadata":{"uid":"u2"}})"),
               outside, &statistics);
  CHECK(!made.contains("status"));
}
