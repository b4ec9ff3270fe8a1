// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/json/value.hpp>

#include "tools/eventctl/commands.hpp"
#include "tools/eventctl/kind.hpp"
#include "tools/eventctl/manifest_flags.hpp"

/// Each subcommand of `create` fills a manifest from its flags, and sends or
/// prints it. `update` has the same flags, and changes a stored object by them.
/// Threads: main.
namespace eventd::eventctl {

using field_value = result<boost::json::value>;

/// One subcommand of `create` or `update`, and what its command line says.
struct creation {
  creation(tools::command to, kind of)
    : command(to), flags(to), what(std::move(of)) {}

  tools::command command;
  manifest_flags flags;
  kind what;
  bool is_update = false;
  std::vector<std::string> words; ///< NAME, maybe after kubectl's "generic".
  std::string name;               ///< Set before the flags are read.
  std::vector<std::string> unset; ///< The flags whose fields an update removes.
  std::string ns;                 ///< Set before the flags are read.
  std::string dry_run = "none";
  std::optional<tools::http_client> server; ///< None in a client's dry run.
  /// Changes the manifest after the flags have filled it.
  std::function<result<void>(boost::json::object&)> finish;
  /// Changes the stored object before an update's flags do.
  std::function<void(boost::json::object&)> prepare;
  /// A second object that the first needs. A dry run prints both.
  std::optional<boost::json::object> companion;
  /// Runs when the object exists, and returns more lines to print.
  std::function<result<std::string>(const boost::json::value&)> follow_up;

  void require_to_create(tools::option flag) const {
    if (!is_update)
      flag.required();
  }
};

/// A kind that `create` and `update` know.
struct creatable {
  const char* api_version;
  std::string name;
  std::string about; ///< What follows "Create " in the help.
  std::string create_examples;
  std::string update_examples;
  void (*add_flags)(creation&);
};

creatable webhook_source_kind();
creatable secret_kind();
creatable queue_kind();

template <class T>
field_value as_field(const result<T>& x) {
  return x ? field_value{boost::json::value(*x)} : x.error();
}

/// Reads a flag that names a sink.
manifest_flags::reader sink_reader(creation& x);

/// Makes `command` create an object, and adds its argument NAME.
std::shared_ptr<creation> add_creation(tools::command command,
                                       const globals& shared, kind what,
                                       const std::string& examples);

/// Adds the subcommand of `create` or `update` for a kind.
void add_kind(tools::command parent, const globals& shared,
              const creatable& what, bool is_update);

/// Adds the flags for the retention, protection and dedup window of a log.
void add_retention_flags(creation& x, const std::string& default_age);

field_value count_field(const std::string& text);

} // namespace eventd::eventctl
