// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_runs.hpp"

#include <filesystem>
#include <utility>

#include <sys/wait.h>

#include <catch2/catch_test_macros.hpp>

#include "runtime/extensions/program/program_start.hpp"
#include "tests/runtime/extensions/program/program_world.hpp"

namespace eventd::runtime {

using namespace std::chrono_literals;
using actors::run_program;
using tests::program_world;

TEST_CASE("the end of a program is told with all that it wrote last",
          "[source][program]") {
  struct {
    const char* lines;
    const char* output;
    const char* end;
    int code;
  } constexpr table[]{
    {"echo hello; echo oh >&2", "hello\noh\n", "exit code 0", 0},
    {"exit 3", "", "exit code 3", 3},
    {"printf half; kill -9 $$", "half", "killed by signal 9 (Killed)", 137},
    {"exec >&- 2>&-; sleep 0.1; exit 4", "", "exit code 4", 4},
    {R"(printf '\303'; sleep 0.1; printf '\251')", "\xc3\xa9", "exit code 0",
     0},
  };
  program_world world;
  for (const auto& [lines, output, end, code] : table) {
    INFO(lines);
    REQUIRE(world.run(lines));
    auto all = world.finish();
    CHECK(all.output == output);
    CHECK(all.end == end);
    CHECK(all.exit_code == code);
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

TEST_CASE("a program waits until its output is taken, so none is lost",
          "[source][program]") {
  program_world world;
  REQUIRE(world.run("seq 1 100000; echo 1 > $DIR/done"));
  world.context.run_for(300ms);
  CHECK(world.files.text_of("done").empty());
  std::string all;
  for (int i = 1; i <= 100'000; ++i)
    all += std::to_string(i) + '\n';
  CHECK((world.finish().output == all));
}

TEST_CASE("a program has an address once it listens on the port that it got",
          "[source][program]") {
  program_world world;
  auto what
    = world.script("echo $1; while ! [ -e $DIR/go ]; do sleep 0.01; done\n"
                   "exec busybox httpd -f -p 127.0.0.1:$PORT -h $DIR");
  what.arguments = {"at:$(PORT)"};
  what.port = 8080;
  REQUIRE(world.start(what));
  auto line = world.await_output("\n");
  CHECK(world.more(200)->address.empty());
  CHECK(world.told.address.empty());
  world.files.add("go", "");
  CHECK(world.await_address() + '\n' == "127.0.0.1:" + line.substr(3));
  CHECK(world.more(1)->address.empty());
}

TEST_CASE(
  "a program finds its files in a private directory, which goes with it",
  "[source][program]") {
  program_world world;
  auto what = world.script("cat $EVENTS/event; stat -c %a $EVENTS/../../..; "
                           "echo $OTHER");
  what.environment.insert(what.environment.end(),
                          {"EVENTS=/etc/job", "OTHER=/etc/job"});
  what.path_variables = {"EVENTS"};
  what.files = {{"/etc/job/event", "one\n"}};
  REQUIRE(world.start(what));
  CHECK(world.finish().output == "one\n700\n/etc/job\n");
  CHECK(std::filesystem::is_empty(world.data / "instances"));
  for (const auto* path : {"relative", "/../x", "/a/..", "/", "/a\n"}) {
    what.files = {{path, ""}};
    CHECK(world.start(what).error().reason == "CreateContainerError");
  }
}

TEST_CASE("a full node starts no more until a program has ended",
          "[source][program]") {
  program_limits limits;
  limits.instances_max = 1;
  program_world world{limits};
  REQUIRE(world.run("exec sleep 1000"));
  auto other = world.script("exit 0");
  auto refused = world.wait_for(world.runner->run("other", other));
  CHECK(refused.error() == ec::overloaded);
  CHECK(refused.error().reason == "Unschedulable");
  world.runner->terminate(world.reader, 0);
  world.finish();
  CHECK(world.wait_for(world.runner->run("other", other)));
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

TEST_CASE("the limit of memory counts what a program's processes have touched",
          "[source][program]") {
  for (auto [lines, is_killed] :
       {std::pair{"x = mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE)", false},
        {"x = b'a' * (40 << 20); os.fork()", false},
        {"os.fork(); x = b'a' * (40 << 20)", true},
        {"x = b'a' * (80 << 20)", true}}) {
    INFO(lines);
    program_world world;
    REQUIRE(world.run("python3 -c \"import mmap, os, time; "
                        + std::string{lines} + "; time.sleep("
                        + (is_killed ? "600" : "0.7") + ")\"",
                      uint64_t{64} << 20));
    auto update = world.finish();
    CHECK(update.is_out_of_memory == is_killed);
    CHECK(update.exit_code == (is_killed ? 137 : 0));
  }
}

TEST_CASE("each process of a stored template keeps the whole limit of memory",
          "[source][program]") {
  for (auto [lines, is_killed] :
       {std::pair{"os.fork(); x = b'a' * (40 << 20); time.sleep(0.7)", false},
        {"x = b'a' * (80 << 20); time.sleep(600)", true}}) {
    program_world world;
    auto what = world.script("python3 -c \"import os, time; "
                             + std::string{lines} + '"');
    what.memory_bytes_max = uint64_t{64} << 20;
    what.limits_each_process = true;
    REQUIRE(world.start(what));
    CHECK(world.finish().is_out_of_memory == is_killed);
  }
}

TEST_CASE("the end of a script from Windows names its line ends",
          "[source][program]") {
  program_world world;
  REQUIRE(
    world.start({{world.files.add("a", "#!/usr/bin/env sh\r\n")}, {}, {}}));
  CHECK(world.finish().end.value_or("").find("CR LF") != std::string::npos);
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
  program_world world;
  constexpr auto rest = " TERM; echo $$; while :; do sleep 0.01; done";
  SECTION("it ends by itself") {
    REQUIRE(world.run(std::string{"trap 'echo bye; exit 7'"} + rest));
    world.await_output("\n");
    world.runner->terminate(world.reader, 30'000);
    auto all = world.finish();
    CHECK(all.output.ends_with("bye\n"));
    CHECK(all.exit_code == 7);
  }
  SECTION("it ignores the signal, and its next one waits for it") {
    auto what = world.script(std::string{"trap ''"} + rest);
    what.grace_ms = 200;
    REQUIRE(world.start(what));
    auto process = world.await_output("\n");
    world.runner->end(world.reader);
    CHECK(tests::runs(process));
    REQUIRE(world.run("exit 6"));
    CHECK(!tests::runs(process));
    CHECK(world.finish().end == "exit code 6");
  }
}

TEST_CASE("a node removes what it has left, but not what another one has",
          "[source][program]") {
  program_world world;
  REQUIRE(world.run("echo $K_SOURCE_RUN"));
  auto mark = world.finish().output;
  mark.pop_back();
  auto what = world.script("exec sleep 1000");
  what.environment.push_back("K_SOURCE_RUN=" + mark);
  auto left = start_program(what.command[0], "/", what);
  REQUIRE(left);
  std::filesystem::create_directories(world.data
                                      / "instances/eventd-0123456789ab-1.2-3");
  std::filesystem::create_directories(world.data / "instances/eventd-notes");
  program_world other;
  REQUIRE(other.run("exit 0"));
  CHECK(tests::runs(std::to_string(left->process)));
  program_runs again{other.context, world.allowed, world.data.path()};
  REQUIRE(other.wait_for(again.run("lane", what)));
  CHECK(tests::ends(std::to_string(left->process)));
  CHECK(!std::filesystem::exists(world.data
                                 / "instances/eventd-0123456789ab-1.2-3"));
  CHECK(std::filesystem::exists(world.data / "instances/eventd-notes"));
  ::kill(left->process, SIGKILL);
  ::waitpid(left->process, nullptr, 0);
}

TEST_CASE("a program has the mark and the home that eventd gives it",
          "[source][program]") {
  program_world world;
  auto path = world.files.shell("all", "tr '\\0' '\\n' < /proc/$$/environ");
  auto link = world.files.path("link");
  std::filesystem::create_symlink(path, link);
  REQUIRE(
    world.start({{link},
                 {"PATH=/usr/bin:/bin", "K_SOURCE_RUN=b@1.", "HOME=/srv/ftp"},
                 {},
                 0}));
  auto all = world.finish().output;
  CHECK(all.starts_with("K_SOURCE_RUN=eventd-"));
  CHECK(all.substr(all.find('\n'))
        == "\nHOME=" + world.files.root + "\nPATH=/usr/bin:/bin\n");
}

TEST_CASE("programs end with their runner", "[source][program]") {
  program_world world;
  REQUIRE(world.run("trap '' TERM; echo $$; while :; do sleep 0.01; done"));
  auto process = world.await_output("\n");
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
    auto made = world.wait_for(world.runner->run(world.reader, what));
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
