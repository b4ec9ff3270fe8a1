// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/folder_watch.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch_test_macros.hpp>
#include <fcntl.h>
#include <unistd.h>

#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;
using namespace std::chrono_literals;

namespace {

struct watch_world {
  void list(const tests::temp_dir& x, folder_watch::clock::duration took = {}) {
    auto fd = ::open(x.path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    watch.listed(x.path(), {watch.add(watch.descriptor(), fd, true)}, took);
    ::close(fd);
  }

  void begin_wait(const tests::temp_dir& x, bool& is_over) {
    net::co_spawn(context, watch.wait(x.path(), watch.version(), 60s),
                  [&](std::exception_ptr) { is_over = true; });
  }

  void run_for(std::chrono::milliseconds time) {
    context.restart();
    context.run_for(time);
  }

  void run_until(const bool& is_over) {
    context.restart();
    while (!is_over && context.run_one_for(10s) > 0) {
    }
  }

  static void change(const tests::temp_dir& x) {
    std::ofstream{x / "a", std::ios::app} << 'x';
  }

  net::io_context context{1};
  folder_watch watch{context};
  tests::temp_dir one;
  tests::temp_dir two;
};

} // namespace

TEST_CASE("only those who wait for the changed folder are told",
          "[runtime][files]") {
  watch_world x;
  x.list(x.one);
  x.list(x.two);
  std::array<bool, 3> over{};
  x.begin_wait(x.one, over[0]);
  x.begin_wait(x.one, over[1]);
  x.begin_wait(x.two, over[2]);
  x.run_for(20ms);
  CHECK(over == std::array{false, false, false});
  x.change(x.one);
  x.run_until(over[0]);
  x.run_until(over[1]);
  x.run_for(20ms);
  CHECK(over == std::array{true, true, false});
  x.change(x.two);
  x.run_until(over[2]);
  CHECK(over[2]);
}

TEST_CASE("a file is being written from its first write until it is closed",
          "[runtime][files]") {
  watch_world x;
  x.list(x.one);
  auto is_written_after = [&](auto change, const char* name) {
    auto is_over = false;
    x.begin_wait(x.one, is_over);
    change();
    x.run_until(is_over);
    return x.watch.is_being_written(x.one.path(), name);
  };
  std::ofstream upload;
  CHECK(is_written_after([&] { upload.open(x.one / "a"); }, "a"));
  CHECK(is_written_after(
    [&] {
      std::ifstream{x.one / "a"}.close();
      std::filesystem::rename(x.one / "a", x.one / "b");
    },
    "b"));
  CHECK_FALSE(is_written_after([&] { upload.close(); }, "b"));
  CHECK_FALSE(is_written_after(
    [&] { std::filesystem::last_write_time(x.one / "b", {}); }, "b"));
}

TEST_CASE("a folder that takes long to list is given a rest",
          "[runtime][files]") {
  watch_world x;
  auto begin = folder_watch::clock::now();
  x.list(x.one, 10ms);
  auto is_over = false;
  x.begin_wait(x.one, is_over);
  x.change(x.one);
  x.run_until(is_over);
  CHECK(is_over);
  CHECK(folder_watch::clock::now() - begin >= 200ms);
}
