// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <cctype>
#include <map>
#include <regex>

#include "tools/tidy/rules.hpp"

namespace eventd::tidy {

namespace {

bool has_word(std::string_view text, std::string_view word) {
  auto is_word = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || c == '_';
  };
  for (auto i = text.find(word); i != std::string_view::npos;
       i = text.find(word, i + 1)) {
    auto end = i + word.size();
    if ((i == 0 || !is_word(text[i - 1]))
        && (end == text.size() || !is_word(text[end])))
      return true;
  }
  return false;
}

enum class brace { scope, type, function, other };

/// What a brace opens, by the text between it and what ended before. A macro
/// call without a semicolon may stand there too: `X(a) namespace y {`.
brace kind_of(std::string_view head, bool in_function) {
  if (in_function)
    return brace::other;
  auto call = head.rfind(')');
  auto tail = call == std::string_view::npos ? head : head.substr(call);
  for (auto word : {"namespace", "union", "enum"})
    if (has_word(tail, word))
      return brace::scope;
  if (has_word(tail, "class") || has_word(tail, "struct"))
    return brace::type;
  return call == std::string_view::npos ? brace::other : brace::function;
}

/// Finds functions and classes in code without comments and literals. It needs
/// no grammar: a brace that follows a `)` outside of a function opens one.
class definition_finder {
public:
  explicit definition_finder(std::string_view code) : code_(code) {}

  /// Calls `report(kind, head, line, lines)` for each pair of braces.
  template <class Report>
  void run(Report report) {
    for (size_t i = 0; i < code_.size(); ++i) {
      auto c = code_[i];
      if (c == '\n')
        ++line_;
      else if (head_line_ == 0 && !std::isspace(static_cast<unsigned char>(c)))
        head_line_ = line_;
      if (c == '{')
        open(i);
      else if (c == '}')
        close(report);
      if (c == ';' || c == '{' || c == '}') {
        head_begin_ = i + 1;
        head_line_ = 0;
      }
    }
  }

private:
  struct opened {
    brace kind;
    std::string_view head;
    size_t line;
  };

  void open(size_t at) {
    auto head = code_.substr(head_begin_, at - head_begin_);
    auto kind = kind_of(head, functions_ > 0);
    functions_ += kind == brace::function;
    stack_.push_back({kind, head, head_line_});
  }

  template <class Report>
  void close(Report report) {
    if (stack_.empty())
      return;
    auto top = stack_.back();
    stack_.pop_back();
    functions_ -= top.kind == brace::function;
    report(top.kind, top.head, top.line, line_ - top.line + 1);
  }

  std::string_view code_;
  std::vector<opened> stack_;
  size_t functions_ = 0;
  size_t line_ = 1;
  size_t head_begin_ = 0;
  size_t head_line_ = 0;
};

size_t columns(std::string_view line) {
  return static_cast<size_t>(
    std::count_if(line.begin(), line.end(), [](char c) {
      return (static_cast<unsigned char>(c) & 0xc0) != 0x80;
    }));
}

/// Whether one class and its member functions are at least half of the code.
bool is_mostly_one_class(std::string_view code) {
  static const std::regex type{R"((?:class|struct) (\w+)(?:\s|::))"};
  static const std::regex member{R"((\w+)::~?\w+\()"};
  std::map<std::string, size_t> lines_by_class;
  size_t largest = 0;
  definition_finder{code}.run(
    [&](brace kind, std::string_view head, size_t, size_t lines) {
      std::match_results<std::string_view::const_iterator> name;
      if ((kind == brace::type || kind == brace::function)
          && std::regex_search(head.begin(), head.end(), name,
                               kind == brace::type ? type : member))
        largest = std::max(largest, lines_by_class[name[1]] += lines);
    });
  size_t code_lines = 0;
  for (auto line : lines_of(code))
    code_lines += line.find_first_not_of(' ') != std::string_view::npos;
  return 2 * largest >= code_lines;
}

void check_file(const std::string& path, std::string_view text,
                findings& found) {
  auto lines = lines_of(text);
  auto code = code_of(text);
  auto length = std::to_string(lines.size()) + " lines";
  if (lines.size() > class_file_lines_max)
    found.push_back({"length", path, 0, length});
  else if (lines.size() > file_lines_max && !path.ends_with("_test.cpp")
           && !is_mostly_one_class(code))
    found.push_back({"length", path, 0, length + ", and not mostly one class"});
  for (size_t i = 0; i < lines.size(); ++i)
    if (auto n = columns(lines[i]); n > line_columns_max)
      found.push_back({"width", path, i + 1, std::to_string(n) + " columns"});
  definition_finder{code}.run([&](brace kind, auto, size_t line, size_t n) {
    if (kind == brace::function && n > function_lines_max)
      found.push_back({"function", path, line,
                       "a function of " + std::to_string(n) + " lines"});
  });
}

} // namespace

findings check_shape(const tree& files) {
  findings found;
  for (const auto& [path, text] : files)
    if (is_source(path))
      check_file(path, text, found);
  return found;
}

} // namespace eventd::tidy
