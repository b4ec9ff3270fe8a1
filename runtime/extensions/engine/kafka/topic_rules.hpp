// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

/// What follows from the settings of a topic. Pure.
namespace eventd::runtime::engine::kafka {

using settings = std::map<std::string, std::string>;

struct replica_count {
  int all = 0;
  int in_sync = 0;
};

/// Removes from `wanted` what would make the topic keep less than it does now,
/// unless that is allowed. Returns the present values of these settings.
settings keep_retention(settings& wanted, const settings& present,
                        const std::set<std::string>& may_shorten);

/// Kafka removes only whole segments, so this adds limits for them that suit
/// the retention. It leaves those alone that somebody else has chosen.
/// @param own the part of `present` that is not the broker's default
void add_segment_limits(settings& wanted, const settings& present,
                        const settings& own);

/// Returns a sentence for each limit on segments that does not suit the
/// retention.
std::vector<std::string> segment_warnings(const settings& present);

/// Returns how many replicas of a partition must be in sync for a write.
int replicas_needed(const settings& present, replica_count x);

bool is_compacted(const settings& present);

} // namespace eventd::runtime::engine::kafka
