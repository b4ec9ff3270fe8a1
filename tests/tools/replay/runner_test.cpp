// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/runner.hpp"

#include <filesystem>
#include <fstream>
#include <future>
#include <iostream>
#include <sstream>

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/fake_server.hpp"
#include "tools/replay/plan.hpp"
#include "tools/replay/resume_token.hpp"

using namespace eventd;
using eventd::tools::exit_code;
using tests::fake_server;

namespace {

std::string event(uint64_t n) {
  auto id = std::to_string(n);
  return R"({"specversion":"1.0","id":")" + id
         + R"(","source":"/s","type":"t","datacontenttype":"application/json",)"
           R"("eventdoffset":")"
         + id + R"(","eventdtime":"2026-01-31T12:00:00Z","data":{"n": )" + id
         + "}}\n";
}

std::string bare(uint64_t n) {
  auto id = std::to_string(n);
  return R"({"specversion":"1.0","id":")" + id
         + R"(","source":"/s","type":"t","datacontenttype":"application/json",)"
           R"("data":{"n": )"
         + id + R"(},"time":"2026-01-31T12:00:00Z"})" + '\n';
}

std::string events(uint64_t from, uint64_t end) {
  std::string out;
  for (auto n = from; n < end; ++n)
    out += event(n);
  return out;
}

constexpr auto head = "Eventd-Epoch: 3\r\nEventd-Earliest-Offset: 0\r\n"
                      "Eventd-End-Offset: 5\r\n";

/// Value of `from` in a read's target; 0 if it is no offset.
uint64_t from_of(const fake_server::request& x) {
  std::string target{x.target()};
  auto at = target.find("from=");
  return at == target.npos || target[at + 5] > '9'
           ? 0
           : std::stoull(target.substr(at + 5));
}

fake_server::reply whole_log(const fake_server::request& x) {
  return {fake_server::chunked_head(head)
          + (from_of(x) < 5 ? fake_server::chunk(events(from_of(x), 5)) : "")
          + "0\r\n\r\n"};
}

struct temp_file {
  std::string path = (std::filesystem::temp_directory_path()
                      / ("eventd-replay-" + std::to_string(getpid()) + "-"
                         + std::to_string(++count)))
                       .string();
  ~temp_file() { std::filesystem::remove(path); }

  std::string text() const {
    std::ostringstream out;
    out << std::ifstream{path}.rdbuf();
    return out.str();
  }

  static inline int count = 0;
};

replay::options reading(const fake_server& server, replay::raw_options flags) {
  flags.server.url = server.url();
  flags.channel = "default/orders";
  auto x = check(flags, 0).value();
  x.retry.attempts_max = 2;
  x.retry.pause_first = {};
  return x;
}

replay::options to_file(const fake_server& server, const temp_file& file) {
  return reading(server, {.output = file.path});
}

/// Replays five events to a sink that answers by a script, and then with 200.
/// For the status 0 it closes the connection.
struct scripted_replay {
  explicit scripted_replay(std::vector<unsigned> x) : script(std::move(x)) {}

  std::vector<unsigned> script;
  fake_server source{whole_log};
  fake_server sink{[this, count = size_t{0}](const auto&) mutable {
    auto status = count < script.size() ? script[count++] : 200;
    return fake_server::reply{status ? fake_server::answer(status, "") : "",
                              status == 0};
  }};
  temp_file token;
  replay::options what
    = reading(source, {.sink = sink.url(), .resume = token.path});
  std::ostringstream told;

  exit_code run() {
    auto* before = std::cerr.rdbuf(told.rdbuf());
    auto code = replay::run(what);
    std::cerr.rdbuf(before);
    return code;
  }

  bool has_told(const char* text) const {
    return told.str().find(text) != std::string::npos;
  }

  /// Returns the digit in the data of each request.
  std::string sent() const {
    std::string digits;
    for (const auto& x : sink.bodies())
      digits += x.at(6);
    return digits;
  }
};

} // namespace

TEST_CASE("a replay to a file writes every event without the server's marks",
          "[replay][runner]") {
  fake_server server{whole_log};
  temp_file file;
  CHECK(replay::run(to_file(server, file)) == exit_code::ok);
  CHECK(file.text() == bare(0) + bare(1) + bare(2) + bare(3) + bare(4));
}

TEST_CASE("a replay goes on where the connection broke, in the same epoch",
          "[replay][runner]") {
  fake_server server{[](const fake_server::request& x) {
    if (from_of(x) == 2)
      return whole_log(x);
    return fake_server::reply{
      fake_server::chunked_head(head) + fake_server::chunk(events(0, 2)), true};
  }};
  temp_file file;
  CHECK(replay::run(to_file(server, file)) == exit_code::ok);
  CHECK(file.text() == bare(0) + bare(1) + bare(2) + bare(3) + bare(4));
  CHECK(server.seen().at(1).find("from=2&to=5&epoch=3") != std::string::npos);
}

