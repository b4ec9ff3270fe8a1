// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/command_line.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <sstream>
#include <utility>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/base/object/duration.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/base/config/help.hpp"
#include "runtime/base/net/system_trust.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"
#include "tools/client/problem.hpp"

namespace eventd::tools {

namespace {

std::atomic<bool> stop_requested = false;
static_assert(std::atomic<bool>::is_always_lock_free);

extern "C" void request_stop(int signal) {
  stop_requested = true;
  std::signal(signal, SIG_DFL);
}

/// Returns the innermost command that the line names, and its whole name.
std::pair<const CLI::App*, std::string> last_command(const CLI::App& app) {
  std::pair last{&app, app.get_name()};
  while (!last.first->get_subcommands().empty()) {
    last.first = last.first->get_subcommands().back();
    last.second += ' ' + last.first->get_name();
  }
  return last;
}

const CLI::App* subcommand_called(const CLI::App& app,
                                  const std::string& word) {
  for (const auto* part : app.get_subcommands({}))
    if (part->check_name(word))
      return part;
  return nullptr;
}

std::string no_command(const CLI::App& app, const std::string& word) {
  std::string known;
  std::string longer; // "subscription pause" for "pause"
  for (const auto* part : app.get_subcommands({})) {
    known += (known.empty() ? "" : ", ") + part->get_name();
    if (subcommand_called(*part, word) != nullptr)
      longer += (longer.empty() ? "'" : " or '") + part->get_name() + ' ' + word
                + "'";
  }
  if (!longer.empty())
    return "'" + word + "' needs a command before it: write " + longer;
  return "'" + word + "' is not a command"
         + (known.empty() ? "" : "; there are " + known);
}

/// Other tools put the noun first, as in "channel create". Returns the advice
/// if the line does that, or else an empty text.
/// @param words the command line
std::string advice_on_order(const CLI::App& app, const std::string& unknown,
                            const std::vector<std::string>& words) {
  auto chosen = app.get_subcommands();
  if (chosen.empty())
    return {};
  auto known = std::ranges::find_if(
    words, [&](const auto& word) { return chosen[0]->check_name(word); });
  auto is_noun = std::ranges::find(words, unknown) < known;
  auto is_verb = subcommand_called(app, unknown) != nullptr
                 && chosen[0]->get_require_subcommand_min() > 0
                 && chosen[0]->get_subcommands().empty();
  if (known == words.end() || (!is_noun && !is_verb))
    return {};
  return "the verb comes first: write '" + app.get_name() + ' '
         + (is_noun ? *known + ' ' + unknown : unknown + ' ' + *known) + "'";
}

/// CLI11 reports an unknown command as a missing one, and writes unknown words
/// in reverse.
std::string explain(const CLI::App& app, const CLI::ParseError& wrong,
                    const std::vector<std::string>& words) {
  auto unknown = app.remaining(true);
  if (unknown.empty())
    return wrong.what();
  for (auto& word : unknown)
    if (word == "--token" || word.starts_with("--token="))
      return "other users can see a command line: use --token-file FILE "
             "instead of --token";
  if (const auto& word = unknown.front(); !word.starts_with('-')) {
    if (auto advice = advice_on_order(app, word, words); !advice.empty())
      return advice;
    if (const auto* last = last_command(app).first;
        last->get_require_subcommand_min() > 0)
      return no_command(*last, word);
  }
  if (wrong.get_exit_code() != static_cast<int>(CLI::ExitCodes::ExtrasError))
    return wrong.what();
  std::string text = "not expected:";
  for (auto& word : unknown)
    text += " " + word;
  if (last_command(app).first->get_option_no_throw("--data") != nullptr
      && !unknown.front().starts_with('-'))
    text += "; data needs a flag, such as --data TEXT or --data @FILE";
  return text;
}

/// Returns the arguments in reverse, as CLI11 takes them. "--to=" becomes two,
/// because CLI11 would take the next word as its value.
std::vector<std::string> arguments_of(int argc, const char* const* argv) {
  std::vector<std::string> out;
  auto has_flags = true;
  for (int i = 1; i < argc; ++i) {
    auto& word = out.emplace_back(argv[i]);
    has_flags = has_flags && word != "--";
    if (has_flags && word.starts_with("--")
        && word.find('=') == word.size() - 1) {
      word.pop_back();
      out.emplace_back();
    }
  }
  return {out.rbegin(), out.rend()};
}

} // namespace

option option::required() const {
  return option{parser_->required()};
}

option option::show_default() const {
  return option{parser_->capture_default_str()};
}

option option::needs(const std::string& other) const {
  return option{parser_->needs(other)};
}

option option::excludes(const std::string& other) const {
  return option{parser_->excludes(other)};
}

option option::one_at_a_time() const {
  return option{parser_->allow_extra_args(false)};
}

option option::joined() const {
  return option{parser_->join(',')};
}

option option::in_seconds() const {
  return option{parser_->transform([](const std::string& text) {
    auto ms = actors::parse_typed_duration(ascii::lower(text));
    return ms && *ms % 1'000 == 0 ? std::to_string(*ms / 1'000) : text;
  })};
}

option option::one_of(const std::vector<std::string>& words) const {
  return option{parser_->check(CLI::IsMember(words))};
}

option option::between(int64_t least, int64_t most) const {
  return option{parser_->check(CLI::Range(least, most))};
}

