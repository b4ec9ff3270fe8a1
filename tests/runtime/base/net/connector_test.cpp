// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/connector.hpp"

#include <optional>

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

namespace {

/// Three addresses: one answers, one refuses, and one drops each SYN because
/// its queue is full.
struct connector_scene {
  connector_scene() {
    for (auto* x : {&healthy, &refusing, &silent}) {
      x->open(tcp::v4());
      x->bind({net::ip::address_v4::loopback(), 0});
    }
    healthy.listen();
    silent.listen(0);
    filler.connect(silent.local_endpoint());
  }

  void start(const std::vector<tcp_acceptor*>& servers) {
    std::vector<tcp::endpoint> places;
    places.reserve(servers.size());
    for (auto* x : servers)
      places.push_back(x->local_endpoint());
    net::co_spawn(context, dial.connect(socket, places),
                  [this](const std::exception_ptr&, connector::error_code why) {
                    outcome = why;
                  });
  }

  /// Nothing may be left that keeps the context busy.
  connector::error_code finish() {
    context.run_for(std::chrono::seconds{20});
    REQUIRE(context.stopped());
    return outcome.value_or(net::error::would_block);
  }

  net::io_context context;
  tcp_acceptor healthy{context.get_executor()};
  tcp_acceptor refusing{context.get_executor()};
  tcp_acceptor silent{context.get_executor()};
  tcp_socket filler{context.get_executor()};
  tcp_socket socket{context.get_executor()};
  connector dial;
  std::optional<connector::error_code> outcome;
};

} // namespace

TEST_CASE_METHOD(connector_scene, "the first address that answers is taken",
                 "[runtime][connector]") {
  SECTION("behind one that refuses") {
    start({&refusing, &healthy, &silent});
  }
  SECTION("behind more silent ones than are tried at a time") {
    start({&silent, &silent, &refusing, &silent, &silent, &healthy});
  }
  REQUIRE_FALSE(finish());
  CHECK(socket.remote_endpoint() == healthy.local_endpoint());
}

TEST_CASE_METHOD(connector_scene, "without an answer, the reason is returned",
                 "[runtime][connector]") {
  SECTION("all refuse") {
    start({&refusing, &refusing});
    CHECK(finish() == net::error::connection_refused);
  }
  SECTION("there is no address") {
    start({});
    CHECK(finish() == net::error::host_not_found);
  }
  SECTION("the owner gives up") {
    start({&refusing, &silent});
    context.poll();
    dial.cancel();
    CHECK(finish() == net::error::operation_aborted);
  }
  CHECK_FALSE(socket.is_open());
}

TEST_CASE("IPv4 and IPv6 take turns", "[runtime][connector]") {
  auto v4 = [](uint16_t port) { return tcp::endpoint{tcp::v4(), port}; };
  auto v6 = [](uint16_t port) { return tcp::endpoint{tcp::v6(), port}; };
  CHECK(by_turns({v6(1), v6(2), v6(3), v4(4)})
        == std::vector{v6(1), v4(4), v6(2), v6(3)});
}
