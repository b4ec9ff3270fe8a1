// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/local_account.hpp"

#include <catch2/catch_test_macros.hpp>
#include <unistd.h>

namespace eventd::runtime {

TEST_CASE("a loopback client has an owner only while its socket is open",
          "[runtime][access]") {
  net::io_context io;
  tcp::acceptor listener{io, {net::ip::address_v4::loopback(), 0}};
  tcp::socket client{io};
  client.connect(listener.local_endpoint());
  auto server = listener.accept();
  auto from = client.local_endpoint();
  CHECK(owner_of_client(from, server.local_endpoint()) == ::geteuid());
  CHECK(is_trusted_account(::geteuid()));
  client.close();
  CHECK_FALSE(owner_of_client(from, server.local_endpoint()));
}

} // namespace eventd::runtime
