// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// Sources that send events about the objects of a Kubernetes API.
namespace eventd::actors {

/// `ApiServerSource` of `sources.knative.dev/v1`.
extern const resource_kind api_server_source_kind;
/// `ApiServerSource` of 2019, in `sources.eventing.knative.dev/v1alpha1`.
extern const resource_kind old_api_server_source_kind;
/// `KubernetesEventSource`, its predecessor, in the same group.
extern const resource_kind kubernetes_event_source_kind;

} // namespace eventd::actors
