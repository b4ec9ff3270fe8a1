// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/kube_access.hpp"

#include <array>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

void write(const std::string& path, const std::string& text) {
  std::ofstream{path} << text;
}

/// What eventd makes of a kubeconfig with this cluster and user.
result<actors::kube_access> access_of_config(const tests::temp_dir& dir,
                                             const std::string& cluster,
                                             const std::string& user) {
  write(dir / "config", "apiVersion: v1\nkind: Config\n"
                        "current-context: work\n"
                        "contexts:\n"
                        "- name: other\n  context: {cluster: none}\n"
                        "- name: work\n  context: {cluster: c, user: u}\n"
                        "clusters:\n- name: c\n  cluster: {"
                          + cluster + "}\nusers:\n- name: u\n  user: {" + user
                          + "}\n");
  return find_kube_access(dir / "config", {});
}

const std::string server = "server: https://k8s.example:6443/";

} // namespace

TEST_CASE("a kubeconfig says where the API is, and who asks",
          "[runtime][config][kube]") {
  tests::temp_dir dir;
  write(dir / "ca.pem", "CA");
  auto x = access_of_config(
    dir, server + ", certificate-authority: ca.pem",
    "client-certificate-data: Q0VSVA==, client-key-data: S0VZ, token: secret");
  REQUIRE(x);
  CHECK(x->url == "https://k8s.example:6443");
  CHECK(x->token == "secret");
  CHECK(x->trust.ca == "CA");
  CHECK(x->trust.certificate == "CERT");
  CHECK(x->trust.key == "KEY");
  CHECK_FALSE(x->trust.is_unchecked);
  x = access_of_config(dir, server + ", insecure-skip-tls-verify: true",
                       "token: old, tokenFile: t");
  REQUIRE(x);
  CHECK(x->trust.is_unchecked);
  // The file may change, so it takes precedence over a fixed token.
  CHECK(x->token.empty());
  CHECK(x->token_file == std::string{dir / "t"});
}

TEST_CASE("a kubeconfig that eventd cannot use is refused with its field",
          "[runtime][config][kube]") {
  tests::temp_dir dir;
  for (const auto& [cluster, user, field] :
       std::vector<std::array<std::string, 3>>{
         {"", "", "clusters[c].server"},
         {"server: k8s.example", "", "clusters[c].server"},
         {server + ", proxy-url: http://p", "", "clusters[c].proxy-url"},
         {server + ", certificate-authority: none.pem", "",
          "clusters[c].certificate-authority"},
         {server + ", certificate-authority-data: '?'", "",
          "clusters[c].certificate-authority-data"},
         {server, "exec: {command: aws}", "users[u].exec"},
         {server, "auth-provider: {name: gcp}", "users[u].auth-provider"},
         {server, "username: a, password: b", "users[u].username"},
         {server, "client-certificate-data: Q0VSVA==", "users[u].client-key"},
         {server, "token: 7", "users[u].token"}}) {
    auto x = access_of_config(dir, cluster, user);
    REQUIRE(x.has_error());
    INFO(x.error().detail);
    CHECK(x.error() == ec::invalid_config);
    CHECK(x.error().detail.starts_with(
      "--kubeconfig: " + std::string{dir / "config"} + ": " + field + ' '));
  }
  for (const auto* text :
       {"", "a: [", "clusters: []", "current-context: none", "[]"}) {
    INFO(text);
    write(dir / "config", text);
    CHECK(find_kube_access(dir / "config", {}).has_error());
  }
  CHECK(find_kube_access(dir / "none", {}).has_error());
}

TEST_CASE("in a pod it is the API of the cluster, unless the pod has no token",
          "[runtime][config][kube]") {
  tests::temp_dir dir;
  pod_environment pod{"10.96.0.1", "443", dir / "account"};
  CHECK(find_kube_access("", pod)->url.empty());
  CHECK(find_kube_access("", pod)->lacks_pod_token);
  CHECK_FALSE(find_kube_access("", {})->lacks_pod_token);
  std::filesystem::create_directory(dir / "account");
  write(dir / "account/token", "t");
  write(dir / "account/ca.crt", "CA");
  auto x = find_kube_access("", pod);
  REQUIRE(x);
  CHECK(x->url == "https://10.96.0.1:443");
  CHECK(x->token_file == std::string{dir / "account/token"});
  CHECK(x->trust.ca == "CA");
  pod.host = "fd00::1";
  CHECK(find_kube_access("", pod)->url == "https://[fd00::1]:443");
  CHECK(find_kube_access("", {})->url.empty());
}
