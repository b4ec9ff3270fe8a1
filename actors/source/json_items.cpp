// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/json_items.hpp"

#include <algorithm>
#include <utility>

namespace eventd::actors {

namespace {

/// No key member has a longer name.
constexpr size_t item_key_bytes_max = 32;

/// An item whose key members exceed this size cannot be identified.
constexpr size_t item_outline_bytes_max = size_t{64} << 10;

} // namespace

void json_items::add(std::string_view piece) {
  if (bytes_ == 0)
    piece.remove_prefix(
      std::min(piece.find_first_not_of(" \t\r\n"), piece.size()));
  bytes_ += piece.size();
  size_t begin = 0;
  for (size_t i = 0; i < piece.size(); ++i) {
    auto was_in_item = is_in_item_;
    if (is_in_string_)
      scan_string(piece[i]);
    else
      scan(piece[i]);
    if (is_in_item_ && !was_in_item)
      begin = i;
    if (was_in_item && !is_in_item_) {
      keep(piece.substr(begin, i + 1 - begin));
      end_item();
    }
  }
  if (is_in_item_)
    keep(piece.substr(begin));
}

result<json::object> json_items::frame() const {
  if (is_full())
    return failure{ec::invalid_request, "the body has too many items"};
  return parse_document(frame_);
}

void json_items::scan(char c) {
  if (c == '"') {
    is_in_string_ = true;
    key_.clear();
  } else if (c == '{' || c == '[') {
    ++depth_;
    if (c == '{' && depth_ == item_depth_ && skipped_depth_ == 0) {
      for (auto letter : std::string_view{"null"})
        write(letter);
      is_in_item_ = true;
      deepest_ = 0;
    }
    deepest_ = std::max(deepest_, depth_);
  } else if (c == ':' && skipped_depth_ == 0
             && std::ranges::find(keys_, key_) == keys_.end()) {
    for (auto letter : std::string_view{":null"})
      write(letter);
    skipped_depth_ = depth_;
    return;
  }
  auto closes = c == '}' || c == ']';
  if ((closes || c == ',') && skipped_depth_ == depth_)
    skipped_depth_ = 0;
  write(c);
  if (closes && depth_ > 0) {
    is_in_item_ = is_in_item_ && depth_ != item_depth_;
    --depth_;
  }
}

void json_items::scan_string(char c) {
  is_in_string_ = is_escaped_ || c != '"';
  is_escaped_ = !is_escaped_ && c == '\\';
  if (skipped_depth_ != 0)
    return;
  if (is_in_string_ && key_.size() < item_key_bytes_max)
    key_ += c;
  write(c);
}

/// Text beyond the limit is dropped, so that parsing fails later.
void json_items::write(char c) {
  auto& text = is_in_item_ ? outline_ : frame_;
  if (skipped_depth_ == 0
      && text.size() < (is_in_item_ ? item_outline_bytes_max : bytes_max_))
    text += c;
}

void json_items::keep(std::string_view text) {
  is_too_large_
    = is_too_large_ || kept_bytes_ + text_.size() + text.size() > bytes_max_;
  if (is_too_large_)
    text_.clear();
  else
    text_ += text;
}

void json_items::end_item() {
  auto text = std::exchange(text_, {});
  auto outline = std::exchange(outline_, {});
  json_item item;
  if (std::exchange(is_too_large_, false))
    item.problem = "it is too large";
  else if (deepest_ - item_depth_ >= item_depth_max)
    item.problem = "it is nested deeper than " + std::to_string(item_depth_max)
                   + " levels";
  else if (auto whole = parse_document(text))
    item.value = std::move(*whole);
  else
    item.problem = "it is not valid JSON";
  if (!item.problem.empty())
    if (auto known = parse_document(outline))
      item.value = std::move(*known);
  kept_bytes_ += sizeof item + (item.problem.empty() ? text : outline).size();
  if (!is_full())
    items_.push_back(std::move(item));
}

} // namespace eventd::actors
