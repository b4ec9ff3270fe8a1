// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/systemd.hpp"

#include <array>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "tests/fixtures/temp_dir.hpp"

namespace eventd::runtime {

TEST_CASE("systemd is notified at the socket that it names",
          "[runtime][systemd]") {
  tests::temp_dir dir;
  auto path = std::string{dir.path()} + "/notify";
  ::setenv("NOTIFY_SOCKET", path.c_str(), 1);
  CHECK(notify_systemd("READY=1").has_error());
  sockaddr_un at{};
  at.sun_family = AF_UNIX;
  path.copy(at.sun_path, sizeof at.sun_path - 1);
  auto in = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  CHECK(::bind(in, reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0);
  CHECK(notify_systemd("READY=1").has_value());
  std::array<char, 32> got{};
  CHECK(::read(in, got.data(), got.size() - 1) > 0);
  CHECK(std::string{got.data()} == "READY=1");
  ::close(in);
  ::unsetenv("NOTIFY_SOCKET");
  CHECK(notify_systemd("READY=1").has_value());
}

TEST_CASE("an error names the sandbox only if that can be its cause",
          "[runtime][systemd]") {
  const sandbox unit{true, true, true, true};
  const std::vector<std::pair<std::string, std::string>> rows{
    {"cannot create /srv/events: Read-only file system", "ReadWritePaths"},
    {"/run/user/1/tokens: cannot be read: Permission denied", "ProtectHome"},
    {"--file-dir: '/tmp/in' cannot be used: No such file", "PrivateTmp"},
    {"cannot listen on 0.0.0.0:443: Permission denied", "CAP_NET_BIND"},
    {"/srv/run/user/tokens: cannot be read: Permission denied", ""},
    {"/run/users/tokens: cannot be read: Permission denied", ""},
    {"/tmp/eventd.yaml:1:1: unknown option 'x'", ""},
  };
  for (const auto& [error, setting] : rows) {
    INFO(error);
    auto advice = unit.advice_for_error(error);
    CHECK(advice.empty() == setting.empty());
    CHECK(advice.find(setting) != std::string::npos);
    CHECK(sandbox{}.advice_for_error(error) == "");
  }
  CHECK(unit.advice_for_path("/var/tmp") != "");
  CHECK(unit.advice_for_program() != "");
  CHECK(sandbox{}.advice_for_program() == "");
}

} // namespace eventd::runtime
