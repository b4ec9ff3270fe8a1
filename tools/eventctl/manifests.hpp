// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"
#include "tools/client/command_line.hpp"
#include "tools/eventctl/kind.hpp"

namespace eventd::eventctl {

/// Where a manifest stands, so that errors can speak of the user's file.
struct manifest_source {
  std::string file = {};
  std::shared_ptr<const std::string> text = {}; ///< All of it; null: no file.
  size_t document = 0;             ///< From 0; empty ones are not counted.
  std::optional<size_t> item = {}; ///< In a List, from 0.
};

/// An object as a file describes it.
struct manifest {
  std::string api_version = {};
  std::string kind = {};
  std::string ns = {}; ///< Empty if the manifest names none.
  std::string name = {};
  boost::json::value body = {};
  manifest_source source = {};

  /// "channel.messaging.knative.dev/orders"
  std::string qualified() const {
    return qualified_kind(api_version, kind) + "/" + name;
  }

  /// Whether other objects may stand in what it describes.
  bool is_namespace() const {
    return kind == "Namespace" && api_version == "v1";
  }
};

/// What `-f` names.
struct file_options {
  std::vector<std::string> paths; ///< Files, folders, or "-" for stdin.
  bool recursive = false;         ///< With the folders in folders.
};

/// Adds `-f` and `-R` to a command. `about` says what becomes of the files.
tools::option add_files(tools::command command, file_options& x,
                        const std::string& about);

/// Reads all documents of some files, in their order. A `List` counts as its
/// items. Of a folder the files *.yaml, *.yml and *.json are read, by name.
/// Blocking: reads the files.
/// @errors `ec::not_found`, `ec::invalid_resource`, with file and line
result<std::vector<manifest>> load_manifests(const file_options& from);

/// Opens the documents of one text. There may be none. `name` stands in errors.
result<std::vector<manifest>> read_manifests(const std::string& text,
                                             const std::string& name);

/// Where a field such as "spec.delivery.retry" or
/// "metadata.annotations[eventd.dev/start]" stands: "orders.yaml: line 7: ".
/// If it is missing, this is the line of the object that should have it.
std::string place_of(const manifest& of, std::string_view field);

} // namespace eventd::eventctl
