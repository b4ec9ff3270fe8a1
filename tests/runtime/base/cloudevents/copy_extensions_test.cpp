// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/copy_extensions.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/fingerprint.hpp"
#include "runtime/gateway/bus/event_json.hpp"

namespace eventd::runtime::cloudevents::copy_extensions_test {

namespace {

std::string line_with(std::string_view body, extra_attributes extra = {}) {
  const std::vector<field> headers{{"ce-specversion", "1.0"},
                                   {"ce-id", "1"},
                                   {"ce-source", "/a"},
                                   {"ce-type", "b"},
                                   {"content-type", "application/json"}};
  auto original = parse_request(headers, body, {1, 64}).value();
  if (extra.empty())
    add_spacing_extension(extra, original[0]);
  std::string line;
  append_json(line, original[0], extra);
  join_lines(line, 0);
  return line;
}

result<event_batch> copy_from(std::string_view line) {
  return parse_request(json_mode_of(line), line, {1, 64});
}

} // namespace

TEST_CASE("a line brings back the white space of its data", "[cloudevents]") {
  for (std::string_view body :
       {"[1, 2]", "[1,\n2]", "\t[\r\n1\r]\n\n", " 1", "\"a b\"\n"}) {
    auto copy = copy_from(line_with(body)).value();
    CHECK(copy[0].data() == body);
    CHECK(!copy[0].find(spacing_extension));
  }
  // The format is stored in files.
  CHECK(line_with("[1,\n2]\n").find(R"("eventdspacing":"AV2BEkaMo5I1AAEKBg==")")
        != std::string::npos);
}

TEST_CASE("edited data stays, and a damaged spacing is refused",
          "[cloudevents]") {
  auto line = line_with("[1,\n2]");
  CHECK(copy_from(line.replace(line.rfind("1, 2"), 4, "3, 4")).value()[0].data()
        == "[3, 4]");
  for (const auto* name : {"eventdspacing", "eventdrepeat"})
    CHECK(copy_from(line_with("1", {{name, "AQ=="}})).error().field == name);
}

TEST_CASE("a repeat is a duplicate only of the same repeat", "[cloudevents]") {
  auto print_of = [](const extra_attributes& extra) {
    return actors::fingerprint_of(copy_from(line_with("1", extra)).value()[0]);
  };
  auto first = print_of({{"eventdrepeat", "1"}});
  CHECK(first == print_of({{"eventdrepeat", "1"}}));
  CHECK(first != print_of({{"eventdrepeat", "2"}}));
  CHECK(first != print_of({}));
}

} // namespace eventd::runtime::cloudevents::copy_extensions_test
