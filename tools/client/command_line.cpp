// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/command_line.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iostream>
#include <sstream>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "runtime/text/unicode.hpp"
#include "tools/client/problem.hpp"

namespace eventd::tools {

namespace {

std::atomic<bool> stop_requested = false;
static_assert(std::atomic<bool>::is_always_lock_free);

extern "C" void request_stop(int signal) {
  stop_requested = true;
  std::signal(signal, SIG_DFL);
}

/// CLI11 reports an unknown command as a missing one, and writes unknown words
/// in reverse.
std::string explain(const CLI::App& app, const CLI::ParseError& wrong) {
  auto unknown = app.remaining(true);
  if (unknown.empty())
    return wrong.what();
  for (auto& word : unknown)
    if (word == "--token" || word.starts_with("--token="))
      return "other users can see a command line: use --token-file FILE "
             "instead of --token";
  auto last = &app;
  while (!last->get_subcommands().empty())
    last = last->get_subcommands().back();
  if (last->get_require_subcommand_min() > 0
      && !unknown.front().starts_with('-')) {
    std::string known;
    for (auto command : last->get_subcommands([](auto) { return true; }))
      known += (known.empty() ? "" : ", ") + command->get_name();
    return "'" + unknown.front() + "' is not a command; there are " + known;
  }
  if (wrong.get_exit_code() != static_cast<int>(CLI::ExitCodes::ExtrasError))
    return wrong.what();
  std::string text = "not expected:";
  for (auto& word : unknown)
    text += " " + word;
  return text;
}

} // namespace

int run_program(CLI::App& app, int argc, char** argv, const action& chosen) {
  // A reader of our stdout that goes away is an error of write, not a death.
  std::signal(SIGPIPE, SIG_IGN);
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& asked) {
    return app.exit(asked);
  } catch (const CLI::ParseError& wrong) {
    std::cerr << app.get_name() << ": " << explain(app, wrong) << "\nSee '"
              << app.get_name() << " --help'.\n";
    return static_cast<int>(exit_code::usage);
  }
  if (!chosen) {
    std::cerr << app.help();
    return static_cast<int>(exit_code::usage);
  }
  auto code = chosen();
  if (std::fflush(stdout) != 0 && code == exit_code::ok)
    code = report({ec::io_error, "stdout: " + std::string{strerror(errno)}});
  return static_cast<int>(code);
}

exit_code report(const failure& what) {
  std::cerr << "error: " << one_line(what) << '\n';
  return exit_code_of(what.code);
}

const std::atomic<bool>& interrupted() {
  return stop_requested;
}

void catch_interrupts() {
  std::signal(SIGINT, request_stop);
  std::signal(SIGTERM, request_stop);
}

result<std::string> read_file(const std::string& path) {
  std::stringstream text;
  if (path == "-") {
    text << std::cin.rdbuf();
    return text.str();
  }
  std::ifstream file{path, std::ios::binary};
  if (!file)
    return failure{errno == ENOENT ? ec::not_found : ec::io_error,
                   path + ": " + std::strerror(errno)};
  text << file.rdbuf();
  if (file.bad())
    return failure{ec::io_error, path + ": cannot be read"};
  return text.str();
}

result<std::string> read_data(const std::string& flag) {
  if (flag == "-")
    return read_file(flag);
  if (flag.starts_with('@'))
    return read_file(flag.substr(1));
  return flag;
}

result<std::string> read_text(const std::string& path) {
  auto bytes = read_file(path);
  if (!bytes)
    return bytes;
  auto text = runtime::decoded_lines(*bytes);
  if (!text)
    return failure{text.error().code,
                   shown_path(path) + ": " + text.error().detail};
  return text;
}

std::string shown_path(const std::string& path) {
  return path == "-" ? "stdin" : path;
}

std::string environment(const char* name) {
  const auto* value = std::getenv(name);
  return value ? value : "";
}

} // namespace eventd::tools
