// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

/// Kinds of objects, as the server's discovery describes them. Pure; any
/// thread.
namespace eventd::eventctl {

struct kind {
  std::string api_version; ///< "messaging.knative.dev/v1", or "v1" alone.
  std::string name;        ///< "Channel"
  std::string plural;      ///< "channels"
  std::string singular;    ///< "channel"
  std::vector<std::string> short_names = {}; ///< "ch"
  std::vector<std::string> categories = {};  ///< "all"
  bool is_namespaced = true;

  /// "channel.messaging.knative.dev", as printed before a slash and a name.
  std::string qualified() const;

  /// "/apis/messaging.knative.dev/v1/namespaces/default/channels". Without a
  /// namespace it is the path of all of them.
  std::string path(std::string_view ns) const;

  /// Whether a word in lower case means this kind: "channels", "channel", "ch".
  bool is_called(std::string_view word) const;
};

/// "messaging.knative.dev"; empty for "v1".
std::string_view group_of(std::string_view api_version);

/// "channel.messaging.knative.dev" for a kind that may not exist.
std::string qualified_kind(std::string_view api_version, std::string_view name);

/// The kinds in an `APIResourceList`. What cannot be read, such as
/// "channels/status", is not an object and left out.
std::vector<kind> read_kinds(const boost::json::value& list);

/// The kinds of the servers that have neither discovery nor Tables.
const std::vector<kind>& first_kinds();

/// Whether `x` is one of them. Scripts rely on the columns that they had then.
bool is_first_kind(const kind& x);

} // namespace eventd::eventctl
