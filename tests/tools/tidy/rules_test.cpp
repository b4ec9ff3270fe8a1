// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/tidy/rules.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::tidy;

namespace {

constexpr std::string_view layers = "storage: rocksdb boost/system # disk\n"
                                    "actors: storage caf\n"
                                    "actors/filter: simdjson\n";

/// The places found, as "rule path:line" a line.
std::string places(const findings& found) {
  std::string text;
  for (const auto& x : found)
    text += x.rule + ' ' + x.path + ':' + std::to_string(x.line) + '\n';
  return text;
}

std::string repeat(std::string_view line, size_t n) {
  std::string text;
  for (size_t i = 0; i < n; ++i)
    text += line;
  return text;
}

} // namespace

TEST_CASE("a source includes what its layer allows and the standard library",
          "[tools][tidy]") {
  tree files{{"storage/a.hpp", ""},
             {"storage/b.cpp", "#include <vector>\n"
                               "#include <rocksdb/db.h>\n"
                               "#include <boost/system/result.hpp>\n"
                               "#include \"storage/a.hpp\"\n"},
             {"actors/filter/c.cpp", "#include <simdjson.h>\n"
                                     "#include <caf/actor.hpp>\n"
                                     "#include \"storage/a.hpp\"\n"}};
  CHECK(places(check_layers(files, layers)) == "");
}

TEST_CASE("a source may not include upwards, foreign, or what is not there",
          "[tools][tidy]") {
  tree files{{"actors/a.hpp", ""},
             {"actors/d.cpp", "#include <simdjson.h>\n"},
             {"storage/b.cpp", "#include \"actors/a.hpp\"\n"
                               "#include <boost/asio.hpp>\n"
                               "#include \"b.hpp\"\n"
                               "#include <rocksdbx/db.h>\n"
                               "#include <unistd.h>\n"}};
  CHECK(places(check_layers(files, layers))
        == "layer actors/d.cpp:1\n"
           "layer storage/b.cpp:1\n"
           "layer storage/b.cpp:2\n"
           "layer storage/b.cpp:3\n"
           "layer storage/b.cpp:4\n"
           "layer storage/b.cpp:5\n");
}

TEST_CASE("a cycle between folders, or a folder without a place, is found",
          "[tools][tidy]") {
  tree files{{"runtime/main.cpp", "#include \"runtime/http/h.hpp\"\n"},
             {"runtime/http/h.hpp", "#include \"runtime/bus/b.hpp\"\n"
                                    "#include <boost/beast.hpp>\n"},
             {"runtime/bus/b.hpp", "#include <boost/asio.hpp>\n"},
             {"runtime/bus/deep/c.cpp", "#include \"runtime/bus/b.hpp\"\n"
                                        "#include \"runtime/http/h.hpp\"\n"
                                        "#include <boost/beast.hpp>\n"},
             {"runtime/new/n.hpp", ""}};
  CHECK(places(check_layers(files, "runtime/*: bus http\n"
                                   "runtime/bus/*: . deep\n"
                                   "runtime: boost\n"
                                   "runtime/bus: -boost/beast\n"))
        == "layer runtime/bus/deep/c.cpp:2\n"
           "layer runtime/bus/deep/c.cpp:3\n"
           "layer runtime/new/n.hpp:0\n");
}

TEST_CASE("protocols share what lies below them, and include no other",
          "[tools][tidy]") {
  std::string all = "#include \"runtime/bus/b.hpp\"\n"
                    "#include \"runtime/rest/r.hpp\"\n"
                    "#include \"runtime/kube/k.hpp\"\n";
  tree files{{"runtime/bus/b.hpp", ""},
             {"runtime/rest/r.hpp", all},
             {"runtime/kube/k.hpp", all},
             {"runtime/node/n.hpp", all},
             {"runtime/res/part_of_a_name.hpp", ""}};
  CHECK(places(check_layers(files, "runtime/*: bus rest|kube node\n"
                                   "runtime:\n"))
        == "layer runtime/kube/k.hpp:2\n"
           "layer runtime/res/part_of_a_name.hpp:0\n"
           "layer runtime/rest/r.hpp:3\n");
}

