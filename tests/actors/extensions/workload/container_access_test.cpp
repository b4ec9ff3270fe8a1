// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/container_access.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/extensions/workload/instance.hpp"
#include "storage/model/base64.hpp"
#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

namespace {

run_program with_access(const std::string& argument,
                        const std::string& login = {}) {
  launch_context in;
  in.node_port = 1;
  in.find = [&](const reference& x) -> std::optional<json::object> {
    if (x.kind == "ServiceAccount")
      return tests::document(R"({"imagePullSecrets": [{"name": "login"}]})");
    if (x.name == "login")
      return tests::document(R"({"data": {".dockerconfigjson": ")"
                             + to_base64(login) + "\"}}");
    return x.name == "orders" ? std::optional{json::object{}} : std::nullopt;
  };
  program_spec spec;
  spec.account = {"v1", "ServiceAccount", "shop", "default"};
  run_program launch;
  launch.arguments = {argument};
  add_container_access(launch, spec, in);
  return launch;
}

} // namespace

TEST_CASE(
  "only the loopback URL of a channel that exists becomes a cluster name",
  "[workload][launch]") {
  CHECK(with_access("a=https://127.0.0.1:8443/shop/brokers/orders,http://"
                    "localhost:1/shop/orders;")
          .arguments[0]
        == "a=http://orders-kn-broker.shop.svc.cluster.local,http://"
           "orders-kn-channel.shop.svc.cluster.local;");
  for (const auto* same :
       {"http://localhost:1/app/health", "http://localhost:3000/shop/orders",
        "http://bus.test/shop/orders", "http://127.0.0.1:8080", "http"})
    CHECK(with_access(same).arguments[0] == same);
}

TEST_CASE("a login keeps only its password, and a new one replaces no instance",
          "[workload][launch]") {
  blueprint good;
  good.launch = with_access("",
                            R"({"credsStore": "x",
        "auths": {"r.test": {"username": "a", "password": "b"}}})");
  CHECK(good.launch->pull_logins.at(0).config
        == R"({"auths":{"r.test":{"auth":"YTpi"}}})");
  blueprint bad;
  bad.launch = with_access("", R"({"credsStore": "x"})");
  CHECK(bad.launch->pull_logins.at(0).problem == "it has no user and password");
  CHECK(good.is_like(bad));
}

} // namespace eventd::actors
