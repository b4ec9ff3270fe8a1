// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"
#include "tools/client/http_client.hpp"
#include "tools/eventctl/kind.hpp"

namespace eventd::eventctl {

/// A request for objects of one kind, and the form in which we want them.
struct listing {
  eventctl::kind kind;
  std::string ns = {};     ///< Empty for all namespaces.
  std::string name = {};   ///< Empty for all objects.
  std::string labels = {}; ///< Label selector: "app=shop,tier!=test".
  std::string fields = {}; ///< Field selector: "metadata.name=orders".
  bool as_table = false;   ///< Asks for a Table instead of the objects.
  /// False for old servers, which refuse parameters and send everything at
  /// once.
  bool in_pages = true;

  /// Returns the request for one object, or for one page of a list.
  tools::http_request request(const std::string& next_page = {}) const;

  /// Returns the request for the changes after a resourceVersion. The server
  /// sends one JSON object per line.
  tools::http_request watch_request(const std::string& version) const;
};

/// Fetches one object, or all pages of a list joined into one. It adds
/// apiVersion and kind to objects that lack them. Blocking: until the last page
/// has arrived.
/// @errors as `fetch`
result<boost::json::value> fetch_all(tools::http_client& server,
                                     const listing& x);

} // namespace eventd::eventctl
