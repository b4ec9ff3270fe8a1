// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/kube_files.hpp"

#include <fstream>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/net/file_watch.hpp"
#include "tests/fixtures/certificates.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/runtime/cluster/cluster_fixture.hpp"

namespace eventd::runtime {

TEST_CASE("the access to Kubernetes follows the files of its kubeconfig",
          "[runtime][tls]") {
  tests::temp_dir dir;
  tests::certificate_authority{"old"}.write_ca(dir / "ca");
  std::ofstream{dir / "config"} << R"(
current-context: x
contexts: [{name: x, context: {cluster: x, user: x}}]
clusters:
  - name: x
    cluster: {server: "https://api.invalid", certificate-authority: ca}
users: [{name: x, user: {token: secret}}]
)";
  auto api = follow_kube_access(dir / "config").value();
  tests::certificate_authority{"new"}.write_ca(dir / "ca");
  auto renewed = read_setting_file(dir / "ca").value();
  REQUIRE(api.trust.ca != renewed);
  CHECK(
    tests::clusters::eventually([&] { return api.now().trust.ca == renewed; }));
}

} // namespace eventd::runtime
