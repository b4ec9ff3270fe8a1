// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"
#include "storage/model/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// One object or message in the answer of an origin.
struct json_item {
  /// If there is a problem, this has at most the key members.
  json::object value;
  /// Why the item cannot be read, such as "it is too large". Empty if it can.
  std::string problem = {};
};

/// Reads a JSON document that comes in pieces, and parses each of its items
/// separately. So an item that is too deep, too large or malformed does not
/// spoil the others, and its key members still say which one it is. Pure.
class json_items {
public:
  /// An item must fit into an event, and the event into a batch.
  static constexpr size_t item_depth_max = limits::json_depth_max - 2;

  /// @param item_depth the objects at this depth are the items: 2 for
  ///   {"object": {}}, 3 for {"items": [{}]}
  /// @param keys the names of the key members at any depth, including those
  ///   that lead to the items. They must outlive the reader.
  /// @param bytes_max the limit for all items together. An item that does not
  ///   fit counts as too large.
  json_items(size_t item_depth, std::span<const std::string_view> keys,
             size_t bytes_max)
    : item_depth_(item_depth), keys_(keys), bytes_max_(bytes_max) {}

  void add(std::string_view piece);

  /// Returns how many bytes were added, without white space before the first.
  size_t bytes() const { return bytes_; }

  /// Returns the key members of the document, with null in place of each item.
  /// @errors `ec::invalid_request`: it is not a complete JSON object, or even
  ///   the key members of its items are too large
  result<json::object> frame() const;

  const std::vector<json_item>& items() const { return items_; }

private:
  void scan(char c);
  void scan_string(char c);
  void write(char c);
  void keep(std::string_view text);
  void end_item();
  bool is_full() const { return kept_bytes_ > 2 * bytes_max_; }

  size_t item_depth_;
  std::span<const std::string_view> keys_;
  size_t bytes_max_;

  size_t bytes_ = 0;
  size_t depth_ = 0;
  /// The depth of the member that is being skipped, or 0.
  size_t skipped_depth_ = 0;
  bool is_in_string_ = false;
  bool is_escaped_ = false;
  std::string key_; ///< The beginning of the last string.
  std::string frame_;
  std::vector<json_item> items_;
  size_t kept_bytes_ = 0; ///< The approximate size of `items_`.

  // These describe the item that is being read.
  bool is_in_item_ = false;
  bool is_too_large_ = false;
  size_t deepest_ = 0;
  std::string text_;
  std::string outline_; ///< Its text with only the key members.
};

} // namespace eventd::actors
