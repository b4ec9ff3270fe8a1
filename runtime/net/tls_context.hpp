// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>

#include <openssl/types.h>

#include "actors/source/outside.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// What connections to https servers have in common if the same certificates
/// count for them.
struct tls_context {
  std::shared_ptr<SSL_CTX> made;
  uint64_t id = 0;         ///< No other context of the same table has it.
  bool has_own_ca = false; ///< `http_trust::ca` was set.
  bool is_unchecked = false;
};

/// Makes the context: TLS 1.2 or 1.3, and a server shows a certificate that is
/// signed by one of those that `trust` names.
/// Threads: any. Blocking: it may read the certificates of the system.
/// @errors `ec::unreachable`: a text in PEM form cannot be used; says which
result<tls_context> make_tls_context(const actors::http_trust& trust);

/// The same for a server, from texts in PEM form.
/// @param client_ca null: clients are not asked for a certificate. Otherwise
/// the
///   handshake proves only that a client has the key of what it shows. Check
///   that against the context's store before you believe it
result<std::shared_ptr<SSL_CTX>>
make_server_context(const std::string& chain, const std::string& key,
                    const std::string* client_ca);

/// Contexts that a table keeps. Each may take up to 2 MiB where the system has
/// its certificates in one file. Beyond it, the one used longest ago is made
/// again when it is needed.
inline constexpr size_t tls_contexts_max = 256;

/// The contexts of one client. Making one takes longer than finding it.
/// Threads: one at a time.
class tls_contexts {
public:
  /// @param trust null: the certificates of the system
  /// @errors as of `make_tls_context`
  result<std::shared_ptr<const tls_context>>
  find(const actors::http_trust* trust);

private:
  struct entry {
    std::shared_ptr<const tls_context> context;
    uint64_t used_at = 0;
  };

  std::unordered_map<std::string, entry> known_;
  uint64_t n_asked_ = 0;
};

} // namespace eventd::runtime
