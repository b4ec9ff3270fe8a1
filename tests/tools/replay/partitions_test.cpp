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
  fake_server server{[this](const auto& x) { return answer(x); }};
  std::string path = std::filesystem::temp_directory_path()
                     / ("eventd-partitions-" + std::to_string(getpid()));
  replay::options what{.server = {server.address(), server.url()},
                       .channel = {"default", "orders"},
                       .output = path,
                       .resume = path + ".token"};

  ~two_partitions() {
    std::remove(what.output.c_str());
    std::remove(what.resume.c_str());
  }

  fake_server::reply answer(const fake_server::request& x) const {
    auto has = [&x](const char* text) {
      return x.target().find(text) != std::string::npos;
    };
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
    if (has("from=earliest"))
      for (const auto* offset : {"0", "2"})
        lines.append(R"({"id":")")
          .append(partition)
          .append(offset)
          .append(R"(","eventdoffset":")")
          .append(offset)
          .append(R"(","eventdpartition":")")
          .append(partition)
          .append("\"}\n");
    return {fake_server::answer(200, lines, head + "5\r\n")};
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
  CHECK(replay::run(x.what) == exit_code::refused);
  x.refuses_second = false;
  auto other = x.what;
  other.partition = 0;
  CHECK(replay::run(other) == exit_code::usage);
  CHECK(replay::run(x.what) == exit_code::ok);
  CHECK(x.written() == R"({"id":"00"}{"id":"02"}{"id":"10"}{"id":"12"})");
  CHECK(x.server.seen().back().ends_with("to=5&epoch=31&partition=1"));
}

TEST_CASE("an offset needs a partition if there are several",
          "[replay][partitions]") {
  two_partitions x;
  x.what.to = "5";
  CHECK(replay::run(x.what) == exit_code::refused);
  x.what.partition = 1;
  CHECK(replay::run(x.what) == exit_code::ok);
  CHECK(x.written() == R"({"id":"10"}{"id":"12"})");
}
