// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/schema.hpp"
#include "actors/base/object/stored_object.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Selects objects by labels and fields, as Kubernetes does. Pure; any thread.
class selector {
public:
  /// Selects every object.
  selector() = default;

  /// @param labels such as `app=shop,team in (red, blue),tier!=web,!old`; empty
  ///   selects all
  /// @param fields such as `metadata.name=orders,type!=Normal`; empty selects
  ///   all. Besides name and namespace, it can name every field of the kind
  ///   that holds one string, number or boolean.
  /// @param kind_fields `resource_kind::fields`
  /// @errors `ec::invalid_request`; `field` is "labelSelector" or
  ///   "fieldSelector"
  static result<selector> parse(std::string_view labels,
                                std::string_view fields,
                                const actors::schema& kind_fields);

  /// Parses the document only if name and namespace do not decide. Parsing
  /// takes 5 us for each KB.
  bool matches(const actors::stored_object& x) const;

  bool selects_all() const { return terms_.empty(); }

  /// Returns the only name that it selects, or "" if there can be several.
  std::string_view name() const;

  /// What a term is about.
  enum class subject : uint8_t { name, namespace_name, field, label };

  /// One condition. All of them must hold.
  struct term {
    subject of = subject::label;
    std::string key = {};   ///< A label's name or a field's path.
    bool is_wanted = true;  ///< False for "!=", "notin" and "!key".
    bool any_value = false; ///< Only asks whether the label exists.
    std::vector<std::string> values = {}; ///< Any of them matches.

    /// @param value nothing if the object has no such label
    bool holds(std::optional<std::string_view> value) const;
  };

private:
  std::vector<term> terms_;
};

} // namespace eventd::runtime
