// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// Lets a manifest leave alone what it has never set, as `kubectl apply` does.
/// The record in `applied_fields_key` has only names, never values. Pure.
namespace eventd::actors {

/// Whether the client has asked for a record.
bool wants_record(const json::object& manifest);

/// Writes the record if the manifest asks for one, and adds the fields of `old`
/// that no manifest has set. If either lacks a record, it adds only bindings
/// and the annotations of an exchange.
/// @param old the stored object, or null
void merge_manifest(const resource_kind& kind, const json::object* old,
                    json::object& manifest);

/// kubectl and server-side apply merge field by field. If that has changed a
/// setting with several spellings, such as a filter or a destination, this
/// makes the setting in `merged` exactly what the manifest says.
/// @param previous the client's last manifest; empty if it is not known
void restore_changed_settings(const json::object& old,
                              const json::object& previous,
                              const json::object& manifest,
                              json::object& merged);

} // namespace eventd::actors
