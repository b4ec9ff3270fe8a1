// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/proxy_config.hpp"

#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/config/config.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

result<proxy_config> proxy_of(const std::vector<std::string>& flags) {
  std::vector<const char*> words{"eventd"};
  for (const auto& flag : flags)
    words.push_back(flag.c_str());
  auto x = parse_command_line(static_cast<int>(words.size()), words.data());
  if (!x)
    return x.error();
  return x->settings.proxy;
}

} // namespace

TEST_CASE("requests go through a proxy only if there is one, and never to this "
          "machine",
          "[runtime][config][proxy]") {
  CHECK_FALSE(proxy_of({})->is_for("shop.example", 80));
  auto x = proxy_of({"--proxy", "http://proxy.example:3128"});
  REQUIRE(x.has_value());
  CHECK(x->host == "proxy.example");
  CHECK(x->port == 3128);
  CHECK(x->authorization.empty());
  for (const char* other :
       {"shop.example", "10.0.0.7", "fd00::7", "notlocalhost"})
    CHECK(x->is_for(other, 80));
  for (const char* own : {"localhost", "LocalHost.", "a.localhost", "127.0.0.1",
                          "127.9.9.9", "::1", "::ffff:127.0.0.1", "0.0.0.0"}) {
    INFO(own);
    CHECK_FALSE(x->is_for(own, 80));
  }
}

TEST_CASE("hosts are called directly by name, domain, address and port",
          "[runtime][config][proxy]") {
  struct row {
    const char* entry;
    std::vector<const char*> direct; ///< On port 80.
    std::vector<const char*> by_proxy;
  };
  for (const auto& [entry, direct, by_proxy] : std::vector<row>{
         {"shop.example",
          {"shop.example", "SHOP.example.", "a.shop.example"},
          {"example", "myshop.example", "shop.example.org"}},
         {".example", {"shop.example", "a.shop.example"}, {"example"}},
         {"*.example", {"shop.example"}, {"example"}},
         {"*", {"shop.example", "10.0.0.7"}, {}},
         {"10.0.0.7", {"10.0.0.7", "::ffff:10.0.0.7"}, {"10.0.0.8"}},
         {"10.0.0.0/8", {"10.0.0.7", "10.9.9.9"}, {"11.0.0.1", "ten.example"}},
         {"fd00::/8", {"fd00::7"}, {"fe80::1", "10.0.0.7"}},
         {"shop.example:80", {"shop.example"}, {}},
         {"shop.example:443", {}, {"shop.example"}},
         {"10.0.0.7:443", {}, {"10.0.0.7"}},
         {"[fd00::7]:80", {"fd00::7"}, {"fd00::8"}},
       }) {
    INFO(entry);
    auto x = proxy_of({"--proxy", "proxy", "--no-proxy", entry});
    REQUIRE(x.has_value());
    for (const char* host : direct)
      CHECK_FALSE(x->is_for(host, 80));
    for (const char* host : by_proxy)
      CHECK(x->is_for(host, 80));
  }
}

TEST_CASE("a proxy and its exceptions are flags, or stand in the file",
          "[runtime][config][proxy]") {
  tests::temp_dir dir;
  std::string file{dir / "eventd.yaml"};
  std::ofstream{file} << "proxy: http://me:se%20cret@[fd00::1]\n"
                         "no-proxy:\n- .example\n- 10.0.0.0/8\n";
  for (const auto& flags : std::vector<std::vector<std::string>>{
         {"--config", file},
         {"--proxy", "http://me:se%20cret@[fd00::1]/", "--no-proxy",
          ".example, 10.0.0.0/8,"},
         {"--proxy", "http://me:se%20cret@[fd00::1]", "--no-proxy", ".example",
          "--no-proxy", "10.0.0.0/8"}}) {
    auto x = proxy_of(flags);
    REQUIRE(x.has_value());
    CHECK(x->host == "fd00::1");
    CHECK(x->port == 80);
    CHECK(x->authorization == "Basic bWU6c2UgY3JldA==");
    CHECK(x->direct.size() == 2);
  }
}

TEST_CASE("a proxy that cannot be used is refused by its flag, without its "
          "password",
          "[runtime][config][proxy]") {
  for (const char* bad :
       {"https://me:secret@proxy", "socks5://me:secret@proxy", "http://",
        "http://me:secret@proxy/path", "http://me:secret@proxy:0",
        "http://me:secret@proxy:99999", "http://me:secret@pro xy"}) {
    INFO(bad);
    auto x = proxy_of({"--proxy", bad});
    REQUIRE(x.has_error());
    CHECK(x.error().field == "proxy");
    CHECK(x.error().detail.starts_with("--proxy: "));
    CHECK(x.error().detail.find("secret") == std::string::npos);
  }
  for (const char* bad : {"http://shop.example", "10.0.0.0/33", "10.0.0.0/x",
                          "shop:0", "shop:http", "a*b"}) {
    INFO(bad);
    auto x = proxy_of({"--no-proxy", bad});
    REQUIRE(x.has_error());
    CHECK(x.error().field == "no-proxy");
  }
}
