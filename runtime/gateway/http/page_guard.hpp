// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/net/net.hpp"
#include "storage/model/error.hpp"

/// A foreign web page in a user's browser can reach whatever that user can,
/// even a node on loopback. So eventd serves a browser only if it knows the
/// page and the host name that was used. It does not check other programs,
/// because they do what their user tells them.
namespace eventd::runtime {

/// Returns the origins of a node that listens at `here`, such as
/// "http://127.0.0.1:8080". On loopback, `localhost` and `[::1]` are among
/// them.
std::vector<std::string> origins_of(const tcp::endpoint& here,
                                    bool is_tls = false);

/// Whether a browser's request may be served. Pure.
/// @param host the host of the request; empty if it named none
/// @param own the origins of this node
/// @param allowed the origins that the operator allows
/// @errors `ec::invalid_request`, to be answered with 403; the detail names
///   the option that would allow it
result<void> page_guard(std::string_view method,
                        std::span<const cloudevents::field> fields,
                        std::string_view host, std::span<const std::string> own,
                        std::span<const std::string> allowed,
                        bool is_tls = false);

/// Whether a request comes from a server, although some of its headers are
/// those of a browser. No browser sends an `Origin` without a scheme. A page
/// that sends none at all has made its own name point here, and knows no
/// credential.
/// @param has_credential it is refused later unless it has a valid one
bool is_from_server(std::span<const cloudevents::field> fields,
                    bool has_credential);

/// Whether a browser only asks what a page may send (a CORS preflight).
bool is_preflight(std::string_view method,
                  std::span<const cloudevents::field> fields);

/// Adds the fields that let a page of `origin` read the answer, even if it has
/// sent cookies or a password for a proxy.
void add_page_headers(std::string& out, std::string_view origin);

/// Adds the answer to a preflight. It allows every method, and the fields that
/// the browser asks for.
void add_preflight_headers(std::string& out,
                           std::span<const cloudevents::field> fields);

} // namespace eventd::runtime
