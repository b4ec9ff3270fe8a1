// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "runtime/gateway/kube_api/request.hpp"
#include "storage/model/error.hpp"

/// Errors as Kubernetes clients expect them. Pure; any thread.
namespace eventd::runtime {

/// Whether the request comes from a Kubernetes client. These get errors as
/// `Status`, and all others get problem+json. Only this function tells them
/// apart:
///
/// 1. A client that accepts `application/problem+json` gets it.
/// 2. Clients in Go (such as kubectl), Java and C# have "kubernetes" in their
///    User-Agent. The Python client's begins with "OpenAPI-Generator/". Our
///    own generated clients send that too, so for these the path decides.
/// 3. Some types in `Accept` exist only in Kubernetes. The JavaScript client
///    accepts exactly "application/json, */*;q=0.8".
/// 4. Its watches lack that header, but only Kubernetes has watches.
bool is_kubernetes_client(std::string_view user_agent, std::string_view accept,
                          std::string_view path, std::string_view query);

/// Returns an error as a `Status` of Kubernetes. It names the object of the
/// request, and the field that is wrong.
/// @param status the HTTP status
std::string status_json(const failure& why, unsigned status,
                        const api_request& request);

} // namespace eventd::runtime
