// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "runtime/gateway/bus/bus.hpp"

/// The records that eventd keeps for itself, as ConfigMaps in `eventd-system`.
namespace eventd::runtime {

/// Returns the records whose name begins with `prefix`, the newest first.
task<result<std::vector<actors::object_ptr>>> find_records(bus& on,
                                                           std::string prefix);

/// @errors `ec::already_exists`
task<result<void>> create_record(bus& on, std::string name,
                                 boost::json::object data);

/// Creates or replaces a record.
task<result<void>> put_record(bus& on, std::string name,
                              boost::json::object data);

/// Succeeds if there is no such record.
task<result<void>> remove_record(bus& on, std::string name);

} // namespace eventd::runtime
