// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "actors/base/protocol/objects.hpp"
#include "runtime/extensions/rancher/names.hpp"
#include "runtime/gateway/http/http_session.hpp"

/// The namespace of a request, and the objects that Rancher's clients need in
/// it.
/// Threads: the I/O thread.
namespace eventd::runtime::rancher {

struct project {
  std::string name;
  std::string api_url; ///< "http://host/v3"
  std::string url;     ///< The same, or with the project if one was named.
  parameters query;
};

/// @errors `ec::invalid_request`
result<project> project_of(const http_session& session);

/// Returns a request to create the object. It adds the kind to `body`.
actors::object_request request_for(const actors::resource_kind& kind,
                                   const std::string& space,
                                   boost::json::object body);

/// Creates the channel for a group and the Subscription between the two, if
/// they are missing. Without a group, it creates the channel for everybody.
task<result<void>> create_objects(bus& on, std::string space,
                                  std::string group);

/// Returns "namespace/name" of that channel, and creates it on first use.
task<result<std::string>> provide_channel(bus& on, std::string space,
                                          std::string group);

} // namespace eventd::runtime::rancher
