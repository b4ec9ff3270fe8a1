// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/web_config.hpp"

#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/config/config.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

using texts = std::vector<std::string>;

result<web_config> parse_web(const texts& flags) {
  std::vector<const char*> words{"eventd"};
  for (const auto& flag : flags)
    words.push_back(flag.c_str());
  auto x = parse_command_line(static_cast<int>(words.size()), words.data());
  if (!x)
    return x.error();
  return x->settings.web;
}

} // namespace

TEST_CASE("an allowed origin is kept as browsers write it",
          "[runtime][config]") {
  const std::vector<std::pair<const char*, const char*>> all{
    {"https://app.example.com", "https://app.example.com"},
    {"HTTPS://App.Example.com:443/", "https://app.example.com"},
    {"http://app.example.com:80", "http://app.example.com"},
    {"http://app.example.com:443", "http://app.example.com:443"},
    {"http://[0:0::1]:3000", "http://[::1]:3000"},
    {"http://10.0.0.7:3000", "http://10.0.0.7:3000"}};
  for (const auto& [given, kept] : all) {
    INFO(given);
    auto x = parse_web({"--allow-origin", given});
    REQUIRE(x.has_value());
    CHECK(x->origins == texts{kept});
  }
}

TEST_CASE("what is no origin is refused by its flag", "[runtime][config]") {
  for (const auto* text :
       {"*", "null", "app.example.com", "app.example.com:80", "//a", "http://",
        "ftp://a", "http://a:0", "http://a:65536", "http://a/page",
        "http://a?b", "http://a#b", "http://me@a", "http://a%20b", "http://a b",
        "http://a\r\nb"}) {
    INFO(text);
    auto x = parse_web({"--allow-origin", text});
    REQUIRE(x.has_error());
    CHECK(x.error().code == ec::invalid_config);
    CHECK(x.error().detail.starts_with("--allow-origin: "));
  }
  CHECK(parse_web({"--public-url", "events.example.com"}).has_error());
  texts many;
  for (size_t i = 0; i <= allowed_origins_max; ++i) {
    many.push_back("--allow-origin");
    many.push_back("http://a" + std::to_string(i));
  }
  CHECK(parse_web(many).has_error());
  many.resize(many.size() - 2);
  CHECK(parse_web(many).has_value());
}

TEST_CASE("a public URL may have a path, and its pages are eventd's own",
          "[runtime][config]") {
  auto x = parse_web({"--public-url", "https://Example.com/events/",
                      "--allow-origin", "http://a"});
  REQUIRE(x.has_value());
  CHECK(x->public_url == "https://example.com/events");
  CHECK(x->origins == texts{"http://a", "https://example.com"});
  CHECK(parse_web({})->public_url.empty());
  CHECK(parse_web({})->origins.empty());
}

TEST_CASE(
  "several origins are flags, a list with commas, or a list of the file",
  "[runtime][config]") {
  const texts both{"http://a", "http://b"};
  CHECK(parse_web({"--allow-origin", "http://a", "--allow-origin", "http://b"})
          ->origins
        == both);
  ::setenv("EVENTD_ALLOW_ORIGIN", "http://a, http://b", 1);
  auto from_environment = parse_web({});
  ::unsetenv("EVENTD_ALLOW_ORIGIN");
  CHECK(from_environment->origins == both);
  tests::temp_dir dir;
  auto path = std::string{dir.path()} + "/eventd.yaml";
  for (const auto* text : {"allow-origin: [http://a, http://b]\n",
                           "allow-origin:\n- http://a\n- http://b\n",
                           "allow-origin: http://a,http://b\n"}) {
    INFO(text);
    std::ofstream{path} << text;
    auto x = parse_web({"--config", path});
    REQUIRE(x.has_value());
    CHECK(x->origins == both);
  }
  std::ofstream{path} << "allow-origin: []\n";
  CHECK(parse_web({"--config", path})->origins.empty());
  for (const auto* text :
       {"allow-origin: [[http://a]]\n", "listen: [127.0.0.1:1]\n"}) {
    std::ofstream{path} << text;
    CHECK(parse_web({"--config", path}).has_error());
  }
}