TEST_CASE("a replay advises to continue only if its events may be there",
          "[replay][runner]") {
  auto told_after = [](unsigned status, const std::string& code) {
    fake_server server{[&](const fake_server::request& x) {
      if (from_of(x) == 2)
        return fake_server::reply{
          fake_server::answer(status, R"({"type":"/errors/)" + code + R"("})")};
      return fake_server::reply{fake_server::chunked_head(head)
                                  + fake_server::chunk(events(0, 2)),
                                true};
    }};
    temp_file file;
    std::ostringstream told;
    auto* before = std::cerr.rdbuf(told.rdbuf());
    replay::run(to_file(server, file));
    std::cerr.rdbuf(before);
    CHECK(told.str().contains("continue with") == (status == 404));
    return told.str();
  };
  CHECK(told_after(410, "offset_trimmed").contains("--from earliest"));
  CHECK(
    told_after(410, "epoch_mismatch").contains("cannot continue at offset 2"));
  CHECK(told_after(404, "not_found").contains("if the channel was deleted"));
}

TEST_CASE("a replay ends at the end the log had when it began",
          "[replay][runner]") {
  fake_server server{[](const fake_server::request&) {
    return fake_server::reply{fake_server::chunked_head(head)
                              + fake_server::chunk(events(0, 7))};
  }};
  temp_file file;
  CHECK(replay::run(to_file(server, file)) == exit_code::ok);
  CHECK(file.text() == bare(0) + bare(1) + bare(2) + bare(3) + bare(4));
}

TEST_CASE("a resumed replay cuts the file and appends what is left",
          "[replay][runner]") {
  fake_server server{whole_log};
  temp_file file;
  temp_file token_file;
  // The file holds more than the token knows: the tool died between them.
  std::ofstream{file.path} << bare(0) << bare(1) << bare(2) << "{\"spec";
  auto what = to_file(server, file);
  what.typed.resume = token_file.path;
  replay::resume_token token;
  token.source = server.url();
  token.channel = "default/orders";
  token.epoch = "3";
  token.next = 2;
  token.to = "5";
  token.target = "file:" + file.path;
  token.output_bytes = bare(0).size() + bare(1).size();
  token.done = {2, token.output_bytes, 0};
  REQUIRE(replay::save_token(token_file.path, token).has_value());
  CHECK(replay::run(what) == exit_code::ok);
  CHECK(file.text() == bare(0) + bare(1) + bare(2) + bare(3) + bare(4));
  CHECK_FALSE(std::filesystem::exists(token_file.path));
}

TEST_CASE("a channel that is not there is exit code 3", "[replay][runner]") {
  fake_server server{[](auto&) {
    return fake_server::reply{fake_server::answer(
      404, R"({"type":"/errors/not_found","detail":"no such channel"})")};
  }};
  temp_file file;
  CHECK(replay::run(to_file(server, file)) == exit_code::not_found);
}

TEST_CASE("a sink that is down is waited for, beyond the limit of attempts",
          "[replay][runner]") {
  for (unsigned status : {0, 429, 502, 503, 504}) {
    scripted_replay x{{200, status, status, status, status}};
    CHECK(x.run() == exit_code::ok);
    CHECK(x.sent() == "011111234");
    CHECK(x.has_told("waiting for the sink"));
  }
}

TEST_CASE("a failed event is tried again when the sink has taken another",
          "[replay][runner]") {
  scripted_replay x{{500, 500, 404, 404}};
  CHECK(x.run() == exit_code::ok);
  CHECK(x.sent() == "001120134");
  CHECK(x.has_told("offset 0 has arrived after newer events"));
}

TEST_CASE("if a sink has taken nothing, the advice skips no refused event",
          "[replay][runner]") {
  scripted_replay x{{307, 307, 401}};
  x.what.typed.resume.clear();
  CHECK(x.run() == exit_code::partial);
  CHECK(x.has_told(":0 --to 5"));
}

TEST_CASE("a resumed replay sends only the events that have not arrived",
          "[replay][runner]") {
  struct row {
    std::vector<unsigned> script;
    exit_code code;
    const char* message;
    const char* first;
    const char* second;
  };
  constexpr auto partial = exit_code::partial;
  for (const auto& x : std::vector<row>{
         {{200, 400, 200, 403}, partial, "2 failures", "01234", "13"},
         {{500, 500, 200, 500}, partial, "answered 500\n", "0010234", "0"},
         {{200, 200, 200, 200, 500, 500}, partial, "1 failures", "012344", "4"},
         {std::vector(10, 500U), exit_code::unreachable, "in a row",
          "0011223344", "01234"},
         {{200, 401}, partial, "--through", "01", "1234"},
         {{200, 503}, exit_code::unreachable, "--max-wait", "01", "1234"}}) {
    INFO(x.message);
    scripted_replay both{x.script};
    both.what.retry.outage_max = {};
    CHECK(both.run() == x.code);
    CHECK(both.has_told(x.message));
    CHECK(both.sent() == x.first);
    CHECK(both.run() == exit_code::ok);
    CHECK(both.has_told("replayed 5 events"));
    CHECK(both.sent() == std::string{x.first} + x.second);
    CHECK_FALSE(std::filesystem::exists(both.token.path));
  }
}

