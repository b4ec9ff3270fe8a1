// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/crash_report.hpp"

#include <array>
#include <thread>

#include <catch2/catch_test_macros.hpp>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/base/threads/thread_setup.hpp"
#include "storage/model/assert.hpp"

using namespace eventd;

namespace {

struct crashed_child {
  int signal = 0;
  std::string output;

  bool says(const std::string& text) const {
    return output.find(text) != output.npos;
  }
};

/// Runs `bug` on a thread of a child process. Nobody reads until that has
/// ended.
crashed_child crash_with(void (*bug)()) {
  std::array<int, 2> pipe{};
  REQUIRE(::pipe(pipe.data()) == 0);
  auto child = ::fork();
  if (child == 0) {
    rlimit no_core{};
    ::setrlimit(RLIMIT_CORE, &no_core);
    ::dup2(pipe[1], STDERR_FILENO);
    for (auto signal : runtime::crash_signals)
      std::signal(signal, SIG_DFL);
    runtime::report_crashes("1.2.3");
    std::thread{[bug] {
      runtime::set_up_thread("buggy");
      bug();
    }}.join();
    ::_exit(0);
  }
  ::close(pipe[1]);
  auto status = 0;
  ::waitpid(child, &status, 0);
  std::array<char, 16'384> output{};
  CHECK(::read(pipe[0], output.data(), output.size() - 1) >= 0);
  ::close(pipe[0]);
  return {WIFSIGNALED(status) ? WTERMSIG(status) : 0, output.data()};
}

// NOLINTNEXTLINE(misc-no-recursion)
int overflow_stack(int depth) {
  std::array<volatile int, 256> frame{};
  frame[0] = depth < 0 ? 0 : overflow_stack(depth + 1);
  return frame[0];
}

} // namespace

TEST_CASE("a failed assertion reports its version, build and stack",
          "[crash]") {
  auto child = crash_with([] { EVENTD_ASSERT(::getpid() == 0); });
  INFO(child.output);
  CHECK(child.signal == SIGABRT);
  CHECK(child.says("assertion failed: ::getpid() == 0"));
  CHECK(child.says("signal SIGABRT in thread buggy"));
  CHECK(child.says("version 1.2.3, build id " + runtime::build_id()));
  CHECK(runtime::build_id().size() == 40);
  CHECK(child.says(" eventd+0x"));
}

TEST_CASE("a stack overflow is reported, too", "[crash]") {
  auto child = crash_with([] { overflow_stack(0); });
  INFO(child.output);
  CHECK(child.signal == SIGSEGV);
  CHECK(child.says("#50 eventd+0x"));
}

TEST_CASE("a crashed process ends although nobody reads its report",
          "[crash][slow]") {
  auto child = crash_with([] {
    std::string filler(::fcntl(STDERR_FILENO, F_GETPIPE_SZ), 'x');
    if (::write(STDERR_FILENO, filler.data(), filler.size()) > 0)
      std::abort();
  });
  CHECK(child.signal == SIGABRT);
}
