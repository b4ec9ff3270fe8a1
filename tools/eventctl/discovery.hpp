// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/client/http_client.hpp"
#include "tools/client/names.hpp"
#include "tools/eventctl/kind.hpp"

namespace eventd::eventctl {

/// Objects that the command line names.
struct target {
  eventctl::kind kind;
  std::string ns;
  std::string name = {}; ///< Empty for all objects of the kind.
};

/// Whether positional words name objects, and not only kinds.
bool name_objects(const std::vector<std::string>& words);

/// Finds the kinds that a server has. It asks the server only when needed, and
/// once for each group. Threads: one at a time. Blocking: while it asks.
class discovery {
public:
  /// @param server outlives this object
  explicit discovery(tools::http_client& server) : server_(&server) {}

  /// Returns the kinds for a list of words with commas, such as "channels,sub",
  /// "secret", "channels.eventing.knative.dev", or a category such as "all". If
  /// several groups have such a kind, it takes the server's first one.
  /// @errors `ec::invalid_config` for an unknown word, with a list of the known
  ///   ones; otherwise the error of the request
  result<std::vector<kind>> find(std::string_view words);

  /// Resolves the positional words of a command: KINDS, KIND [NAMESPACE/]NAME…,
  /// or [NAMESPACE/]KIND/NAME….
  /// @errors as `find`
  result<std::vector<target>> targets(const std::vector<std::string>& words,
                                      const tools::name_scope& scope);

  /// Returns the kind that a manifest names.
  /// @errors `ec::not_found`, with `field` "apiVersion" or "kind"
  result<kind> find_manifest(std::string_view api_version,
                             std::string_view name);

  /// Whether the server has Tables, selectors and pages.
  result<bool> has_tables();

private:
  struct version {
    std::string api_version;
    std::optional<std::vector<kind>> kinds = {}; ///< None until it is loaded.
  };

  result<void> load_versions();
  result<void> load_kinds(version& x);
  result<std::vector<kind>> find_word(std::string_view word);
  failure unknown_word(std::string_view word);

  tools::http_client* server_;
  std::vector<version> versions_; ///< Empty until they are loaded.
  bool is_first_ = false; ///< An old server, which has only `first_kinds`.
};

} // namespace eventd::eventctl
