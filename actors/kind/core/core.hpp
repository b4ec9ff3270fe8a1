// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The kinds of Kubernetes' core group, `v1`. eventd runs nothing for them. It
/// stores them so that other objects can refer to them, and so that manifests
/// that contain them can be applied.
namespace eventd::actors {

/// eventd's own records are ConfigMaps here: the keys that verify tokens, the
/// receipts of erases, and which AMQP definitions were imported.
inline constexpr std::string_view system_namespace = "eventd-system";

extern const resource_kind config_map_kind;
extern const resource_kind event_kind;
extern const resource_kind namespace_kind;
extern const resource_kind resource_quota_kind;
extern const resource_kind secret_kind;
extern const resource_kind service_account_kind;
extern const resource_kind service_kind;

/// Checks the rules that ConfigMaps and Secrets share. The keys of `fields`
/// must be valid file names, and nothing may change once `immutable` is set.
/// @errors `ec::invalid_resource`, `ec::immutable_field` with the field's path,
///   and never with a value
result<void> admit_entries(const json::object& given,
                           const json::object* current,
                           std::initializer_list<std::string_view> fields);

/// Returns a quantity as text. A manifest may also give it as a number.
std::string quantity_text(const json::value& x);

/// Returns the number of entries in `data` and `binaryData`, for tables.
std::string count_entries(const json::object& document);

/// Returns the element of a Service's `ports` that eventd serves, or null.
const json::object* served_port_of(const json::object& service);

/// Returns the ports of a Service that would lead to another port of its Pods.
std::vector<uint16_t> unserved_ports_of(const json::object& service);

} // namespace eventd::actors
