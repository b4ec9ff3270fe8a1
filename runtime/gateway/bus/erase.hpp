// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "actors/base/protocol/erase.hpp"
#include "runtime/gateway/bus/event_search.hpp"

/// Erases single events, in one log or in all logs of a namespace.
namespace eventd::runtime {

struct erase_order {
  std::string namespace_name;
  std::string log_key; ///< Empty: all logs of the namespace.
  actors::erase_selection selection;
  std::optional<incarnation> epoch = {}; ///< Of the offsets.
  bool is_forced = false;                ///< It passes the protection of logs.
};

/// The caller's permissions. They also limit the details in the receipt.
struct erase_caller {
  std::function<bool(const std::string& log_key)> may_read;
  std::function<bool(const actors::stored_object&)> may_get;
  std::function<bool(const actors::stored_object&)> may_unprotect;
};

/// Returns the receipt: see docs/reference/openapi.yaml.
/// @pre `search.on_searched` is set
/// @errors only if nothing was erased: `ec::not_found`, `ec::forbidden` (the
///   log is protected), `ec::invalid_request`, `ec::overloaded`
task<result<boost::json::object>>
run_erase(const event_search& search, erase_order order, erase_caller caller);

} // namespace eventd::runtime