TEST_CASE("the folders of each level have an order", "[tools][tidy]") {
  std::string all = "#include \"actors/log/own.hpp\"\n"
                    "#include \"actors/log/writer/w.hpp\"\n"
                    "#include \"actors/log/replica/r.hpp\"\n";
  tree files{{"actors/log/own.hpp", all},
             {"actors/log/replica/deep/d.hpp", ""},
             {"actors/log/replica/r.hpp", all},
             {"actors/log/writer/w.hpp", all}};
  CHECK(places(check_layers(files, "actors/*: log\n"
                                   "actors/log/*: writer . replica\n"
                                   "actors:\n"))
        == "layer actors/log/own.hpp:3\n"
           "layer actors/log/replica/deep/d.hpp:0\n"
           "layer actors/log/writer/w.hpp:1\n"
           "layer actors/log/writer/w.hpp:3\n");
  std::string one_exception = "actors/*: log\n"
                              "actors/log/*: writer . replica\n"
                              "actors/log/replica/*: deep\n"
                              "actors:\n"
                              "actors/log/writer/w.hpp: actors/log/own.hpp\n";
  CHECK(places(check_layers(files, one_exception))
        == "layer actors/log/own.hpp:3\n"
           "layer actors/log/writer/w.hpp:3\n");
}

TEST_CASE("the core includes an extension only if a line names it",
          "[tools][tidy]") {
  std::string both = "#include \"actors/extensions/queue/q.hpp\"\n"
                     "#include \"actors/extensions/engine/e.hpp\"\n";
  tree files{{"actors/control/c.hpp", both},
             {"actors/extensions/engine/e.hpp", ""},
             {"actors/extensions/queue/q.hpp", ""},
             {"runtime/extensions/amqp/a.hpp", both},
             {"runtime/gateway/g.hpp", both}};
  CHECK(
    places(check_layers(files, "actors:\n"
                               "runtime: actors\n"
                               "runtime/gateway: actors/extensions/queue\n"))
    == "layer actors/control/c.hpp:1\n"
       "layer actors/control/c.hpp:2\n"
       "layer runtime/gateway/g.hpp:2\n");
}

TEST_CASE("a README names each folder, and no other", "[tools][tidy]") {
  tree files{{"actors/README.md", "| folder | job |\n|---|---|\n"
                                  "| `log` | has a `writer` |\n"
                                  "| `log/replica` | replicates |\n"
                                  "| `gone` | nothing |\n\n"
                                  "| script | job |\n| `other` | runs |\n"},
             {"actors/log/mender/m.hpp", ""},
             {"actors/log/replica/r.hpp", ""},
             {"actors/log/writer/w.hpp", ""},
             {"actors/new/n.hpp", ""}};
  std::string all;
  for (const auto& found : check_tables(files))
    all += found.what + '\n';
  CHECK(all == "gone does not exist\nit lacks log/mender\nit lacks new\n");
}

TEST_CASE("a file, a function and a line may be as large as their caps",
          "[tools][tidy]") {
  auto function = "void f(int x)\n{\n" + repeat("  g({1, 2});\n", 57) + "}\n";
  tree files{
    {"storage/a.cpp", repeat(";\n", 400)},
    {"storage/b.cpp", "namespace x {\nclass y {\n" + function + "};}\n"},
    {"storage/c.cpp", std::string(80, ';') + "\n"},
    {"storage/d.cpp", "// " + repeat("\u00e9", 77) + "\n"}};
  CHECK(places(check_shape(files)) == "");
}

TEST_CASE("a file, a function or a line beyond its cap is found",
          "[tools][tidy]") {
  auto function = "void f(int x)\n{\n" + repeat("  g({1, 2});\n", 58) + "}\n";
  tree files{
    {"storage/a.cpp", repeat(";\n", 401)},
    {"storage/b.cpp", "namespace x {\nclass y {\n" + function + "};}\n"},
    {"storage/c.cpp", "\n" + std::string(81, ';') + "\n"}};
  CHECK(places(check_shape(files))
        == "length storage/a.cpp:0\n"
           "function storage/b.cpp:3\n"
           "width storage/c.cpp:2\n");
}

