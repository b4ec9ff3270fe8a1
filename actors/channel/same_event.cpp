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

} // namespace

bool have_same_content(const event_view& left, const event_view& right) {
  if (left.type() != right.type() || subject_of(left) != subject_of(right))
    return false;
  return left.data() == right.data()
         || (claims_json_data(left) && claims_json_data(right)
             && are_equal_json(left.data(), right.data()));
}

bool reuses_id(const event_view& event, const event_view& original) {
  return !original.is_blank() && !event.find_header(hops_header)
         && !original.find_header(hops_header)
         && !have_same_content(event, original);
}

} // namespace eventd::actors
