// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::limits {

/// How deep tables and arrays may be nested. A deeper one is not valid. The
/// size of a frame bounds their length.
inline constexpr size_t table_depth_max = 32;

} // namespace eventd::limits

/// The field tables of AMQP 0-9-1, with RabbitMQ's errata. A table or array
/// stays in its encoded form, without the length in front. Pure.
namespace eventd::actors {

inline std::string_view take_short(storage::byte_reader& in) {
  return in.take(in.fixed<uint8_t>());
}

inline std::string_view take_long(storage::byte_reader& in) {
  return in.take(in.big_endian<uint32_t>());
}

/// Cuts a text that has more than 255 bytes, but not inside a character.
void put_short(std::string& out, std::string_view text);
void put_long(std::string& out, std::string_view bytes);

struct table_field {
  std::string_view name; ///< Empty in an array.
  char type = 'V';
  std::string_view value = {}; ///< Without its length.

  /// Returns the value of any integer type, or of a timestamp.
  std::optional<int64_t> number() const;

  /// Equal values of different types, such as 5 in 8 and in 32 bits, become
  /// equal JSON. @pre it is from a valid table
  json::value to_json() const;
};

bool is_valid_table(std::string_view table);

/// These stop at the first damage.
std::vector<table_field> fields_of(std::string_view table);
std::vector<table_field> items_of(std::string_view array);
std::optional<table_field> find_field(std::string_view table,
                                      std::string_view name);

/// @pre `is_valid_table(table)`
json::object table_to_json(std::string_view table);

void add_item(std::string& array, char type, std::string_view value);
void add_field(std::string& table, const table_field& x);
/// @param type 'l', or 'T' for a timestamp
void add_number(std::string& table, std::string_view name, uint64_t x,
                char type = 'l');

std::string without_field(std::string_view table, std::string_view name);

} // namespace eventd::actors
