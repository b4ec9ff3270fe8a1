// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "actors/base/protocol/inquiry.hpp"
#include "runtime/gateway/bus/bus.hpp"

/// Requests to a SUBSCRIPTION or SOURCE, for seeks, failed events and traces.
namespace eventd::runtime {

/// One SUBSCRIPTION of a Subscription or Trigger.
struct subscription_part {
  actors::subscription_actor actor;
  std::string log; ///< The key of the channel or partition that it follows.
};

/// Returns a list with the one object that has the key "namespace/name", in
/// whichever API group.
/// @errors `ec::not_found`; those of `bus::find_objects`
task<result<actors::object_list>> find_subscription(bus& on, std::string key,
                                                    bool with_statistics);

/// Returns one part for each partition, in their order.
/// @errors `ec::not_found` if "namespace/name" does not exist;
///   `ec::not_ready` while it starts; `ec::unreachable` if it cannot start
task<result<std::vector<subscription_part>>> find_parts(bus& on,
                                                        std::string key);

/// Returns the index of the part that a request names, or else of the first. An
/// offset without a partition belongs to the sealed log, if there is one.
/// @errors `actors::needs_partition`
result<size_t> choose_part(const std::vector<subscription_part>& parts,
                           std::optional<uint64_t> partition, bool has_offset);

/// Asks the SUBSCRIPTION with this key once. It does not wait for a leader.
task<result<actors::inquiry_answer>> inquire(bus& on, std::string key,
                                             actors::inquiry_request request);

/// Asks a source once. It does not wait for a leader. Kinds in several API
/// groups can have this plural, and the first source that exists answers.
task<result<actors::inquiry_answer>>
inquire_source(bus& on, std::string_view plural, std::string_view space,
               std::string_view name, actors::inquiry_request request);

/// The path of a subscriber's URL may be a secret. So a caller sees it only if
/// it may read the object that has the URL.
struct url_view {
  bool has_paths = false;

  /// Returns the text as this caller may see it.
  std::string operator()(std::string text) const;
};

/// Adds `attempts`, `status`, `error`, `answer`, `at` and `history`.
void add_attempts(boost::json::object& out, const actors::failed_event& event,
                  const url_view& shown);

} // namespace eventd::runtime
