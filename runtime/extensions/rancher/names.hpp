// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"

/// What the names in Rancher's requests stand for in eventd. Pure.
namespace eventd::runtime::rancher {

/// "demo.create;handler=h" is the type "demo.create" for the group "h".
struct event_name {
  std::string type;        ///< In a subscription, `*` stands for any text.
  std::string suffix = {}; ///< What frames show after the type.
  std::string group = {};  ///< Empty: it is for everybody.
};

/// @errors `ec::invalid_request`
result<event_name> read_name(std::string_view text);

/// Returns the name of the channel for a group. Without a group, it is the
/// channel for everybody.
std::string channel_for(std::string_view group);

/// Returns the name under which a subscriber knows this type, if it has
/// subscribed to it.
std::optional<std::string> name_among(const std::vector<event_name>& names,
                                      const std::string& type);

/// The parameters of a URL. Unlike ours, Rancher's may be repeated.
using parameters = std::multimap<std::string, std::string>;

/// @errors `ec::invalid_request`: a bad percent escape
result<parameters> read_parameters(std::string_view query);

/// Returns an empty text if the parameter is absent.
std::string value_of(const parameters& all, const std::string& name);

using names_by_group = std::map<std::string, std::vector<event_name>>;

/// Returns the names that `eventNames` and `agentId` subscribe to.
/// @errors `ec::invalid_request`
result<names_by_group> read_wanted(const parameters& all);

/// The name of a reply holds these, so that any node can pass the reply on.
struct reply_address {
  std::string group; ///< "namespace/name"
  std::string token; ///< Of the job.
  /// The hash of the request's id. The reply must repeat that id.
  uint64_t id_hash = 0;
};

std::string reply_name(const reply_address& x);

/// Returns nothing if the text does not come from `reply_name`.
std::optional<reply_address> read_reply_name(std::string_view text);

} // namespace eventd::runtime::rancher
