// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/control/controller/pending_change.hpp"

namespace eventd::actors {

/// Records in a log or flow whether an administrator has named its topic. Only
/// then may it adopt a topic that exists.
void note_topic_author(const object_table& table, const pending_change& change,
                       json::object& document);

/// Tells whoever has written a log what they would otherwise have to look up.
void warn_of_engine(object_response& response);

/// The same for a source whose sink cannot drop its senders' retries.
void warn_of_retries(const object_table& table, const resource_kind& kind,
                     object_response& response);

} // namespace eventd::actors
