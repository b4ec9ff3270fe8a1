// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// A token with an unknown key makes eventd ask all of them.
inline constexpr size_t issuers_max = 16;

struct oidc_config {
  std::vector<std::string> issuers;
  std::vector<std::string> audiences;
  std::string username_claim = "sub";
  std::string groups_claim = "groups";
  std::string ca; ///< A file.
};

/// Who may connect, and whom eventd calls: docs/security.md.
struct access_config {
  bool tls = false;
  std::string tls_cert; ///< Empty: eventd makes its own.
  std::string tls_key;
  std::string client_ca;
  std::string token_file;
  oidc_config oidc;
  std::vector<std::string> targets;
  std::string audit_dir;

  // What `check_access` concludes:
  bool checks_callers = false;
  bool checks_targets = false;
};

/// Adds the options, which write into `x`. @pre `x` outlives `app`
void add_access_options(CLI::App& app, access_config& x);

/// Checks that the options fit together. Reads no file.
/// @param is_local the node listens only on loopback
/// @errors `ec::invalid_config`, naming the flag
result<void> check_access(access_config& x, bool is_local, bool insecure);

} // namespace eventd::runtime
