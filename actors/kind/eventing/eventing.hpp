// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The kinds of `eventing.knative.dev`. Those of `v1alpha1` date from 2019,
/// when a Channel named the provisioner that stored its events.
namespace eventd::actors {

/// Reads a `spec.subscriber` of 2019, which is a reference, a host or a URL.
std::optional<destination> read_old_subscriber(strict_reader fields,
                                               std::string_view own_namespace);

/// The older versions of Broker and Trigger.
inline constexpr std::string_view broker_aliases[]{"v1beta1", "v1alpha1"};

extern const resource_kind broker_kind;
extern const resource_kind rabbitmq_broker_config_kind;
extern const resource_kind trigger_kind;
extern const resource_kind old_channel_kind;
extern const resource_kind old_subscription_kind;
extern const resource_kind provisioner_kind;

} // namespace eventd::actors
