// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "storage/model/error.hpp"
#include "tools/client/address.hpp"

namespace CLI {
class App;
}

namespace eventd::tools {

/// Which server to use, and as whom, as it was typed.
struct server_flags {
  std::string url = {};
  std::string kubeconfig = {};
  std::string token_file = {};
  std::string ca = {};
};

/// Adds --server, --kubeconfig, --token-file and --ca.
void add_server_flags(CLI::App& command, server_flags& out);

struct chosen_server {
  url address = {};      ///< With the identity that is for it.
  std::string name = {}; ///< The URL as the user wrote it.
  std::string ns = {};   ///< Of the kubeconfig; may be empty.
  std::string ca = {};   ///< In PEM form; empty: those of the system.
};

/// Decides by the flags and the environment, as docs/tools.md says.
/// Blocking: it reads files, but opens no connection.
/// @errors `ec::invalid_config`: a URL or a file is wrong, or a token would
///   leave this machine without TLS
result<chosen_server> choose_server(server_flags flags);

} // namespace eventd::tools
