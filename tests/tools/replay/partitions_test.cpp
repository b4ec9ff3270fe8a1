// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/partitions.hpp"

#include <filesystem>
#include <fstream>

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/fake_server.hpp"
#include "tools/replay/runner.hpp"

using namespace eventd;
using tests::fake_server;
using tools::exit_code;

namespace {

/// Two partitions that end at 5, with events at the offsets 0 and 2 only.
struct two_partitions {
  std::atomic<bool> refuses_second = false;
  std::string attributes;
  fake_server server{[this](const auto& x) { return answer(x); }};
  std::string path = std::filesystem::temp_directory_path()
                     / ("eventd-partitions-" + std::to_string(getpid()));
  replay::raw_options what{.server = {server.url()},
                           .channel = "default/orders",
                           .output = path,
                           .resume = path + ".token"};

  exit_code run() const { return replay::run(check(what, 0).value()); }

  ~two_partitions() {
    std::remove(what.output.c_str());
    std::remove(what.resume.c_str());
  }

  fake_server::reply answer(const fake_server::request& x) const {
    auto has = [&x](const char* text) {
      return x.target().find(text) != std::string::npos;
    };
    if (has("partition=sealed"))
      return {fake_server::answer(400, R"({"field":"partition"})")};
    if (!has("partition="))
      return {
        fake_server::answer(400, R"({"field":"partition","partitions":2})")};
    std::string partition = has("partition=0") ? "0" : "1";
    auto head = "Eventd-Epoch: 3" + partition
                + "\r\nEventd-Earliest-Offset: 0\r\nEventd-End-Offset: 5\r\n"
                  "Eventd-Next-Offset: ";
    if (has("to=earliest"))
      return {fake_server::answer(200, "", head + "0\r\n")};
    if (partition == "1" && refuses_second)
      return {fake_server::answer(403, "")};
    std::string lines;
    if (has("from=earliest") || has("from=0"))
      for (const auto* offset : {"0", "2"})
        lines.append("{" + attributes + R"("id":")")
          .append(partition)
          .append(offset)
          .append(R"(","eventdoffset":")")
          .append(offset)
          .append(R"(","eventdpartition":")")
          .append(partition)
          .append("\"}\n");
    return {fake_server::answer(200, lines, head + "5\r\n")};
  }

  bool was_asked(const char* query) const {
    return std::ranges::any_of(
      server.seen(), [query](const auto& x) { return x.ends_with(query); });
  }

  std::string written() const {
    std::ifstream file{path};
    std::string text;
    for (std::string line; std::getline(file, line);)
      text += line;
    return text;
  }
};

} // namespace

TEST_CASE("a replay visits all partitions, and resumes between them",
          "[replay][partitions]") {
  two_partitions x;
  x.refuses_second = true;
  CHECK(x.run() == exit_code::refused);
  x.refuses_second = false;
  x.what.partition = 0;
  CHECK(x.run() == exit_code::usage);
  x.what.partition.reset();
  CHECK(x.run() == exit_code::ok);
  CHECK(x.written() == R"({"id":"00"}{"id":"02"}{"id":"10"}{"id":"12"})");
  CHECK(x.was_asked("to=5&epoch=31&partition=1"));
}

TEST_CASE("an offset needs a partition if there are several",
          "[replay][partitions]") {
  two_partitions x;
  x.what.to = "5";
  CHECK(x.run() == exit_code::refused);
  x.what.partition = 1;
  CHECK(x.run() == exit_code::ok);
  CHECK(x.written() == R"({"id":"10"}{"id":"12"})");
}

TEST_CASE("the last events need a partition if there are several",
          "[replay][partitions]") {
  two_partitions x;
  x.what.last = 5;
  CHECK(x.run() == exit_code::refused);
  x.what.partition = 1;
  CHECK(x.run() == exit_code::ok);
}

TEST_CASE("a resumed replay returns to the failures of earlier partitions",
          "[replay][partitions]") {
  two_partitions x;
  fake_server sink{[count = 0](const auto&) mutable {
    return fake_server::reply{fake_server::answer(count++ ? 200 : 400, "")};
  }};
  x.attributes = R"("specversion":"1.0","source":"s","type":"t",)";
  x.what.output.clear();
  x.what.sink = sink.url();
  CHECK(x.run() == exit_code::partial);
  CHECK(x.run() == exit_code::ok);
  CHECK(sink.seen().size() == 5);
  CHECK(x.was_asked("from=0&to=1&epoch=30&partition=0"));
}
