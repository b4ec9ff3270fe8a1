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
  std::string host; ///< Empty: eventd does not run in a pod.
  std::string port;
  std::string folder; ///< Has the files `token` and `ca.crt`.

  static pod_environment of_this_process();
};

/// Finds out which Kubernetes API sources use, and as whom. That is what the
/// current context of a kubeconfig file says. Without a file it is the API of
/// the cluster in which eventd runs. If there is none either, the answer has no
/// URL.
/// Blocks: it reads files. Tokens in files are not read here, because they
/// change: `token_file` names them.
/// @param kubeconfig path of the file; empty: there is none
/// @errors `ec::invalid_config`: the file cannot be read, is not complete, or
///   wants something that eventd does not support. The detail names the flag,
///   the file and the field.
result<actors::kube_access>
find_kube_access(const std::string& kubeconfig,
                 const pod_environment& pod
                 = pod_environment::of_this_process());

/// The current context of a kubeconfig, for the command line tools.
struct kube_context {
  actors::kube_access access;
  std::string ns; ///< Empty: it names no namespace.
};

/// A cluster with an extension of this name is an eventd. Its own name would
/// not tell: `minikube start -p eventd` makes a Kubernetes of that name.
inline constexpr auto kubeconfig_mark = "eventd.dev";

/// Blocks and fails as `find_kube_access` does.
result<kube_context> read_kube_context(const std::string& kubeconfig);

/// The same for the files that KUBECONFIG names, with colons between them.
/// @returns none unless the current cluster has `kubeconfig_mark`
std::optional<result<kube_context>>
find_eventd_context(const std::string& paths);

} // namespace eventd::runtime
