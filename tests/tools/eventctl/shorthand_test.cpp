// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/shorthand.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tools/eventctl/references.hpp"
#include "tools/eventctl/table.hpp"

using namespace eventd::eventctl;

TEST_CASE("a short duration becomes ISO 8601, and needs its units in order",
          "[eventctl][create]") {
  for (auto [text, iso] : {std::pair{"0s", "PT0S"},
                           {"50ms", "PT0.050S"},
                           {"90m", "PT1H30M"},
                           {"7d", "P7D"},
                           {"1w", "P7D"},
                           {"1.5h", "PT1H30M"},
                           {"10min", "PT10M"},
                           {"3 days", "P3D"},
                           {"1 hour 5 min", "PT1H5M"},
                           {"0", "PT0S"},
                           {"1d1s", "P1DT1S"},
                           {"PT5S", "PT5S"}})
    CHECK(iso_duration(text).value() == iso);
  for (auto text : {"", "7", "h", "-1s", "1s1h", "1s1s", "1M", "1 month",
                    "1h30", "1.2.3s", "99999999999d"})
    CHECK_FALSE(iso_duration(text).has_value());
}

TEST_CASE("a sink is a URL or a known kind with a name", "[eventctl][create]") {
  CHECK(text_of(find_sink(nullptr, "http://a/", "a").value())
        == R"({"uri":"http://a/"})");
  CHECK(text_of(find_sink(nullptr, "svc:web:shop", "a").value())
        == R"({"ref":{"apiVersion":"v1","kind":"Service","name":"web",)"
           R"("namespace":"shop"}})");
  for (auto text :
       {"web", "channel", "channel:", "channel:a:", "host:80", "broker:a:B"})
    CHECK_FALSE(find_sink(nullptr, text, "a").has_value());
}
