// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/manifest.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <rocksdb/env.h>

#include "storage/model/bytes.hpp"
#include "storage/rocks/frame_check.hpp"

namespace eventd::storage {

namespace {

/// The fields of a record that our options cause (db/version_edit.h).
enum class edit_tag : uint64_t {
  comparator = 1,
  first_log = 2,
  next_file = 3,
  last_sequence = 4,
  removed_table = 6,
  previous_log = 9,
  kept_log = 10,
  new_table = 103,
  family = 200,
  family_name = 201,
  last_family = 203,
  group = 300,
  ignorable = 8'192, ///< This and all above are followed by a string.
};

std::pair<uint64_t, manifest::table> read_new_table(byte_reader& in) {
  constexpr uint64_t last_field = 1;
  auto user_key = [&in] {
    auto key = in.string();
    return std::string{key.substr(0, key.size() - sizeof(uint64_t))};
  };
  in.varint(); // The level.
  auto number = in.varint();
  in.varint(); // The size.
  manifest::table x{0, user_key(), user_key()};
  in.varint(); // The lowest and the highest sequence number.
  in.varint();
  while (in.ok() && in.varint() != last_field)
    in.string();
  return {number, std::move(x)};
}

bool apply_edit(byte_reader in, manifest& out) {
  std::map<uint64_t, manifest::table> added;
  uint32_t family = 0;
  uint64_t first_log = 0;
  while (in.ok() && !in.at_end()) {
    switch (std::min(edit_tag{in.varint()}, edit_tag::ignorable)) {
    case edit_tag::first_log:
      first_log = in.varint();
      break;
    case edit_tag::last_sequence:
      out.last_sequence = std::max(out.last_sequence, in.varint());
      break;
    case edit_tag::removed_table:
      in.varint(); // The level.
      out.tables.erase(*out.removed_tables.insert(in.varint()).first);
      break;
    case edit_tag::new_table:
      added.insert(read_new_table(in));
      break;
    case edit_tag::family:
      family = static_cast<uint32_t>(in.varint());
      break;
    case edit_tag::next_file:
    case edit_tag::previous_log:
    case edit_tag::kept_log:
    case edit_tag::last_family:
    case edit_tag::group:
      in.varint();
      break;
    case edit_tag::comparator:
    case edit_tag::family_name:
    case edit_tag::ignorable:
      in.string();
      break;
    default:
      return false;
    }
  }
  out.first_logs[family] = std::max(out.first_logs[family], first_log);
  for (auto& [number, table] : added) {
    table.family = family;
    out.tables[number] = std::move(table);
    out.removed_tables.erase(number); // It has moved to another level.
  }
  return in.ok();
}

} // namespace

manifest read_manifest(const std::string& dir) {
  auto* env = rocksdb::Env::Default();
  manifest out;
  std::string name;
  std::string bytes;
  if (!rocksdb::ReadFileToString(env, dir + "/CURRENT", &name).ok())
    return out;
  auto path = dir + '/' + name.substr(0, name.find('\n'));
  auto is_sound = rocksdb::ReadFileToString(env, path, &bytes).ok();
  auto is_whole = each_record(bytes, [&](const std::string& record) {
    is_sound = apply_edit(byte_reader{record}, out) && is_sound;
  });
  out.is_sound = is_sound && is_whole && !out.first_logs.empty();
  return out;
}

std::string numbered_file(const std::string& dir, uint64_t number,
                          const char* ending) {
  constexpr size_t digits = 6;
  auto name = std::to_string(number);
  name.insert(0, digits - std::min(digits, name.size()), '0');
  return dir + '/' + name + ending;
}

} // namespace eventd::storage
