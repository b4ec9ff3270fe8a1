// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <span>
#include <string_view>

/// Describes the fields of an object, as constant data. Admission, OpenAPI,
/// `kubectl explain`, patches, protobuf bodies and the reference page all use
/// it.
namespace eventd::actors {

enum class value_type : uint8_t {
  any,     ///< Any JSON value.
  text,    ///< A string.
  integer, ///< A whole number.
  boolean,
  object,         ///< `fields`, and no others.
  list,           ///< Each element is `items`.
  map,            ///< Any keys; each value is `items`.
  number_or_text, ///< Kubernetes' IntOrString, such as a port.
};

struct schema;

/// One field of an object.
struct field {
  std::string_view name;
  const schema* type; ///< Not null.
  /// What the field does, for the user who sets it. One or two sentences.
  std::string_view about;
  uint8_t number = 0; ///< Its number in Kubernetes' protobuf, or 0.
  bool required = false;
  /// Only the server writes it, and ignores what a client sends there.
  bool read_only = false;
};

struct schema {
  value_type type = value_type::any;
  std::span<const field> fields = {}; ///< Only for an object.
  const schema* items = nullptr;      ///< Only for a list or map.
  /// As in OpenAPI: "int32", "date-time", "byte" (base64), "duration", "uri".
  std::string_view format = {};
  std::span<const std::string_view> words = {}; ///< The only texts allowed.
  /// For a list of objects: the field by which patches and server-side apply
  /// match its elements. If it is empty, the list is a single value, or a set
  /// if `is_set` is true.
  std::string_view merge_key = {};
  bool is_set = false;
  bool is_open = false; ///< An object may have other fields, which are kept.
};

namespace schemas {

inline constexpr schema any{};
inline constexpr schema text{value_type::text};
inline constexpr schema integer{value_type::integer, {}, nullptr, "int32"};
inline constexpr schema boolean{value_type::boolean};
inline constexpr schema time{value_type::text, {}, nullptr, "date-time"};
inline constexpr schema duration{value_type::text, {}, nullptr, "duration"};
inline constexpr schema uri{value_type::text, {}, nullptr, "uri"};
inline constexpr schema bytes{value_type::text, {}, nullptr, "byte"};
inline constexpr schema texts{value_type::list, {}, &text};
inline constexpr schema text_map{value_type::map, {}, &text};
inline constexpr schema bytes_map{value_type::map, {}, &bytes};
/// An object that eventd stores as it is, without checking its fields.
inline constexpr schema open_object{value_type::map, {}, &any};

} // namespace schemas

} // namespace eventd::actors
