// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <cctype>
#include <utility>

#include "actors/base/filter/characters.hpp"
#include "actors/base/filter/evaluation.hpp"
#include "actors/base/text/utf8.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors::cesql {

namespace {

bool is_in_word(char c) {
  return std::isalnum(c & 0xff) || c == '_';
}

bool is_digits(std::string_view x) {
  return !x.empty() && x.find_first_not_of("0123456789") == x.npos;
}

/// A recursive descent parser. After the first error it jumps to the end of the
/// text, so every loop ends without checking for errors.
class parser {
public:
  explicit parser(std::string_view text) : text_(text) { advance(); }

  result<node> read_all() {
    auto made = read_level(syntax::logic);
    if (!token_.empty())
      refuse("expected an operator");
    if (problem_)
      return *problem_;
    return made;
  }

  bool is_mixed() const { return is_mixed_; }

private:
  // -- tokens -----------------------------------------------------------------

  /// A token is a word, a comparison, or any other single byte.
  void advance() {
    end_ = begin_
      = std::min(text_.find_first_not_of(" \t\r\n", end_), text_.size());
    skip_word();
    if (end_ == begin_ && end_ < text_.size()) {
      auto two = text_.substr(end_, 2);
      end_ += find_operation(two, syntax::comparison) ? two.size() : 1;
    }
    token_ = ascii::upper(spelling());
  }

  void skip_word() {
    while (end_ < text_.size() && is_in_word(text_[end_]))
      ++end_;
  }

  std::string spelling() const {
    return std::string{text_.substr(begin_, end_ - begin_)};
  }

  bool is_followed_by(char c) const {
    return text_.substr(end_).starts_with(c);
  }
  bool at_word() const { return is_in_word(token_[0]); }
  bool at_quote() const { return token_ == "'" || token_ == "\""; }

  bool take(std::string_view wanted) {
    if (token_ != wanted)
      return false;
    advance();
    return true;
  }

  void expect(const std::string& wanted) {
    if (!take(wanted))
      refuse("expected " + wanted);
  }

  node refuse(const std::string& why, std::optional<size_t> at = {}) {
    auto before = count_characters(text_.substr(0, at.value_or(begin_)));
    if (!problem_)
      problem_ = failure{ec::invalid_request,
                         why + " at position " + std::to_string(before + 1)};
    end_ = text_.size();
    advance();
    return {};
  }

  void check_depth(size_t depth) {
    if (depth > depth_max)
      refuse("nested more than " + std::to_string(depth_max) + " deep");
  }

  // -- operations -------------------------------------------------------------

  static node node_of(const operation* op) {
    return {.what = node::kind::operation, .is = op->returns, .op = op};
  }

  /// A chain of AND, or of OR, becomes one node, so that it may be long.
  void add(node& to, node x) {
    if (x.op != to.op || !(x.applies("AND") || x.applies("OR"))) {
      to.height = std::max(to.height, x.height + 1);
      to.operands.push_back(std::move(x));
    } else if (to.operands.empty()) {
      to = std::move(x);
    } else {
      for (auto& operand : x.operands)
        add(to, std::move(operand));
    }
    check_depth(to.height);
  }

  node read_nested(syntax level) {
    check_depth(++depth_);
    auto made = read_level(level);
    --depth_;
    return made;
  }

  node read_level(syntax level) {
    if (level == syntax::prefix)
      return read_prefix();
    auto tighter = static_cast<syntax>(static_cast<int>(level) + 1);
    auto made = read_level(tighter);
    const operation* last = nullptr;
    while (const auto* op = take_operator(level)) {
      if (level == syntax::logic && last && last != op)
        is_mixed_ = true;
      last = op;
      auto left = std::exchange(made, node_of(op));
      add(made, std::move(left));
      if (level != syntax::postfix) {
        add(made, read_level(tighter));
      } else if (op->name.ends_with("IN")) {
        expect("(");
        read_list(made);
      } else {
        auto pattern = read_string();
        pattern.pieces = pieces_of(pattern.text);
        add(made, std::move(pattern));
      }
    }
    return made;
  }

  const operation* take_operator(syntax level) {
    bool is_negated = level == syntax::postfix && take("NOT");
    const auto* op
      = find_operation(is_negated ? "NOT " + token_ : token_, level);
    if (op)
      advance();
    else if (is_negated)
      refuse("expected LIKE or IN");
    return op;
  }

  void read_list(node& to) {
    do
      add(to, read_nested(syntax::logic));
    while (take(","));
    expect(")");
  }

