// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/same_event.hpp"

#include "actors/base/text/json_equality.hpp"
#include "actors/channel/lineage.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// A body in binary mode is stored as bytes, so only its content type tells.
bool claims_json_data(const event_view& event) {
  auto content_type = event.find("datacontenttype");
  if (event.kind() == data_kind::json || !content_type)
    return event.kind() != data_kind::text;
  auto text = content_type->value;
  auto type = ascii::lower(text.substr(0, text.find_first_of("; \t")));
  return type.ends_with("/json") || type.ends_with("+json");
}

std::optional<sip_words> hash_of_json(const event_view& event) {
  return normal_json(event.data()).transform([](const std::string& bytes) {
    return sip_hash(process_secret(), bytes);
  });
}

/// Calls `have_same_json` only if the bytes leave that open.
bool compare_content(const event_view& left, const event_view& right,
                     auto have_same_json) {
  if (left.type() != right.type() || subject_of(left) != subject_of(right))
    return false;
  return left.data() == right.data()
         || (claims_json_data(left) && claims_json_data(right)
             && have_same_json());
}

} // namespace

bool have_same_content(const event_view& left, const event_view& right) {
  return compare_content(
    left, right, [&] { return are_equal_json(left.data(), right.data()); });
}

uint64_t hash_of_content(const event_view& event) {
  auto value = claims_json_data(event) ? hash_of_json(event) : std::nullopt;
  auto hash = value ? *value : sip_hash(process_secret(), event.data());
  return sip_hash(sip_hash(hash, event.type()), subject_of(event))[0];
}

bool reuse_check::reuses_id(const event_view& event, const event_view& original,
                            log_offset at) {
  if (original.is_blank() || event.find_header(hops_header)
      || original.find_header(hops_header))
    return false;
  return !compare_content(event, original, [&] {
    auto [known, is_new] = values_.try_emplace(at);
    if (is_new)
      known->second = hash_of_json(original);
    return known->second && known->second == hash_of_json(event);
  });
}

} // namespace eventd::actors
