// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_reads.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;
using namespace std::chrono_literals;

namespace fs = std::filesystem;

namespace {

struct reads_world {
  using listing = result<actors::folder_listing>;

  void write(const std::string& name, const std::string& bytes) const {
    std::ofstream{temp / name, std::ios::binary | std::ios::app} << bytes;
  }

  std::shared_ptr<std::optional<listing>> begin_wait(uint64_t seen,
                                                     int64_t wait_ms) {
    auto out = std::make_shared<std::optional<listing>>();
    net::co_spawn(context, reads.await({temp.path(), wait_ms, seen}),
                  net::bind_cancellation_slot(
                    cut.slot(), [out](std::exception_ptr broken, listing x) {
                      *out = broken ? failure{ec::internal} : std::move(x);
                    }));
    return out;
  }

  listing end_wait(const std::shared_ptr<std::optional<listing>>& x) {
    context.restart();
    while (!*x && context.run_one_for(10s) > 0) {
    }
    REQUIRE(x->has_value());
    return std::move(**x);
  }

  listing wait(uint64_t seen, int64_t wait_ms) {
    return end_wait(begin_wait(seen, wait_ms));
  }

  /// Runs the context until nothing more happens for a moment.
  void run_for(std::chrono::milliseconds time) {
    context.restart();
    context.run_for(time);
  }

  tests::temp_dir temp;
  net::io_context context{1};
  net::cancellation_signal cut;
  file_reads reads{context, {fs::canonical(temp.path())}};
};

} // namespace

TEST_CASE("a change in a folder ends the wait for it", "[runtime][files]") {
  reads_world x;
  auto first = x.wait(0, 60'000);
  REQUIRE(first.has_value());
  CHECK(first->files.empty());
  auto waiting = x.begin_wait(first->version, 60'000);
  x.run_for(50ms);
  CHECK_FALSE(waiting->has_value());
  x.write("a", "1");
  auto second = x.end_wait(waiting);
  REQUIRE(second.has_value());
  CHECK(second->files.size() == 1);
  // What happens between two waits is not missed.
  x.write("b", "1");
  auto third = x.wait(second->version, 60'000);
  REQUIRE(third.has_value());
  fs::rename(x.temp / "b", x.temp / "c");
  auto last = x.wait(third->version, 60'000);
  REQUIRE(last.has_value());
  CHECK(last->files.back().name == "c");
}

TEST_CASE("a wait ends after its time, or when it is cut", "[runtime][files]") {
  reads_world x;
  auto first = x.wait(0, 60'000);
  REQUIRE(first.has_value());
  auto begin = std::chrono::steady_clock::now();
  REQUIRE(x.wait(first->version, 100).has_value());
  CHECK(std::chrono::steady_clock::now() - begin >= 100ms);
  auto waiting = x.begin_wait(first->version, 60'000);
  x.run_for(10ms);
  x.cut.emit(net::cancellation_type::terminal);
  CHECK_FALSE(x.end_wait(waiting).has_value());
  x.run_for(10s); // Nothing is left to do, so it ends at once.
  CHECK(x.context.stopped());
}

TEST_CASE("a folder may go away and come back", "[runtime][files]") {
  reads_world x;
  auto first = x.wait(0, 60'000);
  REQUIRE(first.has_value());
  fs::remove(x.temp.path());
  auto gone = x.wait(first->version, 60'000);
  REQUIRE_FALSE(gone.has_value());
  CHECK(gone.error() == ec::not_found);
  fs::create_directory(x.temp.path());
  x.write("a", "1");
  auto back = x.wait(0, 60'000);
  REQUIRE(back.has_value());
  CHECK(back->files.size() == 1);
  auto waiting = x.begin_wait(back->version, 60'000);
  x.run_for(20ms);
  x.write("b", "1");
  CHECK(x.end_wait(waiting)->files.size() == 2);
}

TEST_CASE("a log behind a link is kept open while its reader asks nothing",
          "[runtime][files]") {
  reads_world x;
  fs::create_directory(x.temp / "pod");
  x.write("pod/0.log", "1");
  x.write("pod/0.log.1", "0");
  fs::create_symlink("pod/0.log", x.temp / "a.log");
  auto list = [&] {
    auto out = std::make_shared<std::optional<reads_world::listing>>();
    net::co_spawn(x.context,
                  x.reads.await({x.temp.path(), 0, 0, "*.log"}, "lane"),
                  [out](const std::exception_ptr&, reads_world::listing made) {
                    *out = std::move(made);
                  });
    auto found = x.end_wait(out);
    REQUIRE(found.has_value());
    std::multiset<std::string> files;
    for (const auto& file : found->files)
      files.insert(file.name + ' ' + std::to_string(file.size));
    return files;
  };
  CHECK(list() == std::multiset<std::string>{"a.log 1", "a.log.1 1"});
  fs::remove(x.temp / "pod/0.log");
  x.write("pod/0.log", "22");
  auto is_open = [&] {
    std::error_code ignored;
    for (const auto& fd : fs::directory_iterator{"/proc/self/fd"})
      if (fs::equivalent(fd.path(), x.temp / "pod/0.log", ignored)
          // An O_PATH descriptor has no right to read the file.
          && fs::symlink_status(fd.path(), ignored).permissions()
               == (fs::perms::owner_read | fs::perms::owner_exec))
        return true;
    return false;
  };
  for (int i = 0; i < 1'000 && !is_open(); ++i)
    x.run_for(10ms);
  fs::remove(x.temp / "pod/0.log");
  CHECK(list()
        == std::multiset<std::string>{"a.log 1", "a.log 2", "a.log.1 1"});
  x.reads.close();
  x.run_for(10s);
  CHECK(x.context.stopped());
}

TEST_CASE("a file is read on another thread", "[runtime][files]") {
  reads_world x;
  x.write("a", "abc");
  std::optional<actors::file_piece> piece;
  net::co_spawn(x.context, x.reads.read({x.temp / "a", 0, 2, true}),
                [&](std::exception_ptr, result<actors::file_piece> made) {
                  piece = std::move(*made);
                });
  x.run_for(10s);
  REQUIRE(piece);
  CHECK(piece->bytes == "ab");
  CHECK(piece->sha256.starts_with("ba7816bf"));
}
