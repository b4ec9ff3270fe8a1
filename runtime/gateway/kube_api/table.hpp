// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/base/object/stored_object.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/kind/kind.hpp"

/// What `kubectl get` prints: a Table of `meta.k8s.io/v1`. It is written piece
/// by piece, so that a long one needs little memory:
///
///     begin_table(out, view, {.version = "7"});
///     append_row(out, view, *first);
///     out += ',';
///     append_row(out, view, *second);
///     end_table(out);
///
/// Pure; any thread.
namespace eventd::runtime {

/// What a row has besides its cells: the request's `includeObject`.
enum class row_object : uint8_t {
  metadata, ///< "Metadata", the default.
  whole,    ///< "Object"
  none,     ///< "None"
};

/// What is the same for all rows.
struct table_view {
  const actors::resource_kind* kind = nullptr; ///< Not null.
  std::string_view base_url;                   ///< See `shown`.
  std::string_view version;                    ///< See `shown`.
  row_object object = row_object::metadata;
  int64_t now_ms = 0; ///< For ages.
  const actors::object_statistics* statistics
    = nullptr; ///< Null: none are shown.
};

/// The `metadata` of a list.
struct list_position {
  std::string_view version;   ///< Its resourceVersion.
  std::string_view next_page; ///< `continue`; empty on the last page.
  uint64_t remaining = 0;     ///< `remainingItemCount`; left out if 0.
};

/// Writes everything that comes before the first row.
/// @param columns false if the client has them already, from an earlier event
///   of the same watch
void begin_table(std::string& out, const table_view& view,
                 const list_position& position, bool columns = true);

/// Appends the row of an object. The secret field of its kind appears nowhere
/// in the row.
void append_row(std::string& out, const table_view& view,
                const actors::stored_object& x);

void end_table(std::string& out);

/// Returns an age as kubectl writes it: "45s", "5m30s", "3d4h", "2y10d".
std::string age_text(int64_t ms);

} // namespace eventd::runtime
