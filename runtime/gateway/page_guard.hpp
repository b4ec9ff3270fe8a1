// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cloudevents/cloudevents.hpp"
#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

/// Somebody else's web page, open in a user's browser, reaches whatever that
/// user reaches: a node on loopback, too. So a browser is served only where
/// eventd knows the page and the name that it was called by. Programs are not
/// asked: they do as they are told by the person who runs them.
namespace eventd::runtime {

/// The origins of a node that listens at `here`: "http://127.0.0.1:8080"; on
/// loopback those of `localhost` and `[::1]`, too.
std::vector<std::string> origins_of(const tcp::endpoint& here,
                                    bool is_tls = false);

/// Whether a browser's request may be served. Pure.
/// @param host of the request, empty where it named none
/// @param own origins of this node @param allowed those that the operator
/// allows
/// @errors `ec::invalid_request`, to be answered with 403; the detail names
///   the option that would allow it
result<void> page_guard(std::string_view method,
                        std::span<const cloudevents::field> fields,
                        std::string_view host, std::span<const std::string> own,
                        std::span<const std::string> allowed,
                        bool is_tls = false);

/// Whether a browser only asks what a page may send (a CORS preflight).
bool is_preflight(std::string_view method,
                  std::span<const cloudevents::field> fields);

/// Adds what lets a page of `origin` read the answer, its cookies or password
/// for a proxy in front included.
void add_page_headers(std::string& out, std::string_view origin);

/// Adds the answer to a preflight: every method, and the fields it asks for.
void add_preflight_headers(std::string& out,
                           std::span<const cloudevents::field> fields);

} // namespace eventd::runtime
