// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "runtime/base/net/file_watch.hpp"
#include "runtime/gateway/access/authority.hpp"

namespace eventd::runtime::access {

/// Keeps an authority up to date with the files of certificates, keys and
/// tokens. It also creates those that eventd owns.
/// Threads: one at a time. Blocking: all calls.
class key_files {
public:
  /// @param folder where eventd keeps its own files
  /// @param host the address that the node listens on
  /// @param public_url may be empty
  key_files(authority& node, std::string folder, const std::string& host,
            std::string public_url);

  /// Reads the files that have changed. If one is invalid, its previous content
  /// stays in use.
  /// @errors `ec::invalid_config`: the first problem
  result<void> refresh();

  /// From now on, `refresh` also writes the administrator's files.
  void serve_at(uint16_t port) { port_ = port; }

private:
  using texts = std::vector<std::string>;

  result<void> make_own_files();
  result<void> renew_own_authority();
  void note_previous_authority();
  result<void> follow(const texts& paths,
                      result<void> (key_files::*take)(const texts&));
  result<void> take_certificate(const texts& files);
  result<void> take_issuer_ca(const texts& files);
  result<void> take_tokens(const texts& files);
  result<void> take_key(const texts& files);
  result<void> write_admin_files();

  authority& node_;
  const access_config& config_;
  const std::string folder_;
  const std::string public_url_;
  texts hosts_;
  uint16_t port_ = 0;
  std::string chain_;
  file_changes changes_;
  int64_t renewed_ms_ = 0;
  bool admin_files_stale_ = false;
};

} // namespace eventd::runtime::access
