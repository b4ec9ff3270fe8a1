// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/host/program_runs.hpp"

#include <filesystem>
#include <optional>
#include <utility>

#include <sys/wait.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <catch2/catch_test_macros.hpp>

#include "runtime/host/program_start.hpp"
#include "tests/runtime/host/program_fixture.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;
using actors::program_news;
using actors::run_program;

namespace {

constexpr auto settle = 1ms;

struct program_world {
  explicit program_world(program_limits limits = {}) {
    limits.settle = settle;
    runner.emplace(context, std::vector{files.root}, limits);
  }

  result<program_news> wait_for(task<result<program_news>> work) {
    std::optional<result<program_news>> made;
    net::co_spawn(
      context, [&]() -> task<> { made.emplace(co_await std::move(work)); },
      net::detached);
    context.restart();
    while (!made && context.run_one() > 0) {
    }
    return made.value();
  }

  /// Starts a script.
  result<program_news> run(const std::string& lines, uint64_t memory = 0) {
    auto path = files.shell("script", lines);
    auto made = wait_for(runner->run(
      lane, {{path}, {"PATH=/usr/bin:/bin", "DIR=" + files.root}, {}, memory}));
    told = made ? *made : program_news{};
    return made;
  }

  result<program_news> more(int64_t timeout_ms = 30'000) {
    return wait_for(runner->more(lane, timeout_ms));
  }

  /// Returns all that the program writes, and how it ends.
  program_news finish() {
    auto all = std::exchange(told, {});
    while (!all.end) {
      auto news = more();
      REQUIRE(news);
      CHECK(news->output.size() <= actors::program_output_bytes_max);
      all.output += news->output;
      all.end = news->end;
    }
    return all;
  }

  /// Waits until the script has written a file.
  std::string await_file(const std::string& name) {
    // Otherwise `run_for` may not wait.
    auto busy = net::make_work_guard(context);
    for (int i = 0; i < 3'000 && files.text_of(name).empty(); ++i) {
      context.restart();
      context.run_for(10ms);
    }
    return files.text_of(name);
  }

  /// eventd kills the leftovers of a lane, even those of another test.
  const std::string lane = "test" + std::to_string(::getpid());
  tests::program_folder files;
  net::io_context context{1};
  std::optional<program_runs> runner;
  program_news told; ///< The news from its start.
};

} // namespace

TEST_CASE("the end of a program is told with all that it wrote last",
          "[source][program]") {
  struct {
    const char* lines;
    const char* output;
    const char* end;
  } constexpr table[]{
    {"echo hello; echo oh >&2", "hello\noh\n", "exit code 0"},
    {"exit 3", "", "exit code 3"},
    {"printf half; kill -9 $$", "half", "killed by signal 9 (Killed)"},
    {"exec >&- 2>&-; sleep 0.1; exit 4", "", "exit code 4"},
  };
  program_world world;
  for (const auto& [lines, output, end] : table) {
    INFO(lines);
    REQUIRE(world.run(lines));
    auto all = world.finish();
    CHECK(all.output == output);
    CHECK(all.end == end);
    CHECK(world.more().error() == ec::not_found);
  }
}

TEST_CASE("a quiet program has no news until it speaks", "[source][program]") {
  program_world world;
  REQUIRE(world.run("while ! [ -e $DIR/go ]; do sleep 0.01; done; echo now"));
  auto nothing = world.more(20);
  REQUIRE(nothing);
  CHECK(nothing->output.empty());
  CHECK(!nothing->end);
  world.files.add("go", "");
  CHECK(world.finish().output == "now\n");
}

