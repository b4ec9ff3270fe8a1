// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <csignal>
#include <filesystem>
#include <fstream>

#include <catch2/catch_test_macros.hpp>

#include "tests/system/node.hpp"

namespace eventd::tests {

TEST_CASE("a folder of manifests is applied, shown and deleted, whatever is in "
          "it",
          "[system][eventctl]") {
  eventd_node node;
  auto folder = node.file("manifests");
  std::filesystem::create_directories(folder);
  std::ofstream{folder / "a.yaml"}
    << "apiVersion: v1\nkind: Secret\nmetadata: {name: key, namespace: shop}\n"
       "stringData: {token: very-secret}\n"
       "---\napiVersion: messaging.knative.dev/v1\nkind: InMemoryChannel\n"
       "metadata: {name: fast, namespace: shop}\n";
  std::ofstream{folder / "z.yaml"}
    << "apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n";
  auto applied = eventctl(node, {"apply", "-f", folder.string()});
  INFO(applied.out << applied.err);
  CHECK(applied.code == 0);
  CHECK(applied.out
        == "namespace/shop created\nsecret/key created\n"
           "inmemorychannel.messaging.knative.dev/fast created\n");
  auto names = eventctl(node, {"get", "secrets,imc", "-A", "-o", "name"});
  CHECK(names.out
        == "secret/key\ninmemorychannel.messaging.knative.dev/fast\n");
  auto told = eventctl(node, {"describe", "secret/key", "-n", "shop"});
  CHECK(told.out.find("token: (11 bytes)") != std::string::npos);
  CHECK(told.out.find("very-secret") == std::string::npos);
  auto gone = eventctl(node, {"delete", "-f", folder.string()});
  INFO(gone.err);
  CHECK(gone.code == 0);
  CHECK(eventctl(node, {"get", "secrets,imc", "-A", "-o", "name"}).out.empty());
}

TEST_CASE("a watch shows each change, also after a restart",
          "[system][eventctl]") {
  eventd_node node;
  node.create_channel("default/first");
  process watch{"eventctl",
                {"--server", node.url(), "get", "channels", "-w", "-o", "name",
                 "--output-watch-events"}};
  const std::string kind = "channel.messaging.knative.dev/";
  CHECK(watch.wait_for_line("ADDED " + kind + "first"));
  node.create_channel("default/second");
  CHECK(watch.wait_for_line("ADDED " + kind + "second"));
  node.kill();
  node.start();
  CHECK(eventctl(node, {"delete", "channel", "first"}).code == 0);
  CHECK(watch.wait_for_line("DELETED " + kind + "first"));
  watch.signal(SIGINT);
  CHECK(watch.wait() == 0);
}

} // namespace eventd::tests
