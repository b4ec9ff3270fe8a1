// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/link/link_bytes.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>

#include "actors/cluster/link/older_nodes.hpp"
#include "actors/cluster/link/short_forms.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// The names of CAF's own types begin with '@', and nodes send only these. CAF
/// 0.17.6 reads others without care: it throws, or allocates whatever size the
/// bytes ask for.
constexpr auto plain_types = std::to_array<std::string_view>(
  {"@<>", "@atom", "@str", "@strvec", "@unit", "@timespan", "@i8", "@i16",
   "@i32", "@i64", "@u8", "@u16", "@u32", "@u64"});

bool has_plain_types(caf::actor_system& system, std::string_view bytes) {
  caf::binary_deserializer source{system, bytes.data(), bytes.size()};
  uint16_t number = 0;
  std::string all; // Such as "@<>+@atom+@str".
  if (source.begin_object(number, all))
    return false;
  for (std::string_view rest = all; !rest.empty();) {
    auto name = take_word(rest, '+');
    if (name.starts_with('@') && std::ranges::count(plain_types, name) == 0)
      return false;
  }
  return true;
}

} // namespace

failure unreadable_message(const char* what) {
  return {ec::corrupt_record,
          std::string{"cannot read a message from another node: "} + what};
}

void put_failure(std::string& out, const failure& x) {
  storage::put_varint(out, static_cast<uint64_t>(public_code(x.code)));
  storage::put_string(out, x.detail);
  storage::put_string(out, x.reason_or_field());
  // One number stands for both, and the field tells which it is.
  storage::put_varint(out, x.offset || x.partitions > 0 ? 1 : 0);
  storage::put_varint(out, x.offset.value_or(x.partitions));
}

failure read_failure(storage::byte_reader& in) {
  failure x;
  auto code = in.varint();
  // A newer node may know more of them.
  x.code = code < error_table.size() ? static_cast<ec>(code) : ec::internal;
  x.detail = in.string();
  auto word = in.string();
  (is_reason(word) ? x.reason : x.field) = word;
  auto has_number = in.varint() != 0;
  auto number = in.varint();
  if (has_number && x.field == "partition")
    x.partitions = static_cast<uint32_t>(number);
  else if (has_number)
    x.offset = number;
  return x;
}

bool put_message(caf::actor_system& system, std::string& out, call_name call,
                 call_part part, caf::message x, uint32_t version) {
  if (version >= feature::short_forms && put_short_form(out, x, version))
    return true;
  auto tail = to_wire(call, part, x, version);
  std::vector<char> bytes;
  caf::binary_serializer sink{system, bytes};
  if (auto why = x.save(sink))
    return false;
  out.append(bytes.data(), bytes.size()).append(tail);
  return true;
}

result<caf::message> read_message(caf::actor_system& system,
                                  std::string_view& bytes) {
  if (auto known = read_short_form(bytes)) {
    bytes = {};
    return std::move(*known);
  }
  caf::message x;
  caf::binary_deserializer source{system, bytes.data(), bytes.size()};
  // `source(x)` swallows all errors in CAF 0.17.6.
  if (!has_plain_types(system, bytes) || x.load(source))
    return unreadable_message("its content");
  bytes.remove_prefix(bytes.size() - source.remaining());
  return x;
}

} // namespace eventd::actors
