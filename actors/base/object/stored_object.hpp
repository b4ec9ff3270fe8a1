// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace eventd::actors {

struct resource_kind;

/// One object as the log stores it. It never changes, so all threads can share
/// it. A change to the object creates a new `stored_object`.
struct stored_object {
  std::string key; ///< "plural.group/namespace/name".
  /// Null if this version does not know it.
  const resource_kind* kind = nullptr;
  /// Its JSON, without the resourceVersion. The REPLICA shares this string.
  std::shared_ptr<const std::string> text;
  uint64_t version = 0; ///< Its resourceVersion.

  const std::string& document() const { return *text; }
  std::string_view namespace_name() const {
    auto begin = key.find('/') + 1;
    return std::string_view{key}.substr(begin, key.rfind('/') - begin);
  }
  std::string_view name() const {
    return std::string_view{key}.substr(key.rfind('/') + 1);
  }
};

using object_ptr = std::shared_ptr<const stored_object>;

} // namespace eventd::actors