TEST_CASE("braces in comments, literals and macros open no function",
          "[tools][tidy]") {
  auto noise = std::string{"#define M() { \\\n {\n"}
               + "// f() {\n/* g() { */\nauto s = \"h() {\";\n"
                 "auto c = '{';\nauto n = 1'000;\nauto r = R\"x(k() {\")x\";\n";
  tree files{{"storage/a.cpp", noise + repeat("int x;\n", 100) + "}\n"}};
  CHECK(places(check_shape(files)) == "");
}

TEST_CASE("a macro call without a semicolon makes no namespace a function",
          "[tools][tidy]") {
  auto text
    = "ALLOW(a::b)\n\nnamespace x {\n" + repeat("int y;\n", 100) + "}\n";
  CHECK(places(check_shape({{"storage/a.hpp", text}})) == "");
}

TEST_CASE("each source begins with its licence", "[tools][tidy]") {
  tree files{{"storage/a.cpp", "// Copyright 2026 The eventd authors.\n"
                               "// SPDX-License-Identifier: Apache-2.0\n"},
             {"storage/b.cpp", "#pragma once\n"}};
  CHECK(places(check_licence(files)) == "licence storage/b.cpp:1\n");
}

TEST_CASE("each source stands in the nearest CMakeLists.txt", "[tools][tidy]") {
  tree files{{"storage/CMakeLists.txt", "add_library(s a/x.cpp a/z.cpp)"},
             {"storage/a/x.cpp", ""},
             {"storage/x.cpp", ""},
             {"storage/a/z.cp", ""},
             {"actors/y.cpp", ""}};
  CHECK(places(check_listed(files))
        == "listed actors/y.cpp:0\nlisted storage/x.cpp:0\n");
}

TEST_CASE("only the file of one class, or a test, may be long",
          "[tools][tidy]") {
  auto members = [](const std::string& type, size_t n) {
    return repeat("std::string " + type + "::f() {\n}\n", n);
  };
  tree files{
    {"actors/one.cpp", members("a", 700) + members("helper", 50)},
    {"actors/one.hpp", "class a : b {\n" + repeat("int x;\n", 500) + "};\n"},
    {"tests/one_test.cpp", repeat(";\n", 1500)},
    {"actors/free.cpp", repeat("std::string f() {\n}\n", 201)},
    {"actors/huge.cpp", members("a", 751)},
    {"actors/three.cpp",
     members("a", 70) + members("b", 70) + members("c", 70)}};
  CHECK(places(check_shape(files))
        == "length actors/free.cpp:0\n"
           "length actors/huge.cpp:0\n"
           "length actors/three.cpp:0\n");
}

TEST_CASE(
  "a test reaches a header and its parts, but no other folder's sources",
  "[tools][tidy]") {
  tree files{
    {"tests/actors/a/named_test.cpp", "#include \"actors/a/whole.hpp\"\n"},
    {"actors/a/named.hpp", ""},
    {"actors/a/whole.hpp", "#include \"actors/b/plain.hpp\"\n"},
    {"actors/a/whole.cpp", "#include \"actors/a/part.hpp\"\n"
                           "#include \"actors/b/far.hpp\"\n"},
    {"actors/a/part.hpp", ""},
    {"actors/a/part.cpp", ""},
    {"actors/a/unused.hpp", ""},
    {"actors/b/plain.hpp", ""},
    {"actors/b/far.hpp", ""},
    {"actors/b/far.cpp", ""},
    {"tools/d/e.hpp", ""}};
  CHECK(places(check_tests(files))
        == "test actors/a/unused.hpp:0\ntest actors/b/far.hpp:0\n");
}

