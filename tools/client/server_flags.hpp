// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "storage/model/error.hpp"
#include "tools/client/address.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::tools {

/// The flags that choose the server and the identity, as the user typed them.
struct server_flags {
  std::string url = {}; ///< Several are separated by commas.
  std::string kubeconfig = {};
  std::string token_file = {};
  std::string ca = {};
};

/// Adds --server, --kubeconfig, --token-file and --ca.
void add_server_flags(command program, server_flags& out);

struct chosen_server {
  url address = {};      ///< Includes the credentials for this server.
  std::string name = {}; ///< The URL as the user wrote it.
  std::string ns = {};   ///< From the kubeconfig; may be empty.
  std::string ca = {};   ///< In PEM form. If empty, the system's CAs are used.
};

/// Chooses the server from the flags and the environment. Blocking: it reads
/// files, but opens no connection.
/// @errors `ec::invalid_config` if a URL or a file is wrong, or if a token
///   would leave this machine without TLS
result<chosen_server> choose_server(server_flags flags);

/// Whether two values of --server have a node in common. Pure.
bool share_a_node(const std::string& one, const std::string& other);

} // namespace eventd::tools
