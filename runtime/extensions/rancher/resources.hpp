// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "actors/base/protocol/objects.hpp"
#include "runtime/extensions/rancher/bus_event.hpp"

/// Objects as Rancher's API shows them. `url` is that of the API's root, or of
/// a project. Pure.
namespace eventd::runtime::rancher {

boost::json::object collection_of(std::string_view type,
                                  boost::json::array data);
boost::json::object schemas_at(const std::string& url);

/// Returns the root or a project, with links to what is below it.
boost::json::object root_at(const std::string& url, std::string_view type,
                            std::string_view id);

/// Returns the event `resource.change` for a change of an object.
/// @pre the kind of the object is known
bus_event change_event(const actors::object_change& x,
                       std::string_view base_url);

/// An external handler is stored in the Subscription that feeds its group.
struct handler_patch {
  std::string group;
  boost::json::object patch; ///< A merge patch of that Subscription.
};

/// @errors `ec::invalid_request`
result<handler_patch> read_handler(std::string_view text);

/// Returns the merge patch for "activate", "deactivate" or "remove".
/// @errors `ec::invalid_request`
result<boost::json::object> patch_for_action(std::string_view action);

/// Returns the external handler that a Subscription holds, if any.
std::optional<boost::json::object> handler_in(std::string_view subscription,
                                              const std::string& url);

} // namespace eventd::runtime::rancher