TEST_CASE("a folder without C++ tests names other tests, which must exist",
          "[tools][tidy]") {
  tree files{{"storage/a.hpp", "// Copyright 2026 The eventd authors.\n"
                               "// SPDX-License-Identifier: Apache-2.0\n"},
             {"storage/CMakeLists.txt", "a.hpp"},
             {"tests/a.mjs", ""}};
  CHECK(places(check_all(files, layers, "test storage/: tests/a.mjs")) == "");
  CHECK(places(check_all(files, layers, "test storage/: tests/gone.mjs"))
        == "exception tools/tidy/exceptions.txt:1\n");
}

TEST_CASE("relative links lead to files and folders that are there",
          "[tools][tidy]") {
  tree files{{"README.md", "[a](docs/a.md#part) [b](docs) [c](http://x/y)\n"
                           "[d](#part) `[e](gone.md)`\n"
                           "```\n[f](gone.md)\n```\n"
                           "see [g](gone.md)\n"},
             {"docs/a.md", "[up](../README.md) [down](b.md)\n"}};
  CHECK(places(check_links(files)) == "link README.md:6\nlink docs/a.md:1\n");
}

TEST_CASE("an example in a text is what its file says", "[tools][tidy]") {
  tree files{{"a.cpp", "int a();\nint b();\nint c();\n"},
             {"good.md", "<!-- example: a.cpp -->\n```cpp\nint b();\n```\n"},
             {"old.md", "<!-- example: a.cpp -->\n```cpp\nint B();\n```\n"},
             {"gone.md", "<!-- example: b.cpp -->\n```\nint b();\n```\n"}};
  CHECK(places(check_examples(files))
        == "example gone.md:1\nexample old.md:1\n");
}

TEST_CASE("a task without an issue number and a home folder are found",
          "[tools][tidy]") {
  tree files{{"a.txt", "TO"
                       "DO #12: later\nTO"
                       "DO: later\n"},
             {"b.txt", "x /ho"
                       "me/me/src\ny /my/ho"
                       "me/a\n"}};
  CHECK(places(check_words(files)) == "todo a.txt:2\nhome b.txt:1\n");
}

TEST_CASE("an exception silences one finding and must be needed",
          "[tools][tidy]") {
  tree files{{"storage/a.cpp", "// Copyright 2026 The eventd authors.\n"
                               "// SPDX-License-Identifier: Apache-2.0\n"},
             {"storage/CMakeLists.txt", ""}};
  CHECK(places(check_all(files, layers, "listed storage/a.cpp: a sample\n"))
        == "");
  CHECK(places(check_all(files, layers, "listed storage/a.cpp:\n"))
        == "exception tools/tidy/exceptions.txt:1\nlisted storage/a.cpp:0\n");
  CHECK(places(check_all(files, layers,
                         "# why\nlisted storage/a.cpp: a sample\n"
                         "width storage/a.cpp: a table\n"))
        == "exception tools/tidy/exceptions.txt:3\n");
}

TEST_CASE("an expression that awaits may not branch", "[tools][tidy]") {
  auto check = [](const std::string& statement) {
    return places(
      check_awaits({{"a.cpp", "task<> f() {\n  " + statement + "\n}\n"}}));
  };
  for (const auto* wrong :
       {"co_return ok ? co_await g() : ok;",
        "co_await (ok ? g(x) : h(std::move(x)));",
        "while (ok && co_await g()) {}", "CHECK(co_await g());",
        "if (co_await g() || ok) co_return;", "co_await g({.id = ok ? 1 : 2});",
        "co_await g(ok ? 1 : 2, [] { h(); });",
        "co_await g([] { h(); }, ok ? 1 : 2);",
        "h([] -> task<> { x = ok ? co_await g() : 0; });"}) {
    CAPTURE(wrong);
    CHECK(check(wrong) == "await a.cpp:2\n");
  }
  for (const auto* right :
       {"if (a && b) co_await g();", "for (; a || b; ++i) co_await g();",
        "auto&& x = co_await g(\"?\"); // a || b",
        "co_await g([&] { return a || b; });",
        "if (a) { x = a ? 1 : 2; } co_await g();"}) {
    CAPTURE(right);
    CHECK(check(right) == "");
  }
}
