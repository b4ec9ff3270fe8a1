// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/program_start.hpp"

#include <chrono>
#include <filesystem>
#include <thread>

#include <poll.h>
#include <sys/wait.h>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/extensions/program/program_fixture.hpp"

namespace eventd::runtime {

namespace {

/// Runs a program to its end.
struct finished_program {
  int status = -1;
  std::string output;
};

finished_program finish(const started_program& x) {
  pollfd end{x.handle.fd(), POLLIN, 0};
  constexpr int patience_ms = 30'000;
  REQUIRE(::poll(&end, 1, patience_ms) == 1);
  finished_program made;
  REQUIRE(::waitpid(x.process, &made.status, 0) == x.process);
  made.output.resize(size_t{64} << 10);
  auto n = ::read(x.output.fd(), made.output.data(), made.output.size());
  made.output.resize(n > 0 ? static_cast<size_t>(n) : 0);
  return made;
}

} // namespace

TEST_CASE("a program is found only if its real path is in an allowed folder",
          "[source][program]") {
  namespace fs = std::filesystem;
  tests::program_folder all;
  auto allowed = all.path("allowed");
  fs::create_directories(allowed + "/deep");
  fs::create_directory(allowed + "2");
  fs::create_symlink("/bin/sh", allowed + "/shell");
  fs::create_symlink("deep", allowed + "/link");
  auto good = all.shell("allowed/deep/run", "");
  all.shell("allowed2/run", "");
  std::vector<std::string> folders{"/nowhere", allowed};

  for (const auto* path : {"/deep/run", "/link/run", "/../allowed/deep/./run"})
    CHECK(find_below(allowed + path, folders).value() == good);
  CHECK(find_below(allowed, folders).value() == allowed);
  CHECK(find_below(good, std::vector<std::string>{"/"}).value() == good);

  auto code_of = [&](const std::string& path) {
    auto found = find_below(path, folders);
    INFO(path << (found ? " is " + *found : ": " + found.error().detail));
    return found ? ec::none : found.error().code;
  };
  CHECK(code_of("/bin/sh") == ec::invalid_request);
  CHECK(code_of("deep/run") == ec::invalid_request);
  CHECK(code_of("") == ec::invalid_request);
  CHECK(code_of(allowed + "/shell") == ec::invalid_request);
  CHECK(code_of(allowed + "2/run") == ec::invalid_request);
  CHECK(code_of(allowed + "/../allowed2/run") == ec::invalid_request);
  CHECK(code_of(allowed + "/none") == ec::not_found);
  auto none = find_below(good, {});
  REQUIRE(!none);
  CHECK(none.error().detail.find("--program-dir") != std::string::npos);
}

TEST_CASE("a program gets what it is given, and nothing of eventd",
          "[source][program]") {
  tests::program_folder all;
  auto path = all.shell("show", R"sh(
echo "args $# $1"
env | grep -v -e ^PWD -e ^_ -e ^SHLVL -e ^OLDPWD
pwd
cat; echo "input ends"
set -- /proc/self/fd/*
echo $# files: three, the script, and the folder that lists them
grep -e NoNewPrivs -e SigBlk -e SigIgn /proc/self/status
test "$(cut -d' ' -f6 /proc/$$/stat)" = $$ && echo "own session"
ulimit -c; ulimit -n
)sh");
  auto leaked = ::dup(0); // Without FD_CLOEXEC.
  std::signal(SIGPIPE, SIG_IGN);
  auto started
    = start_program(path, "/", {{path, "a $HOME b"}, {"X=1"}, {}, 0});
  ::close(leaked);
  REQUIRE(started);
  auto done = finish(*started);
  CHECK(done.status == 0);
  CHECK(done.output
        == "args 1 a $HOME b\nX=1\n/\ninput ends\n"
           "5 files: three, the script, and the folder that lists them\n"
           "SigBlk:\t0000000000000000\nSigIgn:\t0000000000000000\n"
           "NoNewPrivs:\t1\nown session\n0\n1024\n");
}

TEST_CASE("a program that cannot begin says why", "[source][program]") {
  tests::program_folder all;
  auto plain = all.add("plain", "echo no first line\n");
  auto lost = all.add("lost", "#!/no/interpreter\n");
  auto closed = all.shell("closed", "");
  std::filesystem::permissions(closed, std::filesystem::perms::owner_read);
  struct {
    std::string path;
    const char* folder;
    const char* why;
  } const table[]{
    {plain, "/", "begins with '#!'"},
    {lost, "/", "interpreter"},
    {closed, "/", "chmod +x"},
    {all.add("crlf", "#!/bin/sh\r\n"), "/", "CR LF"},
    {all.add("marked", "\xef\xbb\xbf#!/bin/sh\n"), "/", "byte-order mark"},
    {all.add("wide", {"\xff\xfe#\0!\0", 6}), "/", "UTF-16"},
    {all.shell("good", ""), "/nowhere", "enter its directory"},
  };
  for (const auto& [path, folder, why] : table) {
    auto started = start_program(path, folder, {{path}, {}, {}, 0});
    REQUIRE(!started);
    CHECK(started.error() == ec::io_error);
    INFO(started.error().detail);
    CHECK(started.error().detail.find(why) != std::string::npos);
  }
}

TEST_CASE("a program dies with the thread that has started it",
          "[source][program]") {
  tests::program_folder all;
  auto path = all.shell("wait", "exec sleep 1000");
  started_program x;
  std::thread{[&] {
    x = start_program(path, "/", {{path}, {"PATH=/usr/bin:/bin"}, {}, 0})
          .value();
  }}.join();
  auto done = finish(x);
  CHECK(WIFSIGNALED(done.status));
  CHECK(WTERMSIG(done.status) == SIGKILL);
}

TEST_CASE("what a program has started is found by its mark",
          "[source][program]") {
  tests::program_folder all;
  auto path = all.shell("two", "setsid sleep 1000 & echo; wait");
  auto mark = "test-" + std::to_string(::getpid()) + '.';
  // Neither long variables nor a mark in the value of another one hide it.
  const std::string much(100'000, 'x');
  auto x = start_program(
    path, "/",
    {{path},
     {"PATH=/usr/bin:/bin", "A=" + much, "B=" + much,
      "C=K_SOURCE_RUN=" + mark + '2', "K_SOURCE_RUN=" + mark + '1'},
     {},
     0});
  REQUIRE(x);
  pollfd line{x->output.fd(), POLLIN, 0};
  REQUIRE(::poll(&line, 1, 30'000) == 1);
  CHECK(find_marked(mark + '2').empty());
  auto found = find_marked(mark);
  // `setsid` can be a third process for a moment.
  for (int i = 0; i < 100 && found.size() != 2; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds{50});
    found = find_marked(mark);
  }
  CHECK(found.size() == 2);
  for (const auto& each : found) {
    CHECK(each.mark == mark + '1');
    ::kill(each.process, SIGKILL);
  }
  finish(*x);
}

} // namespace eventd::runtime
