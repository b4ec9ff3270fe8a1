// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/event.hpp"
#include "storage/model/words.hpp"

/// Whole structs as text with named fields. A struct lists its fields once:
///
///     void each_field(auto& f, point& x) { f("x", x.x); f("y", x.y); }
///
/// A field is a string, a number, which may be optional, an enum, a header, one
/// event, such a struct, which may be shared, or a vector of these. Empty and
/// zero fields are left out, so that must be their default. A reader skips the
/// names that it does not know. It refuses a value if its type has a function
/// `is_valid`, and that returns false.
namespace eventd::actors {

/// Appends [name][value], each with its length, unless the value is empty.
void put_text_field(std::string& out, std::string_view name,
                    std::string_view value);

/// @returns false if this version does not know the value
using field_setter
  = std::function<bool(std::string_view name, std::string_view value)>;

/// Calls `set` with each field, in their order.
/// @errors `ec::invalid_request` if the text is malformed, or `set` refused
result<void> read_fields(std::string_view text, const field_setter& set);

template <class T>
std::string to_fields(const T& x);

/// @errors `ec::invalid_request`
template <class T>
result<void> parse_fields(std::string_view text, T& x);

/// @returns false if the text is malformed
template <class T>
bool from_fields(std::string_view text, T& x) {
  return parse_fields(text, x).has_value();
}

template <class T>
void put_field(std::string& out, std::string_view name, const T& x) {
  if constexpr (std::is_same_v<T, std::string>)
    put_text_field(out, name, x);
  else if constexpr (std::is_same_v<T, event_batch>)
    put_text_field(out, name, x.records());
  else if constexpr (std::is_scalar_v<T>)
    put_text_field(out, name,
                   x == T{} ? "" : std::to_string(static_cast<uint64_t>(x)));
  else if constexpr (std::is_same_v<T, std::optional<uint64_t>>)
    put_text_field(out, name, x ? std::to_string(*x) : "");
  else if constexpr (requires { x.second; })
    put_text_field(out, name, x.first + ':' + x.second);
  else if constexpr (std::is_same_v<T, std::vector<uint64_t>>)
    for (auto item : x) // In a list, a zero counts too.
      put_text_field(out, name, std::to_string(item));
  else if constexpr (requires { x.begin(); })
    for (const auto& item : x)
      put_field(out, name, item);
  else
    put_text_field(out, name, to_fields(x));
}

template <class T>
void put_field(std::string& out, std::string_view name,
               const std::shared_ptr<const T>& shared) {
  if (shared)
    put_field(out, name, *shared);
}

template <class T>
bool get_field(std::string_view text, std::shared_ptr<const T>& shared) {
  auto value = std::make_shared<T>();
  shared = value;
  return from_fields(text, *value);
}

template <class T>
bool get_field(std::string_view text, T& x) {
  if constexpr (std::is_same_v<T, std::string>) {
    x = text;
    return true;
  } else if constexpr (std::is_same_v<T, event_batch>) {
    auto event = event_batch::open(std::make_shared<std::string>(text), 0, 1);
    if (event)
      x = std::move(*event);
    return event.has_value();
  } else if constexpr (std::is_scalar_v<T>) {
    auto number = parse_number(text);
    x = static_cast<T>(number.value_or(0));
    if constexpr (requires { is_valid(x); })
      return number && static_cast<uint64_t>(x) == *number && is_valid(x);
    else
      return number.has_value();
  } else if constexpr (std::is_same_v<T, std::optional<uint64_t>>) {
    x = parse_number(text);
    return x.has_value();
  } else if constexpr (requires { x.second; }) {
    auto colon = text.find(':');
    x = T{text.substr(0, colon), text.substr(colon + 1)};
    return colon != std::string_view::npos;
  } else if constexpr (requires { x.begin(); }) {
    return get_field(text, x.emplace_back());
  } else {
    return from_fields(text, x);
  }
}

template <class T>
std::string to_fields(const T& x) {
  std::string out;
  auto put = [&](std::string_view name, const auto& value) {
    put_field(out, name, value);
  };
  each_field(put, const_cast<T&>(x)); // `put` only reads.
  return out;
}

template <class T>
result<void> parse_fields(std::string_view text, T& x) {
  auto set = [&](std::string_view given, std::string_view value) {
    auto is_good = true;
    auto get = [&](std::string_view name, auto& field) {
      if (name == given)
        is_good = get_field(value, field);
    };
    each_field(get, x);
    return is_good;
  };
  auto done = read_fields(text, set);
  if constexpr (requires { is_valid(x); })
    if (done && !is_valid(x))
      return failure{ec::invalid_request, "a field has an impossible value"};
  return done;
}

} // namespace eventd::actors
