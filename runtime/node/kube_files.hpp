// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/base/config/kube_access.hpp"

namespace eventd::runtime {

/// As `find_kube_access`, but `now()` of the result follows the kubeconfig and
/// the files that it names, or those of the pod. A change that cannot be used,
/// or that names another server, is logged and ignored.
result<actors::kube_access> follow_kube_access(const std::string& kubeconfig);

} // namespace eventd::runtime
