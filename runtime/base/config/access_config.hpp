// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// Few, because a token with an unknown key makes eventd ask all issuers.
inline constexpr size_t issuers_max = 16;

struct oidc_config {
  std::vector<std::string> issuers;
  std::vector<std::string> audiences;
  std::string username_claim = "sub";
  std::string groups_claim = "groups";
  std::string ca; ///< The path of a file.
};

/// Who may connect, and which servers eventd may call.
struct access_config {
  bool tls = false;
  std::string tls_cert; ///< If empty, eventd makes its own.
  std::string tls_key;
  std::string client_ca;
  std::string token_file;
  oidc_config oidc;
  std::vector<std::string> targets;
  std::string audit_dir;

  // `check_access` sets these:
  bool checks_callers = false;
  bool checks_targets = false;
  /// Without authentication, only trusted accounts of the machine get secrets.
  bool checks_accounts = false;

  // These follow from the flags for AMQP:
  bool has_amqp = false; ///< It listens for AMQP or the management API.
  bool has_definitions = false;
  bool expects_passwords = false; ///< So it keeps an audit log.
};

/// Adds the options, which write into `x`. @pre `x` outlives `app`
void add_access_options(CLI::App& app, access_config& x);

/// Checks that the options fit together. Reads no file.
/// @param is_local true if the node listens only on loopback
/// @errors `ec::invalid_config`, naming the flag
result<void> check_access(access_config& x, bool is_local, bool is_behind_proxy,
                          bool insecure);

} // namespace eventd::runtime
