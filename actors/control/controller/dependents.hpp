// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/objects/store/edit.hpp"
#include "actors/objects/store/object_table.hpp"

/// Which objects go with their owner or their namespace. Pure.
namespace eventd::actors {

/// Whether somebody else than `uid` still owns an object.
/// @param leaving the keys of owners that count as gone
bool has_other_owner(const object_table& table, const json::object& document,
                     std::string_view uid,
                     const std::set<std::string>& leaving = {});

/// Returns the objects in a namespace, or those that have no other owner. It
/// leaves out objects that are being deleted, because they may wait for this
/// one.
std::vector<std::string>
dependents_of(const object_table& table, const table_row& row,
              const std::set<std::string>& leaving = {});

/// Returns these objects, their dependents, and so on.
std::vector<object_ptr> with_dependents(const object_table& table,
                                        std::vector<std::string> keys);

/// A Replay goes with its Subscription, and with the events of its channel.
bool lacks_owner_or_channel(const object_table& table,
                            const resource_kind& kind,
                            const json::object& document);

/// Returns the object without one of its owners.
result<edit> without_owner(const stored_document& current,
                           std::string_view uid);

} // namespace eventd::actors
