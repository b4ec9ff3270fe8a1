// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/event_attributes.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("the subject is what the event is about", "[source][github]") {
  struct row {
    const char* event;
    const char* payload;
    const char* subject;
  };
  const row table[]{
    {"issues", R"({"issue":{"id":1,"number":7}})", "7"},
    {"create", R"({"ref":"v1","ref_type":"tag"})", "tag"},
    {"push", R"({"compare":"https://a/b/compare/1...2"})", "1...2"},
    {"issue_comment", R"({"comment":{"html_url":"https://a/issues/2#c-3"}})",
     "2#c-3"},
    {"gollum", R"({"pages":[{"page_name":"Home"},{"page_name":"Install"}]})",
     "Home,Install"},
    {"label", R"({"label":{"name":":bug: Bug\nfix"}})", ":bug: Bugfix"},
    {"label", "{\"label\":{\"name\":\"a\xc2\x85\xc3\xa9\"}}", "a\xc3\xa9"},
    {"deployment", R"({"deployment":{"id":18446744073709551615}})",
     "18446744073709551615"},
    {"workflow_run", R"({"workflow_run":{"id":5}})", "5"},
    {"issues", R"({"issue":[]})", ""},
    {"gollum", "{}", ""},
    {"star", R"({"action":"created"})", ""},
  };
  for (const auto& x : table) {
    INFO(x.event << " " << x.payload);
    CHECK(subject_of(x.event, *parse_document(x.payload)) == x.subject);
  }
}

TEST_CASE("a long subject is cut between two characters", "[source][github]") {
  std::string name(1'023, 'a');
  auto payload = json::object{{"label", {{"name", name + "\xc3\xa9"}}}};
  CHECK(subject_of("label", payload) == name);
}

TEST_CASE("extensions say who did what, and where", "[source][github]") {
  using pairs = std::vector<std::pair<std::string, std::string>>;
  CHECK(extensions_of(*parse_document(
          R"({"action":"x","sender":{"login":"cat"},"forced":false,"ref":null,)"
          R"("organization":{"login":"guild"},"repository":{"name":"hello",)"
          R"("owner":{"login":"octo"}},"installation":{"id":4}})"))
        == pairs{{"owner", "octo"},
                 {"repository", "hello"},
                 {"sender", "cat"},
                 {"installation", "4"},
                 {"action", "x"},
                 {"forced", "false"}});
  CHECK(extensions_of(*parse_document(R"({"organization":{"login":"guild"}})"))
        == pairs{{"owner", "guild"}});
}

} // namespace eventd::actors
