// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/object.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

namespace eventd::actors {

/// The cluster as one node sees it. It is a document, because a node passes on
/// to its client all that a newer coordinator has put into it.
struct cluster_view {
  boost::json::object document;
};

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::cluster_view)
