// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <cctype>
#include <cstdint>

#include "tools/tidy/rules.hpp"

namespace eventd::tidy {

namespace {

/// The macros of the log and of Catch2 hide such operators.
bool is_branch(std::string_view code) {
  static constexpr std::string_view starts[] = {"?",
                                                "||",
                                                " &&",
                                                " and ",
                                                " or ",
                                                " EVENTD_DEBUG(",
                                                " EVENTD_TRACE(",
                                                " CHECK",
                                                " REQUIRE"};
  return std::ranges::any_of(starts,
                             [&](auto x) { return code.starts_with(x); });
}

/// Finds the full expressions that both await and branch. It relies on the
/// formatter, which puts a space before a block and before the operator `&&`.
class await_finder {
public:
  explicit await_finder(std::string_view code) : code_(code) {}

  /// Returns the line of the `co_await` in each.
  std::vector<size_t> run() {
    for (; at_ < code_.size(); ++at_)
      take(code_[at_]);
    return found_;
  }

private:
  enum class bracket { block, condition, other };

  struct expression {
    size_t await_line = 0;
    bool branches = false;
  };

  void take(char c) {
    auto rest = code_.substr(at_);
    if (c == '\n')
      ++line_;
    else if (rest.starts_with("co_await") && !follows({"operator"}))
      open_.back().await_line = line_;
    else if (is_branch(rest))
      open_.back().branches = true;
    else if (c == ';')
      end_expression();
    else if (c == '(' || c == '{')
      open(c == '(' ? parenthesis() : brace());
    else if ((c == ')' || c == '}') && !brackets_.empty())
      close();
  }

  /// Returns whether one of these is the last token before the current one.
  bool follows(std::initializer_list<std::string_view> tokens) const {
    auto before = code_.substr(0, at_);
    before = before.substr(0, before.find_last_not_of(" \n") + 1);
    return std::ranges::any_of(tokens,
                               [&](auto x) { return before.ends_with(x); });
  }

  bracket parenthesis() const {
    return follows({" if", " while", " for", " switch"}) ? bracket::condition
                                                         : bracket::other;
  }

  bracket brace() const {
    auto is_block = at_ > 0
                    && std::isspace(static_cast<uint8_t>(code_[at_ - 1]))
                    && !follows({"(", ",", "=", "{", "return"});
    return is_block ? bracket::block : bracket::other;
  }

  void open(bracket kind) {
    brackets_.push_back(kind);
    if (kind == bracket::block)
      open_.emplace_back();
  }

  void close() {
    auto kind = brackets_.back();
    brackets_.pop_back();
    if (kind == bracket::block)
      open_.pop_back();
    // The expression around a lambda goes on after it.
    auto is_nested = !brackets_.empty() && brackets_.back() != bracket::block;
    if (kind == bracket::condition || (kind == bracket::block && !is_nested))
      end_expression();
  }

  void end_expression() {
    if (open_.back().await_line != 0 && open_.back().branches)
      found_.push_back(open_.back().await_line);
    open_.back() = {};
  }

  std::string_view code_;
  size_t at_ = 0;
  size_t line_ = 1;
  std::vector<bracket> brackets_;
  std::vector<expression> open_{1}; ///< One for each block, and the file's.
  std::vector<size_t> found_;
};

} // namespace

findings check_awaits(const tree& files) {
  findings found;
  for (const auto& [path, text] : files) {
    if (!is_source(path) || !text.contains("co_await"))
      continue;
    auto code = code_of(text);
    for (auto line : await_finder{code}.run())
      found.push_back({"await", path, line,
                       "GCC may run the wrong branch of ?:, && or || beside "
                       "a co_await; use `if` or a variable"});
  }
  return found;
}

} // namespace eventd::tidy
