// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include "actors/source/plan.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// What Kubernetes tells each program that it runs about its own API.
struct pod_environment {
  std::string host; ///< Empty if eventd does not run in a pod.
  std::string port;
  std::string folder; ///< Has the files `token` and `ca.crt`.

  static pod_environment of_this_process();
};

/// Finds out which Kubernetes API sources use, and as which user. It takes both
/// from the current context of a kubeconfig file. Without a file, it uses the
/// cluster in which eventd runs. Outside of a cluster, the result has no URL.
/// It does not read token files, because they change: `token_file` names them.
/// Blocks while it reads files.
/// @param kubeconfig the path of the file; may be empty
/// @errors `ec::invalid_config`: the file cannot be read, is not complete, or
///   needs something that eventd does not support. The detail names the flag,
///   the file and the field.
result<actors::kube_access>
find_kube_access(const std::string& kubeconfig,
                 const pod_environment& pod
                 = pod_environment::of_this_process());

/// The current context of a kubeconfig, for the command line tools.
struct kube_context {
  actors::kube_access access;
  std::string ns; ///< Empty if the context names no namespace.
};

/// An extension of this name marks a cluster as an eventd. The cluster's name
/// is not enough: `minikube start -p eventd` makes a Kubernetes of that name.
inline constexpr auto kubeconfig_mark = "eventd.dev";

/// Blocks and fails as `find_kube_access` does.
result<kube_context> read_kube_context(const std::string& kubeconfig);

/// The same for the files that KUBECONFIG names, with colons between them.
/// @returns nothing unless the current cluster has `kubeconfig_mark`
std::optional<result<kube_context>>
find_eventd_context(const std::string& paths);

} // namespace eventd::runtime
