// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/help.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>

#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr size_t help_columns = 80;

struct help_row {
  std::string group;
  std::string name;
  std::string about;
};

/// Returns the row with its description from column `indent` on.
std::string wrapped_row(const help_row& row, size_t indent) {
  std::string text;
  auto line = "  " + row.name;
  if (line.size() + 2 > indent)
    text = std::exchange(line, {}) + '\n';
  for (std::string_view rest = row.about; !rest.empty();) {
    // A default stays on one line, for the scripts that read it.
    auto word = rest.starts_with("[default: ") ? std::exchange(rest, {})
                                               : take_word(rest);
    if (line.size() > indent && line.size() + 1 + word.size() > help_columns)
      text += std::exchange(line, {}) + '\n';
    line.resize(std::max(line.size() + 1, indent), ' ');
    line += word;
  }
  return line.empty() ? text : text + line + '\n';
}

/// Returns a section for each group: those of `order`, then the others.
std::string help_sections(const std::vector<help_row>& rows,
                          std::vector<std::string> order) {
  constexpr size_t indent_max = 28;
  size_t indent = 0;
  for (const auto& row : rows) {
    if (std::ranges::count(order, row.group) == 0)
      order.push_back(row.group);
    indent = std::max(indent, std::min(row.name.size() + 4, indent_max));
  }
  // What is common to all programs comes last.
  std::ranges::stable_partition(order, [&](const std::string& group) {
    return group != "Options" && group != "Server";
  });
  std::string text;
  for (const auto& group : order) {
    auto title = '\n' + group + ":\n";
    for (const auto& row : rows)
      if (row.group == group)
        text += std::exchange(title, {}) + wrapped_row(row, indent);
  }
  return text;
}

/// CLI11 names a type with its checks, as in "UINT:UINT in [0 - 64]" or
/// "TEXT:{text,json}". The error of a wrong value gives the range.
std::string placeholder_of(const CLI::Option& option) {
  auto whole = option.get_type_name();
  std::string_view checks = whole;
  std::string type{take_word(checks, ':')};
  constexpr size_t choices_max = 24;
  if (checks.starts_with('{') && checks.size() <= choices_max) {
    type = checks.substr(1, checks.find('}') - 1);
    std::ranges::replace(type, ',', '|');
  }
  return type == "INT" || type == "UINT" || type == "FLOAT" ? "N" : type;
}

help_row row_of(const CLI::Option& option) {
  help_row row{option.get_group(), {}, option.get_description()};
  if (ascii::iequals(row.group, "options"))
    row.group = "Options";
  for (const auto& name : option.get_snames())
    row.name += '-' + name + ',';
  for (const auto& name : option.get_lnames())
    row.name += "--" + name + ',';
  if (row.name.empty())
    return {"Arguments", option.get_name(/*positional=*/true), row.about};
  row.name.pop_back();
  if (option.get_items_expected_max() == 0)
    return row;
  row.name += ' ' + placeholder_of(option);
  if (option.get_required())
    row.about += " (required)";
  if (auto value = option.get_default_str(); !value.empty() && value != "[]")
    row.about += " [default: " + value + ']';
  return row;
}

class help_layout final : public CLI::FormatterBase {
public:
  explicit help_layout(std::vector<std::string> first_groups)
    : order_(std::move(first_groups)) {
    order_.insert(order_.begin(), "Arguments");
  }

  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode /*mode*/) const override {
    std::string examples;
    std::string notes;
    for (auto rest = app->get_footer(); !rest.empty();) {
      auto end = std::min(rest.find("\n\n"), rest.size());
      auto paragraph = '\n' + rest.substr(0, end) + '\n';
      (paragraph.find("Example") != rest.npos ? examples : notes) += paragraph;
      rest.erase(0, end + 2);
    }
    std::vector<help_row> commands;
    std::vector<help_row> options;
    collect(*app, commands, options);
    if (app->get_parent() != nullptr)
      notes += "\nThe options of '" + name.substr(0, name.find(' '))
               + " --help' apply, too.\n";
    return app->get_description() + '\n' + examples + "\nUsage: " + name
           + usage_of(*app, !commands.empty()) + '\n'
           + help_sections(commands, {}) + help_sections(options, order_)
           + notes;
  }

private:
  static void collect(const CLI::App& app, std::vector<help_row>& commands,
                      std::vector<help_row>& options) {
    auto is_program = app.get_parent() == nullptr;
    for (const auto* option : app.get_options())
      if (is_program || option != app.get_help_ptr())
        options.push_back(row_of(*option));
    for (const auto* part : app.get_subcommands({})) {
      auto names = part->get_name();
      for (const auto& alias : part->get_aliases())
        names += ", " + alias;
      if (names.empty()) // It is a group of options.
        collect(*part, commands, options);
      else
        commands.push_back({part->get_group(), names, part->get_description()});
    }
  }

  static std::string usage_of(const CLI::App& app, bool has_commands) {
    std::string text = " [OPTIONS]";
    for (const auto* option : app.get_options()) {
      if (option->nonpositional())
        continue;
      auto name = option->get_name(/*positional=*/true)
                  + (option->get_items_expected_max() > 1 ? "..." : "");
      text += option->get_required() ? ' ' + name : " [" + name + ']';
    }
    if (has_commands)
      text += app.get_require_subcommand_min() > 0 ? " COMMAND" : " [COMMAND]";
    return text;
  }

  std::vector<std::string> order_;
};

} // namespace

void use_help_layout(CLI::App& app, std::vector<std::string> first_groups) {
  app.formatter(std::make_shared<help_layout>(std::move(first_groups)));
}

} // namespace eventd::runtime
