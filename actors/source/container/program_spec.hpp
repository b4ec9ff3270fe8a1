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
  std::string name;              ///< Of `envFrom`, what all names begin with.
  std::string value;             ///< If it is not looked up.
  std::optional<reference> from; ///< A Secret or ConfigMap.
  std::string key;               ///< In that; empty: all of it.
  bool is_optional = false;      ///< Left out if there is no such key.
};

struct program_spec {
  std::vector<std::string> command; ///< Empty: the image would know.
  std::vector<std::string> arguments;
  std::vector<program_variable> variables;
  std::string folder;            ///< `workingDir`; empty: that of the program.
  uint64_t memory_bytes_max = 0; ///< `resources.limits.memory`; 0: not set.
  std::string overrides;         ///< `ceOverrides` as JSON.
  /// The sink is also told as the containers of 2019 want it: as the argument
  /// `--sink=URL`, and in the variable SINK.
  bool is_old = false;
};

/// Reads the first container of `spec.template`, or the fields of 2019, which
/// stand in `spec` itself.
/// @errors `ec::invalid_resource` with the path of the first wrong field. That
///   is also one that would change what the program may do or sees in a pod,
///   and cannot do so here
result<program_spec> read_program(const json::object& document);

/// `K_CE_OVERRIDES` of an object: {"extensions": {…}}.
std::string overrides_of(const json::object& document);

/// Why a program cannot have a variable of this name; empty: it can.
std::string problem_of_variable(std::string_view name);

} // namespace eventd::actors
