// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "actors/base/object/patch/field_set.hpp"
#include "actors/base/object/patch/parts.hpp"
#include "actors/base/object/schema.hpp"
#include "storage/model/error.hpp"

namespace eventd::actors {

/// A client that has set fields of an object: one entry of
/// `metadata.managedFields`.
struct field_manager {
  std::string name;
  /// True for server-side apply, where each request lists all fields that the
  /// client wants. False for ordinary updates. The same name can do both.
  bool applies = false;
  std::string subresource = {}; ///< "status", or empty.
  std::string api_version = {}; ///< The version that its field names refer to.
  std::string time = {};        ///< Of its last change, in RFC 3339.
  field_set fields = {};

  bool is(const field_manager& other) const {
    return name == other.name && applies == other.applies
           && subresource == other.subresource;
  }
};

/// Tracks who has set which fields of one object, as Kubernetes defines it for
/// server-side apply. A field can have several managers if they agree on its
/// value. Pure.
class field_managers {
public:
  /// Beyond this many managers, those with the oldest updates are merged into
  /// one, "ancient-changes". If all of them apply, one more that applies is
  /// refused.
  static constexpr size_t count_max = 50;

  field_managers() = default;
  /// Reads `managedFields`. Returns none if it is not valid.
  static std::optional<field_managers> read(const boost::json::value& list);
  boost::json::array write() const;

  bool empty() const { return all_.empty(); }

  /// Records an update. `who` becomes the only manager of the changed fields.
  void update(field_manager who, const difference& changes);

  /// Merges `wanted` into the object. A field that `who` has applied before and
  /// now leaves out is removed, unless somebody else manages it.
  /// @param live, wanted contain only fields that can have a manager, and no
  ///   null
  /// @param free fields that may be taken from other managers without a
  ///   conflict
  /// @param force allows that for all fields
  /// @errors `ec::conflict` if others manage these fields with another value;
  ///   `ec::invalid_request` if `count_max` managers apply already
  result<boost::json::value> apply(field_manager who, const schema& shape,
                                   const boost::json::value& live,
                                   const boost::json::value& wanted,
                                   const field_set& free, bool force);

private:
  /// Takes the changed fields away from everybody but `who`.
  void take_from_others(const field_manager& who, const difference& changes);
  /// Stores `who` with its fields. Keeps the old time if the fields are the
  /// same.
  void enter(field_manager who);
  void join_oldest();

  std::vector<field_manager> all_;
};

} // namespace eventd::actors
