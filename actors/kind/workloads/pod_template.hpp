// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/workload_spec.hpp"

/// What all workloads do with their pod template. Pure; never blocks.
namespace eventd::actors {

/// Reads the template at `path`: the container, and what its Pods show. An
/// empty path means the container of 2019 that is in `spec` itself.
/// @errors as `resource_kind::read_workload`
result<workload_spec> read_template(const json::object& document,
                                    const std::string& path, program_use use);

/// Returns the object's name, cut to at most `size` characters so that it fits
/// into a label or the name of a Pod.
std::string short_name_of(const json::object& document, size_t size = 63);

/// Collects the fields of a workload that are set, but have no effect.
class idle_fields {
public:
  explicit idle_fields(const json::object& document) : document_(document) {}

  /// Adds the members of the object at `path`, except those that are `used`.
  void add_all_but(const std::string& path,
                   std::initializer_list<std::string_view> used);

  /// Adds those of the pod at `path`, and of its container.
  /// @param used members of the pod that only this kind reads
  void add_pod(const std::string& path, program_use use,
               std::initializer_list<std::string_view> used = {});

  void add(std::string path) {
    found_.push_back(std::move(path) + " has no effect");
  }

  /// Returns why the workload is not started, or else one warning for each of
  /// the fields.
  std::vector<std::string> warnings(const resource_kind& kind) const;

private:
  void add_members(const json::object& members, const std::string& path,
                   std::initializer_list<std::string_view> used,
                   std::initializer_list<std::string_view> also_used = {});

  /// Adds the members that are not `used` of each object at `inner`, which is a
  /// path below `from` that may lead through lists.
  void add_below(const json::object& from, const std::string& path,
                 std::string_view inner,
                 std::initializer_list<std::string_view> used);
  void add_probes(const json::object& container, const std::string& path);
  void add_ports(const json::object& container, const std::string& path);
  void add_mounts(const json::object& pod, const json::object& container,
                  const std::string& path);

  const json::object& document_;
  std::vector<std::string> found_;
};

} // namespace eventd::actors
