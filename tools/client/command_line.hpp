// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/client/exit_code.hpp"

namespace CLI {
class App;
class Option;
} // namespace CLI

namespace eventd::tools {

/// What a command does once its command line has been parsed.
using action = std::function<exit_code()>;

/// The rules of one option. Each call adds one, and returns the same option.
class option {
public:
  explicit option(CLI::Option* parser) : parser_(parser) {}

  option required() const;
  /// Shows the variable's present value in the help.
  option show_default() const;
  option needs(const std::string& other) const;
  option excludes(const std::string& other) const;
  /// A list then gets one value each time that the option is given.
  option one_at_a_time() const;
  /// Joins the values with commas if the option is given several times.
  option joined() const;
  /// Takes "30s" and "2m" as well as a plain number of seconds.
  option in_seconds() const;
  option one_of(const std::vector<std::string>& words) const;
  option between(int64_t least, int64_t most) const;
  /// As `between`, but `word` is taken too, and stands for `least - 1`.
  option between_or(const std::string& word, int64_t least, int64_t most) const;
  option unsigned_between(uint64_t least, uint64_t most) const;
  option positive() const;
  option not_negative() const;
  /// Refuses an empty value, so that an unset shell variable does not select
  /// the default. A number is never empty.
  option not_empty(const char* why = "needs a value, but is empty") const;

private:
  CLI::Option* parser_;
};

/// A handle to the parser of a program or of one of its subcommands. It hides
/// CLI11, which is so slow to compile that only one file should include it.
class command {
public:
  /// Where an option stores its value. It must outlive the parsing.
  using variable
    = std::variant<std::string*, std::vector<std::string>*, int*, unsigned*,
                   int64_t*, uint64_t*, double*, std::optional<int64_t>*>;

  command(CLI::App* parser, action* chosen)
    : parser_(parser), chosen_(chosen) {}

  option add_option(const std::string& name, variable value,
                    const std::string& about) const;
  option add_flag(const std::string& name, bool& value,
                  const std::string& about) const;
  /// A flag that may have a value, as in "--dry-run{client}": `--dry-run` alone
  /// then stands for `--dry-run=client`.
  option add_flag(const std::string& name, std::string& value,
                  const std::string& about) const;

  /// Returns the same command. The help lists the options and subcommands that
  /// are added through it under this title. That of subcommands must end in
  /// "commands", because the shell completion looks for that.
  command section(std::string title) const;

  /// Adds a group of options, of which exactly one must be given.
  command add_choice(const std::string& name, const std::string& about) const;

  /// The subcommand inherits the footer and `fallthrough` as they are now.
  command add_subcommand(const std::string& name,
                         const std::string& about) const;

  void require_subcommand() const;
  /// Lets subcommands hand the flags that they do not know to their parent.
  void fallthrough() const;
  void alias(const std::string& name) const;
  void footer(const std::string& text) const;

  /// Calls `check` at the end of the parsing. It may call `refuse_usage`.
  void when_parsed(std::function<void()> check) const;

  /// Sets what the command does, unless one of its subcommands is named.
  void runs(action what) const;

  /// Whether the command line has this option.
  bool has(const std::string& name) const;

  /// Returns the help of the subcommand that these words name.
  /// @errors `ec::invalid_config`: there is none
  result<std::string> help_of(const std::vector<std::string>& words) const;

private:
  option in_section(CLI::Option* added) const;

  CLI::App* parser_;
  action* chosen_;
  std::string section_ = {};
};

/// Ends the parsing with a usage error. Only for `command::when_parsed`.
[[noreturn]] void refuse_usage(const std::string& why);

/// Lets `define` add options and subcommands, parses the command line, and runs
/// the command that it names. `--help` and `--version` end with 0; what cannot
/// be understood is one line on stderr and exit code 2.
/// Threads: main. Blocking: as long as the command runs.
int run_program(const std::string& name, const std::string& about, int argc,
                const char* const* argv,
                const std::function<void(command)>& define);

/// Prints the failure as one line on stderr.
/// @returns the exit code that tells of it
exit_code report(const failure& what);

/// Set by SIGINT and SIGTERM once `catch_interrupts` was called. A second
/// signal ends the process at once.
const std::atomic<bool>& interrupted();
void catch_interrupts();

/// The whole of a file, or of stdin for "-".
/// @errors `ec::not_found`, `ec::io_error`, with the path.
result<std::string> read_file(const std::string& path);

/// What `--data` names: TEXT, @FILE, or "-" for stdin.
/// @errors as `read_file`
result<std::string> read_data(const std::string& flag);

/// A file of JSON, YAML or NDJSON as UTF-8, whatever it was saved in.
/// @errors as `read_file`, and with path and line what can not be decoded
result<std::string> read_text(const std::string& path);

/// How messages name a file: its path, or "stdin" for "-".
std::string shown_path(const std::string& path);

/// The value of an environment variable; empty if it is not set.
std::string environment(const char* name);

} // namespace eventd::tools
