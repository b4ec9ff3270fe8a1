// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/target_guard.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

TEST_CASE("a target is judged by the address that its name has now",
          "[access]") {
  struct row {
    std::string allowed;
    std::string url;
    std::string address;
    bool passes = false;
  };
  for (const auto& x : std::vector<row>{
         {"none", "https://a.example", "93.184.216.34", true},
         {"none", "https://a.example:8443", "2606:2800:220:1::1", true},
         {"none", "https://a.example", "64:ff9b::5db8:d822", true},
         {"none", "https://a.example", "64:ff9b::a9fe:a9fe", false},
         {"none", "https://a.example", "127.0.0.1", false},
         {"none", "https://a.example", "fe80::1%1", false},
         {"none", "https://a.example", "172.32.0.0", true},
         {"none", "https://a.example", "172.31.255.255", false},
         {"none", "http://a.example", "93.184.216.34", false},
         {"none", "http://none", "10.0.0.1", false},
         {"public", "http://a.example:81", "93.184.216.34", true},
         {"public", "http://a.public", "10.0.0.1", false},
         {"private", "http://a.example:81", "::ffff:10.0.0.1", true},
         {"private", "http://a.example", "fd00:ec2::254", false},
         {"private", "http://a.example", "127.0.0.1", false},
         {"Loopback", "http://a.example", "::1", true},
         {"10.1.0.0/16", "http://a.example", "10.1.2.3", true},
         {"10.1.0.0/16", "http://a.example", "10.2.2.3", false},
         {"10.1.2.3:81", "http://a.example:82", "10.1.2.3", false},
         {"a.example", "http://A.example.", "127.0.0.1", true},
         {"a.example", "http://b.a.example", "127.0.0.1", false},
         {"a.example", "http://b.a.example", "10.0.0.1", true},
         {"a.example", "http://ba.example", "10.0.0.1", false},
         {"a.example", "http://a.example", "169.254.169.254", false},
         {"*", "http://a.example", "169.254.169.254", true},
       }) {
    INFO(x.allowed << ' ' << x.url << ' ' << x.address);
    target_guard guard{{read_host_pattern(x.allowed).value()}, {}};
    auto url = parse_http_url(x.url).value();
    auto at = boost::asio::ip::make_address(x.address);
    CHECK(guard.problem_at(url, at).empty() == x.passes);
    CHECK((!x.passes || guard.problem_of(url).empty()));
  }
}
