// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/names.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/text/parsing.hpp"

namespace eventd::runtime {

using namespace std::string_literals;

namespace {

std::string query_for(std::string_view name, char type = 1) {
  auto bytes = "id\1\0\0\1\0\0\0\0\0\0"s;
  for (auto label : actors::split_at(name, "."))
    (bytes += static_cast<char>(label.size())) += label;
  return bytes + "\0\0"s + type + "\0\1"s;
}

} // namespace

TEST_CASE(
  "a container's name server answers for neighbours, and for nobody else",
  "[container]") {
  constexpr auto stock = "stock.shop.svc.cluster.local";
  actors::served_hosts services{"corp.test"};
  services.set(stock, "owner", {});
  services.set("sales-channel.shop.svc", "owner", {});
  const struct {
    const char* name = "";
    const char* host = "";
    decltype(name_answer::when) when = name_answer::at_once;
  } rows[]{
    {stock, stock},
    {"sales-channel.shop.svc", "sales-channel.shop.corp.test"},
    {"Stock.SHOP", stock},
    {"stock.shop.svc", stock},
    {"stock.shop.corp.test", stock, name_answer::if_unknown},
    {"a-kn-channel.other", "a-kn-channel.other.svc.cluster.local"},
    {"broker-ingress.knative-eventing",
     "broker-ingress.knative-eventing.svc.cluster.local"},
    {"db.shop.svc.cluster.local", "", name_answer::if_unknown},
    {"news-channel.example", "", name_answer::if_unreachable},
    {"stock.shop.test", "", name_answer::if_unreachable},
    {"_ldap._tcp.corp.test", "", name_answer::if_unreachable},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    pod_names names{services, "shop"};
    auto answer = names.answer(query_for(row.name));
    CHECK(answer.when == row.when);
    CHECK(names.host_at(first_neighbour) == row.host);
    CHECK(answer.message.ends_with("\x7f\x60\0\1"s) == (*row.host != 0));
  }
  pod_names names{services, "shop"};
  auto query = query_for(stock, 28); // AAAA gets no error, and no address.
  CHECK(names.answer(query).message == "id\x85\x80" + query.substr(4));
  while (query.size() > 12) {
    query.pop_back();
    CHECK(names.answer(query).when == name_answer::if_unreachable);
  }
  CHECK(names.answer("short").message.empty());
  CHECK(
    names
      .answer(query_for("kube-dns.kube-system.svc.cluster.local"), 0x0a000203)
      .message.ends_with("\x0a\0\2\3"s));

  // The real server wins, unless it has no address, or one on loopback.
  query = query_for("stock.shop.corp.test");
  auto own = names.answer(query);
  auto real = own.message;
  CHECK(own.replaces(query));
  CHECK(own.replaces(real));
  real[real.size() - 4] = 10;
  CHECK(!own.replaces(real));
}

TEST_CASE(
  "a container searches its namespace first, and keeps its other settings",
  "[container]") {
  auto both
    = with_cluster_domains("search a.test b.test\nnameserver "
                           "fd00::3\nnameserver\t10.0.2.3\noptions edns0",
                           "shop");
  CHECK(both.text
        == "nameserver\t10.0.2.3\noptions edns0\nsearch shop.svc.cluster.local "
           "a.test b.test\n");
  CHECK(both.servers == std::vector<uint32_t>{0x0a000203});
  CHECK(with_cluster_domains("nameserver fd00::3", "shop").text
        == "nameserver 127.0.0.1\nnameserver fd00::3\nsearch "
           "shop.svc.cluster.local\n");
}

} // namespace eventd::runtime
