// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <string>

#include "storage/model/error.hpp"

namespace eventd::actors {
struct kube_access;
}

namespace eventd::runtime {
struct tls_context;
}

namespace eventd::tools {

/// The token that we send to one server, and the certificates by which we trust
/// it. Threads: any. Blocking: it reads files.
class credentials {
public:
  /// @errors `ec::invalid_config`, which never quotes a secret
  static result<std::shared_ptr<credentials>>
  make(const actors::kube_access& from, bool is_tls);

  /// Returns the token, or an empty text if there is none. While its file is
  /// missing or has no token, for example during a rewrite, it returns the
  /// previous token.
  std::string token();

  /// Appends the header Authorization, if there is a token.
  void append_header(std::string& request);

  /// Null for plain HTTP.
  const std::shared_ptr<const runtime::tls_context>& tls() const {
    return tls_;
  }

private:
  std::shared_ptr<const runtime::tls_context> tls_;
  std::string token_file_; ///< Empty if the token never changes.
  std::mutex lock_;        ///< Guards the members below.
  std::string token_;
  std::chrono::steady_clock::time_point read_at_;
};

/// Reads a file with a token or certificates. An error names `what` instead of
/// the path, because people give the secret itself by mistake.
/// @errors `ec::invalid_config`: it is unreadable, empty, or larger than 1 MiB
result<std::string> read_credential(const std::string& what,
                                    const std::string& path);

} // namespace eventd::tools
