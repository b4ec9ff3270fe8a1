// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/pod_network.hpp"

#include <unistd.h>

#include <boost/asio/ip/udp.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

namespace eventd::runtime {

TEST_CASE(
  "two lookups with one id get their own answers from the real name server",
  "[container]") {
  using namespace std::string_literals;
  using net::ip::udp;
  net::io_context context;
  const udp::endpoint any{net::ip::address_v4::loopback(), 0};
  udp::socket server{context, any};
  udp::socket front{context, any};
  udp::socket back{context, any};
  back.connect(server.local_endpoint());
  tcp_acceptor listener{context, {any.address(), 0}};
  std::vector<open_file> sockets;
  for (int x :
       {listener.native_handle(), front.native_handle(), back.native_handle()})
    sockets.emplace_back(::dup(x));
  auto network = std::make_shared<pod_network>(
    context, neighbours{std::make_shared<actors::served_hosts>(), {}},
    actors::pod_account{});
  auto started = network->start(std::move(sockets));
  REQUIRE(started);
  auto receive = [&](udp::socket& at) {
    while (at.available() == 0)
      context.run_one_for(std::chrono::milliseconds{1});
    std::string bytes(at.available(), '\0');
    at.receive(net::buffer(bytes));
    return bytes;
  };
  auto query = [](char name) {
    return "id\1\0\0\1\0\0\0\0\0\0\1"s + name + "\0\0\1\0\1"s;
  };
  udp::socket a{context, any};
  udp::socket b{context, any};
  a.send_to(net::buffer(query('a')), front.local_endpoint());
  auto first = receive(server);
  b.send_to(net::buffer(query('b')), front.local_endpoint());
  for (const auto& asked : {receive(server), first})
    server.send_to(net::buffer(asked + "answer"), back.local_endpoint());
  CHECK(receive(a) == query('a') + "answer");
  CHECK(receive(b) == query('b') + "answer");

  // For a name of the cluster, a silent server counts as NXDOMAIN.
  a.send_to(net::buffer(query('a').insert(14, "\7cluster\5local")),
            front.local_endpoint());
  CHECK(receive(a).starts_with("id\x85\x83"));

  server.close(); // Then a lookup fails at once, with SERVFAIL.
  a.send_to(net::buffer(query('a')), front.local_endpoint());
  CHECK(receive(a).starts_with("id\x85\x82"));
  network->close();
  context.run();
  CHECK(network.use_count() == 1);
}

} // namespace eventd::runtime
