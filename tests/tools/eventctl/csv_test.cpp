// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/csv.hpp"

#include <algorithm>

#include "storage/model/try.hpp"
#include "tests/tools/eventctl/input_sample.hpp"

namespace eventd::eventctl {

namespace {

/// Returns the records with ' for each " of their JSON, or the error.
std::string csv_records_in(std::string_view bytes, csv_options given = {}) {
  std::string all;
  auto read = [&]() -> result<void> {
    auto input = EVENTD_TRY(tests::input_of(bytes));
    auto layout = EVENTD_TRY(find_csv_layout(input, given));
    return read_csv(input, layout.format,
                    [&](const file_record& x) -> result<void> {
                      all += x.json;
                      return {};
                    });
  }();
  std::ranges::replace(all, '"', '\'');
  return read ? all : read.error().detail;
}

} // namespace

TEST_CASE("a sheet gives the same records however it was saved",
          "[eventctl][csv]") {
  for (const auto* text :
       {"No,Name\n007,\"A \"\"B\"\"; c\"\n",
        "No;Name\r\n007;\"A \"\"B\"\"; c\"", "No,Name\r007,A \"B\"; c\r",
        "\"No\"\t\"Name\"\n007\t\"A \"\"B\"\"; c\"\n",
        "No\tName\n007\t\"A \"\"B\"\"; c\"\n", "No\tName\n007\tA \"B\"; c\n",
        "sep=|\r\nNo|Name\r\n007|\"A \"\"B\"\"; c\"\r\n",
        "No, Name\n007, \"A \"\"B\"\"; c\"\n",
        "Stock; March,\n,\nNo,Name\n007,A \"B\"; c\nNo,Name\n",
        "\n No ; Name ;;\n;;;\n007;\"A \"\"B\"\"; c\";;\n\n;;;\n"}) {
    INFO(text);
    CHECK(csv_records_in(text) == R"({'No':'007','Name':'A \'B\'; c'})");
  }
}

TEST_CASE("a table is read as its program has meant it", "[eventctl][csv]") {
  for (auto [text, records] :
       {std::pair{"a,2024\r\n\"x\ny\rz\", z \r\n\r\n1,\r\n",
                  R"({'a':'x\ny\rz','2024':' z '}{'a':'1','2024':''})"},
        {",a\n0,x\n", "{'index':'0','a':'x'}"},
        {"\"a\"\t\"b\"\n\"1\"\t2\t3\n", "{'index':'1','a':'2','b':'3'}"},
        {";a;b\n;1;2\n", "{'a':'1','b':'2'}"},
        {"a,2026-01,02/2026\nx,1,2\n", "{'a':'x','2026-01':'1','02/2026':'2'}"},
        {"a\tb\n1\t\"Hi, she said\n2\tc\n",
         R"({'a':'1','b':'\'Hi, she said'}{'a':'2','b':'c'})"},
        {"a\tb\n1\t\"Hi\" she said\n", R"({'a':'1','b':'\'Hi\' she said'})"},
        {"a\tb\n1\t\"x\ny\"\n", R"({'a':'1','b':'x\ny'})"},
        {"a\nx\n\"\"\n y\n", "{'a':'x'}{'a':''}{'a':' y'}"},
        {"a;b\nx,y;z\nu,v;w\n", "{'a':'x,y','b':'z'}{'a':'u,v','b':'w'}"},
        {"a\tb\n1\t\"Heroes\"\n", R"({'a':'1','b':'\'Heroes\''})"},
        {",0\n0,a\n", "{'index':'0','0':'a'}"},
        {"a\nx\nc;d\ny\n", "{'a':'x'}{'a':'c;d'}{'a':'y'}"},
        {"Sales\nMarch\n\na;b\n1;2\n", "{'a':'1','b':'2'}"},
        {"Sales\na;b\n1;2\n", "{'a':'1','b':'2'}"},
        {"Sales\nQ1,Q2\n10,20\n", "{'Q1':'10','Q2':'20'}"},
        {"Our staff,\na,b\nAnn,Paris\n", "{'a':'Ann','b':'Paris'}"},
        {"a,b\n", ""}}) {
    INFO(text);
    CHECK(csv_records_in(text) == records);
  }
}

TEST_CASE("unclear CSV is refused with its line", "[eventctl][csv]") {
  constexpr auto glued = "a\tb\n1\t\"Hi\n2\t24\"\n";
  for (auto [text, why] :
       {std::pair{"a,a\n1,2", "line 1: two columns are called 'a'"},
        {"a,,b\n1,2,3", "line 2: column 2 has a value, but no name"},
        {"a,b\n1,2,3", "line 2: column 3 has a value, but no name"},
        {"a,b\n\"1\r\n\",2\n3", "line 4: the row ends before the column 'b'"},
        {"Ann,12.5\nBob,7", "line 1: '12.5' looks like a value"},
        {"Ann,2026-01\nBob,2026-02", "line 1: '2026-01' looks like a value"},
        {"a;b,c\n1;2,5", "line 1: it is unclear what separates"},
        {"a,b\n1,\"5\" disk\"", "line 2: a value begins with a quote"},
        {"a,b\n1,\"open\n2,3\n", "line 2: a quote is not closed"},
        {"a\tb\n1\t\"cut", "line 2: a quote is not closed"},
        {"a\nx\nred;green\nblue;black\n",
         "line 3: it is unclear whether this is the header"},
        {"full name\nDoe, Jo\nRoe, Al\n", "line 2: it is unclear whether this"},
        {"Staff\na;b\nAnn;Paris;x\nBob;Oslo\n", "line 3: column 3 has a value"},
        {"name,\nAnn,Paris\nBob,Oslo\n", "line 2: it is unclear whether this"},
        {"a\tb\n1\t\"big\n2\t\"\"\n3\t27\"\n", "line 2: it is unclear whether"},
        {glued, "line 2: it is unclear whether this quote is data"}}) {
    auto found = csv_records_in(text);
    INFO(text << ": " << found);
    CHECK(found.starts_with(why));
  }
  CHECK(csv_records_in("a;b,c\n1;2,5", {.delimiter = ';'})
        == "{'a':'1','b,c':'2,5'}");
  CHECK(csv_records_in(glued, {.has_quoting = true})
        == R"({'a':'1','b':'Hi\n2\t24'})");
  CHECK(csv_records_in(glued, {.has_quoting = false})
        == R"({'a':'1','b':'\'Hi'}{'a':'2','b':'24\''})");
}

} // namespace eventd::eventctl
