// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <list>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "tools/client/command_line.hpp"
#include <span>

namespace eventd::eventctl {

/// The flags of a command, each of which sets a field of a manifest. The server
/// checks what they mean. Threads: main.
class manifest_flags {
public:
  /// Member names, from the top of the manifest.
  using path = std::vector<std::string>;
  /// Turns what the user typed into the value of the field.
  using reader = std::function<result<boost::json::value>(const std::string&)>;

  /// Adds one of several values that the user typed to the field.
  using collector
    = std::function<result<void>(const std::string&, boost::json::value&)>;

  explicit manifest_flags(tools::command to) : command_(to) {}

  /// Adds a flag with one value. Without `read`, the field is that text.
  tools::option add(const std::string& names, path field,
                    const std::string& about, reader read = {});

  /// Adds a flag that may be repeated.
  void add_list(const std::string& names, path field, const std::string& about,
                collector collect);

  /// The same for KEY=VALUE, which becomes a member of the field. KEY- sets
  /// the member to null.
  void add_pairs(const std::string& names, path field,
                 const std::string& about);

  /// Sets the fields of the flags that were given.
  /// @param may_remove allows KEY-
  /// @errors `ec::invalid_config`, whose `field` is the flag
  result<void> fill(boost::json::object& manifest, bool may_remove) const;

  bool has_any() const;

  /// Changes a stored object by what `fill` has set. A flag with one value
  /// replaces its field, and a repeated flag adds to it.
  void update(boost::json::object& stored,
              const boost::json::object& filled) const;

  /// Removes the field of a flag, which may be named without its dashes.
  /// @errors `ec::invalid_config`
  result<void> unset(std::string_view name, boost::json::object& stored) const;

  /// Returns the flag that sets a field which the server has refused, such as
  /// "spec.subscriber.uri", or an empty text.
  std::string flag_of(const std::string& field) const;

private:
  struct flag {
    std::string name;
    path field;
    std::string all_names;
    reader read = {};
    collector collect = {};
    std::string value = {};
    std::vector<std::string> values = {};
  };

  flag& add_flag(const std::string& names, path field);
  static result<void> set(const flag& x, boost::json::object& manifest,
                          bool may_remove);

  tools::command command_;
  std::list<flag> flags_; ///< The parser points into them.
};

/// Removes a field, and the objects that are empty without it, except `spec`.
void erase_field(boost::json::object& from, std::span<const std::string> field);

} // namespace eventd::eventctl
