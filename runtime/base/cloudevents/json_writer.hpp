// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace eventd::runtime::cloudevents {

/// Appends `text` as a JSON string with its quotes. Bytes that are not UTF-8
/// become U+FFFD, so that the result always is JSON; and all control characters
/// are escaped, so that it can not move a terminal.
void append_json_string(std::string& out, std::string_view text);

/// Appends one JSON object; the caller makes each value valid JSON.
class json_object_writer {
public:
  explicit json_object_writer(std::string& out) : out_(out) {
    out_.push_back('{');
  }

  /// Begins a member, whose value is then appended to the same string.
  void name(std::string_view x);

  void string(std::string_view name, std::string_view value);
  void raw(std::string_view name, std::string_view json);
  void base64(std::string_view name, std::string_view bytes);

  void string_if_set(std::string_view name, std::string_view value) {
    if (!value.empty())
      string(name, value);
  }

  void number(std::string_view name, uint64_t x) {
    raw(name, std::to_string(x));
  }

  /// Begins a member that is an object. Close it before you go on.
  json_object_writer object(std::string_view key) {
    name(key);
    return json_object_writer{out_};
  }

  /// A list with an object for each item, which `write(object, item)` fills.
  void objects(std::string_view key, const auto& items, auto write) {
    raw(key, "[");
    for (const auto& item : items) {
      if (out_.back() != '[')
        out_.push_back(',');
      json_object_writer one{out_};
      write(one, item);
      one.close();
    }
    out_.push_back(']');
  }

  /// Ends the object with the members of another, which has at least one.
  void close_with(std::string_view object) {
    out_.append(first_ ? "" : ",").append(object.substr(1));
  }

  /// Ends the object.
  void close() { out_.push_back('}'); }

private:
  bool plain_string(std::string_view name, std::string_view value);

  std::string& out_;
  bool first_ = true;
};

} // namespace eventd::runtime::cloudevents
