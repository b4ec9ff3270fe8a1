// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include <openssl/types.h>

#include "actors/base/host/host_request.hpp"
#include "storage/model/error.hpp"

struct ssl_method_st;

namespace eventd::runtime {

/// A context's own authorities with those of the system. OpenSSL cannot remove
/// one from a store, so `trust_system` replaces the store.
struct system_store {
  std::atomic<uint64_t> version{0}; ///< 0: there is none yet.
  std::mutex mutex;                 ///< Guards `current`.
  std::shared_ptr<X509_STORE> current;
};

/// The settings that connections to https servers share if they trust the same
/// certificates.
struct tls_context {
  std::shared_ptr<SSL_CTX> made;
  uint64_t id = 0;         ///< Unique in its `tls_contexts`.
  bool has_own_ca = false; ///< `http_trust::ca` was set.
  bool is_unchecked = false;
  /// It is null if the context needs no `trust_system`.
  std::shared_ptr<system_store> system = {};
};

/// Makes a client's context for TLS 1.2 or 1.3. It accepts servers whose
/// certificate is signed by an authority in `trust`.
/// Threads: any.
/// @param may_block whether this call and the handshakes may read the
///   certificates of the system. If not, the context needs `trust_system`
/// @errors `ec::unreachable`, naming the PEM text that cannot be used
result<tls_context> make_tls_context(const actors::http_trust& trust,
                                     bool may_block = true);

/// The same for a server, from texts in PEM form.
/// @param client_ca if null, clients are not asked for a certificate. Otherwise
///   the handshake proves only that a client has the key of its certificate.
///   Check the certificate against the context's store before you trust it
result<std::shared_ptr<SSL_CTX>>
make_server_context(const std::string& chain, const std::string& key,
                    const std::string* client_ca);

// The steps of those two, for a context of another kind. They fail in the same
// way, and `what` names the certificate in their errors.

/// Returns a context for TLS 1.2 or 1.3, or null.
std::shared_ptr<SSL_CTX> new_tls_context(const ssl_method_st* side);
result<void> use_chain(SSL_CTX* to, const std::string& what,
                       const std::string& chain);
result<void> use_key(SSL_CTX* to, const std::string& what,
                     const std::string& pem);
/// Trusts these certificates, and all that they have signed.
result<void> add_authorities(SSL_CTX* to, const std::string& pem);

/// How many contexts one client keeps. Beyond it, the least recently used one
/// is dropped, and made again when it is needed.
inline constexpr size_t tls_contexts_max = 256;

/// Caches the contexts of one client, because making one is slow. They need
/// `trust_system`.
/// Threads: one at a time.
class tls_contexts {
public:
  /// @param trust null means the system's certificates
  /// @errors those of `make_tls_context`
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
