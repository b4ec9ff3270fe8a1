// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/server_socket.hpp"

#include <utility>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("a port has one listener, which sees its client leave", "[net]") {
  net::io_context context;
  tcp_acceptor first{context};
  tcp_acceptor second{context};
  REQUIRE(!listen_at(first, "127.0.0.1", 0).failed());
  auto at = first.local_endpoint();
  CHECK(listen_at(second, "127.0.0.1", at.port())
        == net::error::address_in_use);
  tcp_socket leaving{context};
  leaving.connect(at);
  tcp_socket accepted{context};
  first.accept(accepted);
  server_socket server{std::move(accepted), nullptr};
  CHECK(!server.has_ended());
  leaving.close();
  server.raw().wait(tcp_socket::wait_read);
  CHECK(server.has_ended());
}

TEST_CASE("a socket counts only the bytes that have arrived", "[net]") {
  net::io_context context;
  tcp_acceptor listener{context};
  REQUIRE(!listen_at(listener, "127.0.0.1", 0).failed());
  tcp_socket sending{context};
  sending.connect(listener.local_endpoint());
  tcp_socket accepted{context};
  listener.accept(accepted);
  server_socket server{std::move(accepted), nullptr};
  CHECK(server.received_bytes() == 0);
  sending.send(net::buffer("hello", 5));
  server.raw().wait(tcp_socket::wait_read);
  CHECK(server.received_bytes() == 5);
  server.close();
  CHECK(server.received_bytes() == 0);
}

} // namespace eventd::runtime
