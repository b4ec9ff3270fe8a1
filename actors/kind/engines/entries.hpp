// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "actors/kind/engines/access.hpp"

/// Reads ConfigMaps and Secrets. Pure.
namespace eventd::actors::engines {

/// Returns `text` without white space at either end.
std::string_view trimmed(std::string_view text);

/// Returns the failure for a setting that is wrong.
failure invalid_config(std::string why);

/// The entries of a ConfigMap, or the decoded ones of a Secret.
struct entry_map {
  std::string namespace_name;
  std::string name;
  std::string title; ///< "the Secret shop/kafka"
  /// Without line ends at the end, which editors and `echo` add.
  std::map<std::string, std::string, std::less<>> values = {};

  /// Returns the first of these entries that is not empty, or an empty text.
  std::string first_of(std::initializer_list<std::string_view> keys) const;

  /// The same without white space, for all but passwords.
  std::string word(std::initializer_list<std::string_view> keys) const {
    return std::string{trimmed(first_of(keys))};
  }

  /// Returns the failure for an entry that is missing.
  failure lacks(std::string_view key) const;
};

std::optional<entry_map> find_config_map(std::string_view namespace_name,
                                         std::string_view name,
                                         const object_finder& find);

/// @errors as `read_rabbitmq_access`
result<entry_map> find_secret(std::string_view namespace_name,
                              std::string_view name, const object_finder& find);

/// Returns one entry of a Secret, which is not empty.
/// @errors as `read_rabbitmq_access`
result<std::string> find_secret_entry(std::string_view namespace_name,
                                      std::string_view name,
                                      std::string_view key,
                                      const object_finder& find);

} // namespace eventd::actors::engines
