// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch_test_macros.hpp>

#include "runtime/extensions/program/program_runs.hpp"
#include "tests/runtime/extensions/program/program_fixture.hpp"

namespace eventd::tests {

/// A `program_runs` with one reader, whose context runs while a test waits.
struct program_world {
  using update = actors::program_update;

  explicit program_world(runtime::program_limits limits = {},
                         runtime::source_config flags = {})
    : allowed(std::move(flags)) {
    allowed.program_dirs = {files.root};
    runner.emplace(context, allowed, data.path(), limits);
  }

  result<update> wait_for(runtime::task<result<update>> work) {
    std::optional<result<update>> made;
    auto wait
      = [&]() -> runtime::task<> { made.emplace(co_await std::move(work)); };
    boost::asio::co_spawn(context, wait, boost::asio::detached);
    context.restart();
    while (!made && context.run_one() > 0) {
    }
    return made.value();
  }

  actors::run_program script(const std::string& lines) {
    auto path = files.shell("script" + std::to_string(++scripts), lines);
    return {{path}, {"PATH=/usr/bin:/bin", "DIR=" + files.root}, {}, 0};
  }

  result<update> start(actors::run_program what) {
    auto made = wait_for(runner->run(reader, std::move(what)));
    told = made ? *made : update{};
    return made;
  }

  result<update> run(const std::string& lines, uint64_t memory = 0) {
    auto what = script(lines);
    what.memory_bytes_max = memory;
    return start(what);
  }

  result<update> more(int64_t timeout_ms = 30'000) {
    return wait_for(runner->more(reader, timeout_ms));
  }

  /// Adds news to `told` until the condition holds.
  template <class Condition>
  void await(Condition is_over) {
    auto until = std::chrono::steady_clock::now() + std::chrono::minutes{1};
    while (!is_over()) {
      auto next = more();
      INFO(told.output.substr(0, 1'000) << told.end.value_or(""));
      REQUIRE((next && std::chrono::steady_clock::now() < until));
      next->output.insert(0, told.output);
      next->address.insert(0, told.address);
      told = *next;
    }
  }

  /// Returns all that the program writes, and how it ends.
  update finish() {
    await([this] { return told.end.has_value(); });
    return std::exchange(told, {});
  }

  std::string await_output(const std::string& part) {
    await([&] { return told.output.find(part) != std::string::npos; });
    return told.output;
  }

  std::string await_address() {
    await([this] { return !told.address.empty(); });
    return told.address;
  }

  const std::string reader = "test";
  program_folder files;
  temp_dir data;
  runtime::source_config allowed;
  boost::asio::io_context context{1};
  std::optional<runtime::program_runs> runner;
  update told; ///< All news since the start.
  int scripts = 0;
};

} // namespace eventd::tests
