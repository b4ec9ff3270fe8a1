// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/destination.hpp"
#include "actors/object/document.hpp"

/// The program that a ContainerSource describes. Pure; never blocks.
namespace eventd::actors {

/// One element of `env` or `envFrom`.
struct program_variable {
  std::string name;              ///< For `envFrom`, the prefix of all names.
  std::string value;             ///< Used if there is no `from`.
  std::optional<reference> from; ///< A Secret or ConfigMap.
  std::string key;               ///< The key in `from`. If empty, all keys.
  bool is_optional = false;      ///< Left out if there is no such key.
};

struct program_spec {
  std::string name;                 ///< Of the container; never empty.
  std::string image;                ///< May be empty.
  std::vector<std::string> command; ///< Empty if only an image is given.
  std::vector<std::string> arguments;
  std::vector<program_variable> variables;
  std::string folder;            ///< `workingDir`; may be empty.
  uint64_t memory_bytes_max = 0; ///< `resources.limits.memory`, or 0.
  std::string overrides;         ///< `ceOverrides` as JSON.
  /// The program also gets its sink as the containers of 2019 did: in the
  /// argument `--sink=URL`, and in the variable SINK.
  bool is_old = false;
};

/// Reads the first container of `spec.template`, or the fields of 2019, which
/// are in `spec` itself. It refuses fields that change what a pod may do or
/// see, because they would have no effect here.
/// @errors `ec::invalid_resource` with the path of the first wrong field
result<program_spec> read_program(const json::object& document);

/// Returns the value of `K_CE_OVERRIDES`: {"extensions": {…}}.
std::string overrides_of(const json::object& document);

/// Returns why a program cannot have this variable, or an empty text if it can.
std::string problem_of_variable(std::string_view name);

} // namespace eventd::actors
