// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime::cloudevents {

/// Reads the members of a small JSON object that a client has sent. It builds
/// no tree, so events and data inside the object are passed on byte for byte.
/// It remembers the first error. A member that is null counts as absent.
class json_fields {
public:
  /// The largest whole number that every reader of JSON gets right.
  static constexpr uint64_t number_max = uint64_t{1} << 53;

  /// @pre `text` is UTF-8, and outlives this
  explicit json_fields(std::string_view text);

  std::optional<json_value> any(std::string_view name);
  std::optional<std::string> text(std::string_view name);
  std::optional<uint64_t> number(std::string_view name, uint64_t least = 0,
                                 uint64_t most = number_max);
  bool flag(std::string_view name);

  /// Returns a string's characters, or any other value as it is written.
  std::optional<std::string> word(std::string_view name);

  /// Whether the member is there, even if it is null.
  bool has(std::string_view name) const;

  /// Refuses the object if the member is absent.
  void need(std::string_view name);

  /// Records an error. `name` and `why` make one sentence: "leaseMs" and "must
  /// be a number".
  void refuse(std::string_view name, const std::string& why);

  /// @errors `ec::invalid_request`: the first error, or a member that nobody
  ///   has asked for
  result<void> done();

private:
  struct entry {
    json_member member;
    bool is_used = false;
  };

  std::vector<entry> entries_;
  std::optional<failure> problem_;
};

} // namespace eventd::runtime::cloudevents
