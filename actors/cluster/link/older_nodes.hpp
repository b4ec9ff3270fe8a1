// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/host/engine_driver.hpp"
#include "actors/base/protocol/cluster_view.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/base/protocol/node_requests.hpp"
#include "actors/base/protocol/sources.hpp"

/// What released nodes send and expect in place of named fields. Only
/// the link calls these, and their bytes must never change. Pure.
namespace eventd::actors {

/// Moves the later fields to where a node of this version looks for them.
void for_older_node(subscription_status& x, uint32_t version);
void for_older_node(delivery_request& x, uint32_t version);
void for_older_node(delivery_outcome& x, uint32_t version);

void from_older_node(subscription_status& x);
void from_older_node(delivery_request& x);
void from_older_node(delivery_outcome& x);

inline void for_older_node(report_query&, uint32_t) {}
inline void from_older_node(report_query&) {}
inline void for_older_node(channel_status&, uint32_t) {}
inline void from_older_node(channel_status&) {}
inline void for_older_node(read_result&, uint32_t) {}
inline void from_older_node(read_result&) {}

/// A failure has one word on the wire: its reason, or else its field. A reason
/// is in CamelCase, but for a few old ones.
bool is_reason(std::string_view word);

// Nodes before 0.13.0 give these reasons only as text.
void derive_reason(delivery_outcome& outcome);
void derive_reason(inquiry_answer& answer);

// Payloads whose text is older than named fields.
std::string payload_text(const append_report& x);
result<void> read_payload(const std::string& text, append_report& x);
std::string payload_text(const cluster_view& x);
result<void> read_payload(const std::string& text, cluster_view& x);
std::vector<std::string> payload_text(const std::vector<source_report>& all);
result<void> read_payload(const std::vector<std::string>& texts,
                          std::vector<source_report>& all);

} // namespace eventd::actors