TEST_CASE("events that fail again neither stop a replay nor are forgotten",
          "[replay][runner]") {
  scripted_replay x{std::vector(20, 500U)};
  CHECK(x.run() == exit_code::unreachable);
  CHECK_FALSE(x.has_told("unreachable"));
  CHECK(x.run() == exit_code::partial);
  CHECK(x.has_told("5 failures"));
  CHECK(x.run() == exit_code::ok);
  CHECK(x.sent().substr(20) == "01234");
}

TEST_CASE("a second run goes past an event that looks like an outage",
          "[replay][runner]") {
  scripted_replay x{{502, 502}};
  x.what.retry.outage_max = {};
  CHECK(x.run() == exit_code::unreachable);
  CHECK(x.run() == exit_code::partial);
  CHECK(x.run() == exit_code::ok);
  CHECK(x.sent() == "0012340");
}

TEST_CASE("an event is no duplicate of its own attempt during an outage",
          "[replay][runner]") {
  for (unsigned second : {503, 202}) {
    fake_server source{whole_log};
    fake_server sink{[second, count = 0](const auto&) mutable {
      const auto* field = ++count == 3 ? "Eventd-Duplicates: 1\r\n" : "";
      return fake_server::reply{
        fake_server::answer(count == 2 ? second : 202, "", field)};
    }};
    CHECK(replay::run(reading(source, {.sink = sink.url()}))
          == (second == 503 ? exit_code::ok : exit_code::partial));
  }
}

TEST_CASE("a replay goes only into another channel that exists",
          "[replay][runner]") {
  auto plan_for = [](const char* into) {
    fake_server server{[](const fake_server::request& x) {
      auto is_missing = x.target().find("/none/") != std::string::npos;
      return fake_server::reply{
        fake_server::answer(is_missing ? 404 : 200, "", head), true};
    }};
    return replay::make_plan(reading(server, {.into = into}));
  };
  CHECK(plan_for("copy").has_value());
  CHECK(plan_for("none").error() == ec::not_found);
  CHECK(plan_for("channel/none").error() == ec::not_found);
  CHECK(plan_for("orders").error() == ec::invalid_config);
}

TEST_CASE("a replay into a channel publishes batches, and singly what a "
          "refused batch held",
          "[replay][runner]") {
  for (bool refuse : {false, true}) {
    std::promise<void> is_busy;
    std::promise<void> has_all;
    fake_server server{[&, count = 0](const fake_server::request& x) mutable {
      if (count++ == 0) {
        is_busy.set_value();
        has_all.get_future().wait();
      }
      auto bad = refuse && x.body().find(": 2}") != std::string::npos;
      return fake_server::reply{fake_server::answer(count <= 3 ? 503
                                                    : bad      ? 400
                                                               : 202,
                                                    "")};
    }};
    auto what = reading(server, {.into = "copy"});
    what.into = {"default", "copy"};
    auto target = make_http_target(what, {}, [] { return result<void>{}; });
    CHECK(target->take({bare(0), 0, {}}).has_value());
    is_busy.get_future().wait();
    for (uint64_t n = 1; n < 5; ++n)
      CHECK(target->take({bare(n), n, {}}).has_value());
    has_all.set_value();
    CHECK(target->finish().has_value());
    CHECK(target->done().events == (refuse ? 4U : 5U));
    CHECK(target->done().failures == (refuse ? 1U : 0U));
    CHECK(server.seen().size() == (refuse ? 9U : 5U));
    CHECK(server.seen().front() == "POST /default/copy");
  }
}

TEST_CASE("pauses double, obey Retry-After and are bounded",
          "[replay][retry]") {
  using std::chrono::milliseconds;
  replay::retry_options how;
  CHECK(replay::pause_after(how, 0, "") == milliseconds{100});
  CHECK(replay::pause_after(how, 3, "") == milliseconds{800});
  CHECK(replay::pause_after(how, 0, "2") == milliseconds{2'000});
  CHECK(replay::pause_after(how, 0, "99999") == milliseconds{60'000});
  CHECK(replay::pause_after(how, 60, "x") == how.pause_max);
}