option option::between_or(const std::string& word, int64_t least,
                          int64_t most) const {
  CLI::Range range{least, most};
  auto convert = [word, least, range](std::string& text) {
    if (ascii::lower(text) != word) // An empty value has an error of its own.
      return text.empty() ? text : range(text);
    text = std::to_string(least - 1);
    return std::string{};
  };
  return option{parser_->transform(CLI::Validator{convert, "N|" + word})};
}

option option::unsigned_between(uint64_t least, uint64_t most) const {
  return option{parser_->check(CLI::Range(least, most))};
}

option option::positive() const {
  return option{parser_->check(CLI::PositiveNumber)};
}

option option::not_negative() const {
  return option{parser_->check(CLI::NonNegativeNumber)};
}

option option::not_empty(const char* why) const {
  return option{parser_->check(
    [why](const std::string& x) { return x.empty() ? why : ""; })};
}

option command::add_option(const std::string& name, variable value,
                           const std::string& about) const {
  auto add = [&](auto* x) { return parser_->add_option(name, *x, about); };
  auto* added = std::visit(add, value);
  in_section(added);
  auto is_text = std::holds_alternative<std::string*>(value)
                 || std::holds_alternative<std::vector<std::string>*>(value);
  if (is_text)
    return option{added};
  // CLI11 would read 010 as 8.
  added->check([](const std::string& x) {
    auto is_padded = x.size() > 1 && x[0] == '0' && ascii::is_digit(x[1]);
    return is_padded && parse_number(x) > 7U
             ? "write the number without a leading 0"
             : "";
  });
  return option{added}.not_empty();
}

option command::add_flag(const std::string& name, bool& value,
                         const std::string& about) const {
  return in_section(parser_->add_flag(name, value, about));
}

option command::add_flag(const std::string& name, std::string& value,
                         const std::string& about) const {
  return in_section(parser_->add_flag(name, value, about));
}

command command::add_choice(const std::string& name,
                            const std::string& about) const {
  return {parser_->add_option_group(name, about)->require_option(1), chosen_};
}

/// A command keeps those examples of its parent that show it.
static std::string footer_for(const std::string& name,
                              std::string_view inherited) {
  std::string footer;
  while (!inherited.empty())
    if (std::string line{take_word(inherited, '\n')};
        !line.starts_with("  eventctl ") || line.contains(' ' + name + ' '))
      footer += line + (inherited.empty() ? "" : "\n");
  return footer;
}

command command::add_subcommand(const std::string& name,
                                const std::string& about) const {
  auto* added = parser_->add_subcommand(name, about);
  added->footer(footer_for(name, parser_->get_footer()));
  return {added->group(section_.empty() ? "Subcommands" : section_), chosen_};
}

command command::section(std::string title) const {
  auto same = *this;
  same.section_ = std::move(title);
  return same;
}

option command::in_section(CLI::Option* added) const {
  return option{section_.empty() ? added : added->group(section_)};
}

result<std::string>
command::help_of(const std::vector<std::string>& words) const {
  const auto* found = parser_;
  auto name = found->get_name();
  for (const auto& word : words) {
    const auto* part = subcommand_called(*found, word);
    if (part == nullptr)
      return failure{ec::invalid_config, no_command(*found, word)};
    found = part;
    name += ' ' + part->get_name();
  }
  return found->get_formatter()->make_help(found, name,
                                           CLI::AppFormatMode::Normal);
}

void command::require_subcommand() const {
  parser_->require_subcommand(1);
}

void command::fallthrough() const {
  parser_->fallthrough();
}

void command::alias(const std::string& name) const {
  parser_->alias(name);
}

void command::footer(const std::string& text) const {
  parser_->footer(text);
}

void command::when_parsed(std::function<void()> check) const {
  parser_->callback(std::move(check));
}

void command::runs(action what) const {
  // CLI11 calls this when it meets the command, so a subcommand comes later.
  parser_->preparse_callback(
    [chosen = chosen_, what = std::move(what)](size_t) { *chosen = what; });
}

bool command::has(const std::string& name) const {
  return parser_->count(name) > 0;
}

void refuse_usage(const std::string& why) {
  throw CLI::ValidationError(why);
}

int run_program(const std::string& name, const std::string& about, int argc,
                const char* const* argv,
                const std::function<void(command)>& define) {
  runtime::find_system_authorities();
  CLI::App app{about, name};
  runtime::use_help_layout(app);
  app.set_version_flag("--version", name + ' ' + runtime::version_number(),
                       "Print the version and exit");
  action chosen;
  define({&app, &chosen});
  // A reader of our stdout that goes away is an error of write, not a death.
  std::signal(SIGPIPE, SIG_IGN);
  try {
    app.parse(arguments_of(argc, argv));
  } catch (const CLI::Success& asked) {
    return app.exit(asked);
  } catch (const CLI::ParseError& wrong) {
    if (argc == 1)
      std::cerr << app.help();
    else
      std::cerr << name << ": "
                << printable(explain(app, wrong, {argv + 1, argv + argc}))
                << "\nSee '" << last_command(app).second << " --help'.\n";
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
  return exit_code_of(what);
}

const std::atomic<bool>& interrupted() {
  return stop_requested;
}

void catch_interrupts() {
  std::signal(SIGINT, request_stop);
  std::signal(SIGTERM, request_stop);
  // nohup has chosen to ignore it.
  if (std::signal(SIGHUP, request_stop) == SIG_IGN)
    std::signal(SIGHUP, SIG_IGN);
}

std::string environment(const char* name) {
  const auto* value = std::getenv(name);
  return value ? value : "";
}

} // namespace eventd::tools
