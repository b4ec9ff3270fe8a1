// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/field_table.hpp"

#include <bit>
#include <charconv>
#include <cmath>

#include "actors/kind/queues/queues.hpp"

namespace eventd::actors {

namespace {

using storage::byte_reader;

bool has_own_length(char type) {
  return type == 'S' || type == 'x' || type == 'A' || type == 'F';
}

/// No table is long enough for a value of an unknown type.
size_t size_of_field(char type) {
  constexpr std::string_view types = "VtbBsuUIifDlLdT";
  constexpr std::string_view sizes = "011122244458888";
  auto at = types.find(type);
  return at == types.npos ? SIZE_MAX : sizes[at] - '0';
}

/// Calls `f` with each field until it returns false.
/// @returns whether it has reached the end
template <class F>
bool walk_fields(std::string_view bytes, bool has_names, F f) {
  for (byte_reader in{bytes}; !in.at_end();) {
    table_field x{has_names ? take_short(in) : ""};
    x.type = static_cast<char>(in.fixed<uint8_t>());
    x.value
      = has_own_length(x.type) ? take_long(in) : in.take(size_of_field(x.type));
    if (!in.ok() || !f(x))
      return false;
  }
  return true;
}

bool are_valid_fields(std::string_view bytes, bool has_names, size_t depth) {
  return depth <= limits::table_depth_max
         && walk_fields(bytes, has_names, [depth](const table_field& x) {
              return (x.type != 'A' && x.type != 'F')
                     || are_valid_fields(x.value, x.type == 'F', depth + 1);
            });
}

std::vector<table_field> list_fields(std::string_view bytes, bool has_names) {
  std::vector<table_field> made;
  walk_fields(bytes, has_names, [&](const table_field& x) {
    made.push_back(x);
    return true;
  });
  return made;
}

/// A fraction becomes text, because parsing JSON may change its last digit.
json::value real_to_json(double x) {
  if (std::abs(x) < 1e18 && x == std::trunc(x))
    return static_cast<int64_t>(x);
  std::array<char, 32> text{};
  auto* end = std::to_chars(text.begin(), text.end(), x).ptr;
  return json::string{text.begin(), end};
}

} // namespace

void put_short(std::string& out, std::string_view text) {
  auto size = std::min<size_t>(text.size(), UINT8_MAX);
  while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80)
    --size;
  out.push_back(static_cast<char>(size));
  out.append(text.substr(0, size));
}

void put_long(std::string& out, std::string_view bytes) {
  storage::put_big_endian(out, static_cast<uint32_t>(bytes.size()));
  out.append(bytes);
}

std::optional<int64_t> table_field::number() const {
  auto is_signed = std::string_view{"bsUIlL"}.find(type) != value.npos;
  if (!is_signed && std::string_view{"BuiT"}.find(type) == value.npos)
    return {};
  auto x = is_signed && (value.front() & 0x80) != 0 ? ~uint64_t{0} : 0;
  for (auto c : value)
    x = x << 8U | static_cast<unsigned char>(c);
  return static_cast<int64_t>(x);
}

json::value table_field::to_json() const {
  if (auto x = number())
    return *x;
  byte_reader in{value};
  switch (type) {
  case 'V':
    return nullptr;
  case 't':
    return value.front() != 0;
  case 'f':
    return real_to_json(std::bit_cast<float>(in.big_endian<uint32_t>()));
  case 'd':
    return real_to_json(std::bit_cast<double>(in.big_endian<uint64_t>()));
  case 'D': {
    auto divisor = std::pow(10.0, in.fixed<uint8_t>());
    return real_to_json(in.big_endian<uint32_t>() / divisor);
  }
  case 'F':
    return table_to_json(value);
  case 'A': {
    json::array made;
    for (const auto& x : items_of(value))
      made.push_back(x.to_json());
    return made;
  }
  default:
    return json::string{to_stored(value)};
  }
}

bool is_valid_table(std::string_view table) {
  return are_valid_fields(table, true, 1);
}

std::vector<table_field> fields_of(std::string_view table) {
  return list_fields(table, true);
}

std::vector<table_field> items_of(std::string_view array) {
  return list_fields(array, false);
}

std::optional<table_field> find_field(std::string_view table,
                                      std::string_view name) {
  std::optional<table_field> found;
  walk_fields(table, true, [&](const table_field& x) {
    if (x.name == name)
      found = x;
    return !found;
  });
  return found;
}

json::object table_to_json(std::string_view table) {
  json::object made;
  for (const auto& x : fields_of(table))
    made[to_stored(x.name)] = x.to_json();
  return made;
}

void add_item(std::string& array, char type, std::string_view value) {
  array.push_back(type);
  if (has_own_length(type))
    put_long(array, value);
  else
    array.append(value);
}

void add_field(std::string& table, const table_field& x) {
  put_short(table, x.name);
  add_item(table, x.type, x.value);
}

void add_number(std::string& table, std::string_view name, uint64_t x,
                char type) {
  add_field(table, {name, type});
  storage::put_big_endian(table, x);
}

std::string without_field(std::string_view table, std::string_view name) {
  std::string made;
  for (const auto& x : fields_of(table))
    if (x.name != name)
      add_field(made, x);
  return made;
}

} // namespace eventd::actors