  node read_prefix() {
    if (take("+"))
      return read_digits("");
    const auto* op = take_operator(syntax::prefix);
    if (!op)
      return read_operand();
    if (op->name == "-" && is_digits(token_))
      return read_digits("-");
    auto at = begin_;
    auto made = node_of(op);
    // A bracket adds to the depth itself.
    add(made, token_ == "(" ? read_operand() : read_nested(syntax::prefix));
    if (made.applies("EXISTS") && !made.operands[0].reads_event())
      return refuse("expected the name of an attribute", at);
    return made;
  }

  node read_call() {
    auto at = begin_;
    const auto* op = take_operator(syntax::call);
    if (!op)
      return refuse("there is no function " + token_);
    auto made = node_of(op);
    expect("(");
    if (!take(")"))
      read_list(made);
    auto n = made.operands.size();
    if (n < op->arguments_min || n > op->arguments_max)
      return refuse("there is no function " + std::string{op->name} + " with "
                      + std::to_string(n)
                      + (n == 1 ? " argument" : " arguments"),
                    at);
    return made;
  }

  // -- operands ---------------------------------------------------------------

  node read_operand() {
    if (take("(")) {
      auto made = read_nested(syntax::logic);
      expect(")");
      return made;
    }
    if (at_quote())
      return read_string();
    if (is_digits(token_))
      return read_digits("");
    if (take("TRUE"))
      return {.number = 1, .spelling = "TRUE"};
    if (take("FALSE"))
      return {.spelling = "FALSE"};
    if (take("DATA"))
      return read_path();
    auto next = text_.find_first_not_of(" \t\r\n", end_);
    if (at_word() && next != text_.npos && text_[next] == '(')
      return read_call();
    return read_attribute();
  }

  node read_attribute() {
    bool is_quoted = take("`");
    node made{.what = node::kind::attribute, .text = ascii::lower(token_)};
    made.spelling = spell_attribute(made.text);
    if (!at_word() || (!is_quoted && made.spelling != made.text))
      return refuse("expected a value");
    if (token_.find('_') != token_.npos)
      return refuse("expected a name of only letters and digits");
    advance();
    if (is_quoted)
      expect("`");
    return made;
  }

  node read_digits(const std::string& sign) {
    bool has_fraction = is_followed_by('.');
    if (has_fraction) {
      ++end_;
      skip_word();
    }
    auto text = sign + spelling();
    auto x = read_number(text);
    if (!x || text.ends_with('.'))
      return refuse("expected a number");
    if (!has_fraction && !parse_number(spelling()))
      return refuse(
        "a number has at most 64 bits; write a longer one in quotes");
    advance();
    return {.is = x->is,
            .number = x->number,
            .text = x->is == type::decimal ? text : "",
            .spelling = text};
  }

  /// A quote inside the string is doubled, or has a backslash in front. Any
  /// other backslash stays, together with the character after it.
  node read_string() {
    if (!at_quote())
      return refuse("expected a quoted string");
    auto quote = token_[0];
    node made{.is = type::string};
    while (end_ < text_.size()) {
      auto c = text_[end_++];
      if ((c == quote || c == '\\') && is_followed_by(quote)) {
        c = text_[end_++];
      } else if (c == '\\' && is_followed_by(c)) {
        made.text += text_[end_++];
      } else if (c == quote) {
        made.spelling = spelling();
        advance();
        return made;
      }
      made.text += c;
    }
    return refuse("the string has no closing quote");
  }

  node read_path() {
    node made{.what = node::kind::data, .spelling = "data"};
    while (token_ == "." || token_ == "[") {
      if (take(".")) {
        if (!at_word())
          return refuse("expected the name of a member");
        made.path.emplace_back(spelling());
        made.spelling += '.' + spelling();
        advance();
        continue;
      }
      advance();
      auto at = begin_;
      auto step = at_quote() ? read_string() : read_digits("");
      if (step.is == type::string)
        made.path.emplace_back(step.text);
      else if (step.is == type::integer)
        made.path.emplace_back(static_cast<size_t>(step.number));
      else
        return refuse("expected an index", at);
      made.spelling += '[' + step.spelling + ']';
      expect("]");
    }
    return made;
  }

  std::string_view text_;
  std::string token_; ///< In upper case; empty at the end.
  size_t begin_ = 0;  ///< Where the token begins.
  size_t end_ = 0;
  size_t depth_ = 0;
  bool is_mixed_ = false;
  std::optional<failure> problem_;
};

} // namespace

result<node> parse(std::string_view text, bool* is_mixed) {
  if (!is_utf8(text))
    return failure{ec::invalid_request, "is not UTF-8"};
  parser reader{text};
  auto made = reader.read_all();
  if (is_mixed)
    *is_mixed = reader.is_mixed();
  return made;
}

} // namespace eventd::actors::cesql
