// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/server/proxy_headers.hpp"

#include "tests/fixtures/print.hpp"
#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

namespace {

using proxy_cases = std::vector<std::pair<std::string, std::string>>;

std::string binary_preface(char command, char family, const std::string& rest) {
  return std::string{"\r\n\r\n\0\r\nQUIT\n", 12} + command + family
         + static_cast<char>(rest.size() >> 8) + static_cast<char>(rest.size())
         + rest;
}

} // namespace

TEST_CASE("a PROXY header names its client, wherever it is cut", "[proxies]") {
  for (const auto& [header, expected] : proxy_cases{
         {"PROXY TCP4 192.0.2.1 10.0.0.1 4711 80\r\n", "192.0.2.1 4711"},
         {"PROXY TCP6 2001:DB8::1 ::1 65535 80\r\n", "2001:db8::1 65535"},
         {"PROXY TCP6 ::ffff:192.0.2.1 ::1 0 80\r\n", "192.0.2.1 0"},
         {"PROXY UNKNOWN\r\n", ""},
         {"PROXY UNKNOWN " + std::string(91, 'f') + "\r\n", ""},
         {binary_preface(0x21, 0x11, "\1\2\3\4dest\1\2to"), "1.2.3.4 258"},
         {binary_preface(0x21, 0x21, std::string(300, '\1')),
          "101:101:101:101:101:101:101:101 257"},
         {binary_preface(0x20, 0, ""), ""},
         {binary_preface(0x20, 0x11, "\1\2\3\4dest\1\2to"), ""},
         {binary_preface(0x21, 0x31, std::string(216, 'a')), ""}}) {
    CHECK(looks_like_proxy_preface(header.substr(0, 8)));
    auto bytes = header + "GET /\r\n";
    for (size_t cut = 0; cut <= bytes.size(); ++cut) {
      CAPTURE(header, cut);
      auto preface = read_proxy_preface(bytes.substr(0, cut)).value();
      if (preface.needs_more) {
        CHECK(cut < std::min(header.size(), proxy_line_bytes_max));
        continue;
      }
      CHECK(preface.bytes == header.size());
      std::string shown;
      if (auto from = preface.client)
        shown
          = from->address().to_string() + ' ' + std::to_string(from->port());
      CHECK(shown == expected);
    }
  }
}

TEST_CASE("other protocols pass, and a bad PROXY header does not",
          "[proxies]") {
  for (const auto* bytes : {"G", "PO", "PROP", "AMQP", "\x16\3", "\r\nGET"}) {
    auto preface = read_proxy_preface(bytes).value();
    CHECK((!preface.needs_more && preface.bytes == 0));
    CHECK(!looks_like_proxy_preface(bytes));
  }
  for (const auto& bytes : std::vector<std::string>{
         "PROXY \n", "PROXY \r\n", "PROXY UNKNOWN\n",
         "PROXY UNKNOWN " + std::string(92, 'f') + "\r\n",
         "PROXY TCP4 ::1 ::1 1 2\r\n", "PROXY TCP6 ::1 ::1 1\r\n",
         "PROXY TCP6 ::1 ::1 1 2 3\r\n", "PROXY TCP6 ::1 ::1 65536 2\r\n",
         "PROXY TCP6 fe80::1%lo ::1 1 2\r\n", binary_preface(0x11, 0, ""),
         binary_preface(0x22, 0, ""), binary_preface(0x21, 0x41, ""),
         binary_preface(0x21, 0x03, ""),
         binary_preface(0x21, 0x21, std::string(35, 'a'))}) {
    CAPTURE(bytes);
    CHECK(read_proxy_preface(bytes).has_error());
  }
}

TEST_CASE("the client is the rightmost address that is not trusted",
          "[proxies]") {
  trusted_proxies proxies;
  proxies.network_texts = {"10.0.0.0/8", " fd00::/8"};
  REQUIRE(check_trusted_proxies(proxies));
  for (const auto& [list, expected] :
       proxy_cases{{"192.0.2.1", "192.0.2.1"},
                   {"127.0.0.1, 192.0.2.1", "192.0.2.1"},
                   {"junk,192.0.2.1 ,, fd00::1, ::ffff:10.0.0.1", "192.0.2.1"},
                   {"::ffff:192.0.2.1", "192.0.2.1"},
                   {"192.0.2.1:4711", "192.0.2.1"},
                   {"[2001:db8::1]:4711", "2001:db8::1"},
                   {"10.0.0.2, 10.0.0.1", "10.0.0.2"},
                   {"192.0.2.1, unknown, 10.0.0.1", "10.0.0.1"},
                   {"192.0.2.1, unknown", ""},
                   {",", ""}}) {
    CAPTURE(list);
    auto client = forwarded_client(list, proxies);
    auto shown = client ? client->to_string() : "";
    CHECK(shown == expected);
  }
}
