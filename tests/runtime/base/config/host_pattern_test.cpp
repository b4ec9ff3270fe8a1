// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/host_pattern.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("a pattern covers its own hosts and no others", "[config]") {
  struct row {
    std::string pattern;
    std::string covered;
    std::string other;
  };
  const std::vector<row> rows{
    {"Example.com.", "a.EXAMPLE.com", "badexample.com"},
    {"*.example.com", "a.example.com.", "example.com"},
    {"10.0.0.0/8", "::ffff:10.1.2.3", "11.0.0.1"},
    {"[::1]:80", "::1", "localhost"},
  };
  for (const auto& x : rows) {
    INFO(x.pattern);
    auto pattern = read_host_pattern(x.pattern).value();
    auto covers = [&](const std::string& host) {
      boost::system::error_code is_name;
      auto at = boost::asio::ip::make_address(host, is_name);
      return is_name ? pattern.has_name(compared_name(host))
                     : pattern.has_address(at);
    };
    CHECK(covers(x.covered));
    CHECK(!covers(x.other));
  }
  for (const auto* bad : {"", "a:0", "a:65616", "10.0.0.0/33", "u@a", "a*"})
    CHECK(!read_host_pattern(bad).has_value());
}

} // namespace eventd::runtime
