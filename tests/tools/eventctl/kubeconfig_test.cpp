// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/text/yaml.hpp"
#include "tests/tools/eventctl/command.hpp"

using namespace eventd;
using tests::run_command;
using tools::exit_code;

TEST_CASE("a kubeconfig names the server and the namespace",
          "[eventctl][kubeconfig]") {
  auto server = tests::api_server({});
  auto x = run_command(server, {"kubeconfig", "-n", "shop"});
  CHECK(x.code == exit_code::ok);
  CHECK(x.err.empty());
  CHECK(x.out
        == "apiVersion: v1\nkind: Config\nclusters:\n  - name: eventd\n"
           "    cluster:\n      server: \""
             + server.url()
             + "\"\n      insecure-skip-tls-verify: true\n      extensions:\n"
               "        - name: eventd.dev\n          extension: {}\n"
               "contexts:\n"
               "  - name: eventd\n    context:\n      cluster: eventd\n"
               "      namespace: shop\ncurrent-context: eventd\n");
}

TEST_CASE("whatever a user types stays text in a kubeconfig",
          "[eventctl][kubeconfig]") {
  auto server = tests::api_server({});
  for (std::string ns : {"2026", "true", "a\nb: c", "\"", "a #b"}) {
    INFO(ns);
    auto x = run_command(server, {"kubeconfig", "-n", ns});
    auto read = runtime::parse_manifests(x.out);
    REQUIRE(read.has_value());
    CHECK(read->at(0).at_pointer("/contexts/0/context/namespace")
          == ns.c_str());
  }
}

TEST_CASE("a kubeconfig is printed with a warning if kubectl will not work",
          "[eventctl][kubeconfig]") {
  auto old = tests::answering(404, "");
  auto x = run_command(old, {"kubeconfig"});
  CHECK(x.code == exit_code::ok);
  CHECK(x.out.find("server: \"" + old.url()) != std::string::npos);
  CHECK(x.err.find("too old") != std::string::npos);
  auto nobody = [] { return tests::answering(200, "").url(); }();
  auto y = run_command(nobody, {"kubeconfig", "-o", "json"});
  CHECK(y.code == exit_code::ok);
  CHECK(y.out.starts_with("{\n  \"apiVersion\": \"v1\""));
  CHECK(y.err.starts_with("warning: kubectl will not reach the server: "));
}
