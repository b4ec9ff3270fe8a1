// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/json_records.hpp"

#include "storage/model/try.hpp"
#include "tests/tools/eventctl/input_sample.hpp"

namespace eventd::eventctl {

namespace {

/// Returns "LINE:JSON " for each record, or the error.
std::string json_records_in(std::string_view bytes) {
  std::string all;
  auto read = [&]() -> result<void> {
    auto input = EVENTD_TRY(tests::input_of(bytes));
    return read_json_records(input, [&](const file_record& x) -> result<void> {
      all += std::to_string(x.line) + ':' + std::string{x.json} + ' ';
      return {};
    });
  }();
  return read ? all : read.error().detail;
}

} // namespace

TEST_CASE("events are found as each tool writes them", "[eventctl][import]") {
  using namespace std::string_literals;
  for (const auto& [text, records] :
       std::initializer_list<std::pair<std::string, const char*>>{
         {"{\"a\":1}\n{\"c\":\"}\"}", "1:{\"a\":1} 2:{\"c\":\"}\"} "},
         {"\r\n{}\r\n  \r\n{}\r{}\r\n", "2:{} 4:{} 5:{} "},
         {"[{},{}]", "1:{} 1:{} "},
         {"[\n{},\n{},\n]\n[{}]", "2:{} 3:{} 5:{} "},
         {"\x1e{}\n\x1e{}\n", "1:{} 2:{} "},
         {"{\n}\n{}", "1:{\n} 3:{} "},
         {"\xef\xbb\xbf{}\n\xef\xbb\xbf{}", "1:{} 2:{} "},
         {"\xff\xfe{\0}\0"s, "1:{} "},
         {"", ""},
         {" \n\n[]", ""}})
    CHECK(json_records_in(text) == records);
}

TEST_CASE("a record may lie across the pieces of a file",
          "[eventctl][import]") {
  const std::string record = "{\"é😀\\u00e9\":\n[true,-1.5e3,null]}";
  for (size_t before = 0; before <= record.size(); ++before)
    REQUIRE(json_records_in(std::string((64 << 10) - before, ' ') + record)
            == "1:" + record + ' ');
  auto large = "{\"a\":\n\"" + std::string(600'000, 'x') + "\"}";
  CHECK(json_records_in(large + large).size() == 2 * (large.size() + 3));
}

TEST_CASE("bad JSON is refused with its line", "[eventctl][import]") {
  for (auto [text, begin] :
       {std::pair{"{}\nid,type\n",
                  "line 2, column 1: an event in JSON begins with '{'"},
        {"{}\n\n{\"a\":1\n{\"b\":2}\n",
         "line 4, column 1: the JSON lacks a comma or closing bracket, in the "
         "event that begins in line 3"},
        {"{}\n{\"a\":\"x\n{\"b\":\"y\"}\n", "line 2, column 8: "},
        {"{\"a\":1}}\n", "line 1, column 8: "},
        {"{}]", "line 1, column 3: "},
        {"[{},\n{}", "line 2, column 3: the array has no ']'"},
        {"{}\n{\"a\":\"caf\xe9\"}",
         "line 2, column 10: the text is not UTF-8"}}) {
    auto why = json_records_in(text);
    INFO(why);
    CHECK(why.starts_with(begin));
  }
}

} // namespace eventd::eventctl
