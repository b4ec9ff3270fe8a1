// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "runtime/gateway/bus/bus.hpp"

/// Keeps the receipts of erases, without their filters, as ConfigMaps in
/// `eventd-system`. Only administrators can change these.
namespace eventd::runtime {

/// Beyond this many in a namespace, the oldest go.
inline constexpr size_t kept_receipts_max = 1'000;

struct kept_receipt {
  std::string space;
  std::string id;
  std::string user = {}; ///< The user who asked for the erase.
  boost::json::object receipt = {};
};

bool is_receipt_id(std::string_view text);

/// Stores a receipt which says that the erase has begun, but not ended.
/// @errors `ec::already_exists` if the id was used before
task<result<void>> begin_receipt(bus& on, kept_receipt which);

/// Replaces that receipt. Without a `receipt`, it deletes it.
task<result<void>> end_receipt(bus& on, const kept_receipt& which);

/// @errors `ec::not_found`
task<result<kept_receipt>> find_receipt(bus& on, kept_receipt which);

} // namespace eventd::runtime