TEST_CASE("a program that ends at once has not started", "[source][program]") {
  program_limits limits;
  program_world world;
  for (auto [patience, has_ended] : {std::pair{1ms, false}, {30'000ms, true}}) {
    limits.settle = patience;
    world.runner.emplace(world.context, std::vector{world.files.root}, limits);
    auto started = world.run("while ! [ -e $DIR/go ]; do sleep 0.01; done\n"
                             "sleep 0.2; echo no; exit 1");
    REQUIRE(started);
    CHECK(started->end.has_value() == has_ended);
    world.files.add("go", "");
    CHECK(world.finish().output == "no\n");
  }
}

TEST_CASE("of a program that writes without an end the last lines are kept",
          "[source][program]") {
  program_world world;
  REQUIRE(world.run("i=0; while [ $i -lt 30000 ]; do i=$((i+1)); echo \"line "
                    "$i of many\"; done; echo 1 > $DIR/done"));
  world.await_file("done"); // Nobody reads the output meanwhile.
  auto all = world.finish();
  CHECK(all.output.starts_with("line "));
  CHECK(all.output.ends_with("line 30000 of many\n"));
}

TEST_CASE("what a program has started ends with it", "[source][program]") {
  program_world world;
  world.files.shell("other", "echo $$ > $DIR/up; exec sleep 1000");
  for (const auto* how : {"$DIR/other &", "setsid $DIR/other &",
                          "(setsid sh -c '$DIR/other & wait' &);"}) {
    INFO(how);
    std::filesystem::remove(world.files.path("up"));
    REQUIRE(
      world.run(std::string{how}
                + " while ! [ -s $DIR/up ]; do sleep 0.01; done; exit 5"));
    CHECK(world.finish().end == "exit code 5");
    CHECK(tests::ends(world.files.text_of("up")));
  }
}

TEST_CASE("a program that wants too much memory does not get it",
          "[source][program]") {
  constexpr const char* eat
    = "awk 'BEGIN { x = \"a\"; while (length(x) < 15000000) x = x x; print "
      "length(x) }'";
  program_world world;
  REQUIRE(world.run(eat));
  CHECK(world.finish().output == "16777216\n");
  REQUIRE(world.run(eat, uint64_t{16} << 20));
  auto refused = world.finish();
  CHECK(refused.end != "exit code 0");
  CHECK(refused.output.find("16777216") == std::string::npos);
}

TEST_CASE("a program with too many processes is killed", "[source][program]") {
  constexpr const char* many = "for i in 1 2 3 4 5; do sleep 1000 & done; wait";
  program_limits limits;
  limits.count_interval = 50ms;
  limits.processes_max = 5;
  program_world world{limits};
  REQUIRE(world.run(many));
  CHECK(world.finish().end == "killed, because it had more than 5 processes");
  limits.processes_max = 6;
  program_world other{limits};
  REQUIRE(other.run(many));
  CHECK(!other.more(500)->end);
}

TEST_CASE("a program may tidy up, but not stay", "[source][program]") {
  program_limits limits;
  SECTION("it ends by itself") {
    limits.grace = 30s;
    program_world world{limits};
    REQUIRE(
      world.run("trap 'echo bye > $DIR/bye; exit' TERM; echo 1 > $DIR/up\n"
                "while :; do sleep 0.01; done"));
    world.await_file("up");
    world.runner->end(world.lane);
    CHECK(world.await_file("bye") == "bye\n");
  }
  SECTION("it ignores the signal, and so does its next one wait for it") {
    limits.grace = 200ms;
    program_world world{limits};
    REQUIRE(world.run("trap '' TERM; echo $$ > $DIR/up\n"
                      "while :; do sleep 0.01; done"));
    auto process = world.await_file("up");
    world.runner->end(world.lane);
    CHECK(tests::runs(process));
    REQUIRE(world.run("exit 6"));
    CHECK(tests::ends(process));
    CHECK(world.finish().end == "exit code 6");
  }
}

TEST_CASE("what a killed eventd has left ends before the program starts again",
          "[source][program]") {
  program_world world;
  auto path = world.files.shell("left", "echo $$ > $DIR/up; exec sleep 1000");
  auto dead = ::fork();
  if (dead == 0)
    ::_exit(0);
  ::waitpid(dead, nullptr, 0);
  for (auto [owner, is_left] : {std::pair{std::to_string(dead), true},
                                {std::to_string(::getppid()), false}}) {
    std::filesystem::remove(world.files.path("up"));
    auto other
      = start_program(path, "/",
                      {{path},
                       {"PATH=/usr/bin:/bin", "DIR=" + world.files.root,
                        "K_SOURCE_RUN=" + world.lane + '@' + owner + '.'},
                       {},
                       0},
                      uint64_t{64} << 20);
    REQUIRE(other);
    auto process = world.await_file("up");
    REQUIRE(world.run("exit 0"));
    world.finish();
    if (is_left)
      CHECK(::waitpid(other->process, nullptr, 0) == other->process);
    else
      CHECK(tests::runs(process));
    ::kill(other->process, SIGKILL);
  }
}

TEST_CASE("a program has the mark and the home that eventd gives it",
          "[source][program]") {
  program_world world;
  auto path = world.files.shell("all", "tr '\\0' '\\n' < /proc/$$/environ");
  auto link = world.files.path("link");
  std::filesystem::create_symlink(path, link);
  auto news = world.wait_for(world.runner->run(
    world.lane, {{link},
                 {"PATH=/usr/bin:/bin", "K_SOURCE_RUN=b@1.", "HOME=/srv/ftp"},
                 {},
                 0}));
  REQUIRE(news);
  world.told = *news;
  CHECK(world.finish().output
        == "K_SOURCE_RUN=" + world.lane + '@' + std::to_string(::getpid())
             + ".\nHOME=" + world.files.root + "\nPATH=/usr/bin:/bin\n");
}

TEST_CASE("programs end with their runner", "[source][program]") {
  program_world world;
  REQUIRE(world.run("trap '' TERM; echo $$ > $DIR/up\n"
                    "while :; do sleep 0.01; done"));
  auto process = world.await_file("up");
  SECTION("even if nobody has ended them") {}
  SECTION("even if they have been asked to") {
    world.runner->close();
    CHECK(world.run("true").error() == ec::shutting_down);
  }
  world.runner.reset();
  CHECK(tests::ends(process));
}

TEST_CASE("a program that may not run says what to do", "[source][program]") {
  program_world world;
  auto refused = [&](const run_program& what) {
    auto made = world.wait_for(world.runner->run(world.lane, what));
    return made ? "it runs" : made.error().detail;
  };
  auto script = world.files.shell("x", "");
  CHECK(refused({{"/usr/bin/env", script}, {}, {}, 0}).find("#!")
        != std::string::npos);
  CHECK(refused({{script}, {}, "/tmp", 0}).find("'/tmp' is not in")
        != std::string::npos);
  CHECK(refused({{}, {}, {}, 0}) == "there is no command");
  CHECK(refused({{script}, {}, world.files.root, 0}) == "it runs");
}

} // namespace eventd::runtime
