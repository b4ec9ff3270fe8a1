// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/object.hpp>

#include "actors/base/object/document.hpp"
#include "actors/base/object/metadata.hpp"

namespace eventd::eventctl {

/// Asks the server to record which fields the manifest sets, so that the next
/// `apply` leaves all others alone. The server refuses a wrong `metadata`.
inline boost::json::object with_record(boost::json::object manifest) {
  if (auto* metadata = manifest["metadata"].if_object())
    if (auto& all = (*metadata)["annotations"];
        all.is_null() || all.is_object())
      actors::ensure_object(all)[actors::applied_fields_key] = "";
  return manifest;
}

/// Removes the record from the `metadata` of an object.
inline void erase_record(boost::json::object& metadata) {
  auto* all = metadata.if_contains("annotations");
  if (!all || !all->is_object())
    return;
  all->get_object().stable_erase(actors::applied_fields_key);
  if (all->get_object().empty())
    metadata.stable_erase("annotations");
}

} // namespace eventd::eventctl
