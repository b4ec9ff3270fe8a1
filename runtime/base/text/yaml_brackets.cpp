// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/text/yaml_brackets.hpp"

#include <algorithm>
#include <istream>
#include <streambuf>
#include <string>
#include <utility>

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "runtime/base/text/unicode.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

namespace {

constexpr bool begins_item(char c) {
  return c == '[' || c == '{' || c == ',';
}

/// Feeds the parser, and counts the items that it reads without reporting
/// anything. Only the parser knows whether they are items or part of a long
/// string. So beyond the limit, the probe inserts an `@` after each. In a
/// string or a comment that is just one more character, but no value may begin
/// with it.
class bracket_probe final : public std::streambuf, public YAML::EventHandler {
public:
  explicit bracket_probe(std::string_view text)
    : text_(text), head_(text.substr(0, 4)), position_(head_.size()) {
    setg(head_.data(), head_.data(), head_.data() + head_.size());
  }

  bool is_past_limit() const { return pending_ > limits::manifest_values_max; }
  size_t position() const { return position_; }

private:
  using mark = const YAML::Mark&;
  using word = const std::string&;
  using style = YAML::EmitterStyle::value;

  void OnDocumentStart(mark) override { pending_ = 0; }
  void OnDocumentEnd() override { pending_ = 0; }
  void OnNull(mark, YAML::anchor_t) override { pending_ = 0; }
  void OnAlias(mark, YAML::anchor_t) override { pending_ = 0; }
  void OnScalar(mark, word, YAML::anchor_t, word) override { pending_ = 0; }
  void OnSequenceStart(mark, word, YAML::anchor_t, style) override {
    pending_ = 0;
  }
  void OnSequenceEnd() override { pending_ = 0; }
  void OnMapStart(mark, word, YAML::anchor_t, style) override { pending_ = 0; }
  void OnMapEnd() override { pending_ = 0; }

  int_type underflow() override {
    if (position_ == text_.size())
      return traits_type::eof();
    current_
      = is_past_limit() && begins_item(current_) ? '@' : text_[position_++];
    pending_ += begins_item(current_) ? 1 : 0;
    setg(&current_, &current_, &current_ + 1);
    return traits_type::to_int_type(current_);
  }

  /// Returns one character at a time, so that the parser cannot read ahead.
  std::streamsize xsgetn(char* out, std::streamsize) override {
    return std::streambuf::xsgetn(out, 1);
  }

  std::string_view text_;
  std::string head_; ///< The parser puts these back unless they are a mark.
  size_t position_;
  size_t pending_ = 0;
  char current_ = ' ';
};

} // namespace

result<void> check_brackets(std::string_view text) {
  if (std::cmp_less_equal(std::ranges::count_if(text, begins_item),
                          limits::manifest_values_max))
    return {};
  bracket_probe probe{text};
  std::istream in{&probe};
  try {
    YAML::Parser parser{in};
    while (parser.HandleNextDocument(probe)) {
    }
  } catch (const YAML::Exception& error) {
    auto is_too_much
      = probe.is_past_limit() && error.msg == YAML::ErrorMsg::UNKNOWN_TOKEN;
    return failure_at(
      text, probe.position(),
      is_too_much
        ? "nested deeper than " + std::to_string(limits::json_depth_max)
            + ", or more than " + std::to_string(limits::manifest_values_max)
            + " commas between brackets"
        : error.msg);
  }
  return {};
}

} // namespace eventd::runtime
