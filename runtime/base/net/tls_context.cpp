// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/tls_context.hpp"

#include <algorithm>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include "runtime/base/net/pem.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

failure unusable(const std::string& what) {
  ERR_clear_error();
  return {ec::unreachable, what};
}

result<void> use_certificate(SSL_CTX* to, const std::string& what,
                             const std::string& chain, const std::string& key) {
  auto done = use_chain(to, what, chain);
  return done ? use_key(to, what, key) : done;
}

/// Returns a key that is equal only for equal settings.
std::string key_of(const actors::http_trust& x) {
  std::string key;
  key.reserve(x.ca.size() + x.certificate.size() + x.key.size() + 64);
  for (const auto* part : {&x.ca, &x.certificate, &x.key})
    key.append(std::to_string(part->size())).append(":").append(*part);
  key += x.is_unchecked ? 'u' : 'c';
  key += x.also_system ? 's' : 'o';
  return key;
}

} // namespace

std::shared_ptr<SSL_CTX> new_tls_context(const SSL_METHOD* side) {
  std::shared_ptr<SSL_CTX> made{SSL_CTX_new(side), &SSL_CTX_free};
  auto* raw = made.get();
  if (!raw || SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION) != 1)
    return nullptr;
  // Most connections are idle, so they release their buffers.
  SSL_CTX_set_mode(raw, SSL_MODE_ENABLE_PARTIAL_WRITE
                          | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER
                          | SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_options(raw, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_session_cache_mode(raw, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_read_ahead(raw, 1);
  return made;
}

result<void> add_authorities(SSL_CTX* to, const std::string& pem) {
  auto all = read_certificates(pem);
  if (!all)
    return unusable("a CA certificate is not in PEM form");
  if (all->empty())
    return unusable("there is no certificate in PEM form among the CA "
                    "certificates");
  // Only a server uses the second list, to tell clients which authorities it
  // accepts.
  for (const auto& x : *all)
    if (X509_STORE_add_cert(SSL_CTX_get_cert_store(to), x.get()) != 1
        || SSL_CTX_add_client_CA(to, x.get()) != 1)
      return unusable("a CA certificate cannot be used");
  return {};
}

result<void> use_chain(SSL_CTX* to, const std::string& what,
                       const std::string& chain) {
  auto all = read_certificates(chain);
  if (!all || all->empty())
    return unusable(what + " is not in PEM form");
  if (SSL_CTX_use_certificate(to, all->front().get()) != 1)
    return unusable(what + " has a key or a signature that is too weak");
  for (size_t i = 1; i < all->size(); ++i)
    SSL_CTX_add1_chain_cert(to, (*all)[i].get());
  return {};
}

result<void> use_key(SSL_CTX* to, const std::string& what,
                     const std::string& pem) {
  auto key = read_private_key(pem);
  if (!key)
    return unusable("the key of " + what
                    + " is not in PEM form, or has a password");
  if (SSL_CTX_use_PrivateKey(to, key.get()) != 1
      || SSL_CTX_check_private_key(to) != 1)
    return unusable("the key does not belong to " + what);
  ERR_clear_error();
  return {};
}

result<tls_context> make_tls_context(const actors::http_trust& trust,
                                     bool may_block) {
  tls_context out;
  out.made = new_tls_context(TLS_client_method());
  auto* raw = out.made.get();
  if (!raw)
    return unusable("TLS cannot be set up");
  out.has_own_ca = !trust.ca.empty();
  out.is_unchecked = trust.is_unchecked;
  if (!trust.certificate.empty())
    EVENTD_TRY(use_certificate(raw, "the client certificate", trust.certificate,
                               trust.key));
  if (trust.is_unchecked)
    return out;
  // A trusted certificate does not have to be self-signed.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(raw),
                              X509_V_FLAG_PARTIAL_CHAIN);
  if (out.has_own_ca)
    EVENTD_TRY(add_authorities(raw, trust.ca));
  auto wants_system = !out.has_own_ca || trust.also_system;
  if (wants_system && !may_block)
    out.system = std::make_shared<system_store>();
  else if (wants_system && SSL_CTX_set_default_verify_paths(raw) != 1)
    return unusable("the certificates of the system cannot be used");
  ERR_clear_error();
  return out;
}

result<std::shared_ptr<SSL_CTX>>
make_server_context(const std::string& chain, const std::string& key,
                    const std::string* client_ca) {
  auto made = new_tls_context(TLS_server_method());
  auto* raw = made.get();
  if (!raw || SSL_CTX_set_cipher_list(raw, "ECDHE+AESGCM:ECDHE+CHACHA20") != 1)
    return unusable("TLS cannot be set up");
  SSL_CTX_set_mode(raw, SSL_MODE_NO_AUTO_CHAIN);
  EVENTD_TRY(use_certificate(raw, "the certificate", chain, key));
  if (!client_ca)
    return made;
  EVENTD_TRY(add_authorities(raw, *client_ca));
  SSL_CTX_set_verify(raw, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_cert_verify_callback(
    raw, [](X509_STORE_CTX*, void*) { return 1; }, nullptr);
  // A resumed session would lack the client's chain.
  SSL_CTX_set_options(raw, SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(raw, 0);
  return made;
}

result<std::shared_ptr<const tls_context>>
tls_contexts::find(const actors::http_trust* trust) {
  auto key = trust ? key_of(*trust) : std::string{};
  if (auto found = known_.find(key); found != known_.end()) {
    found->second.used_at = ++n_asked_;
    return found->second.context;
  }
  auto made = EVENTD_TRY(
    make_tls_context(trust ? *trust : actors::http_trust{}, false));
  if (known_.size() >= tls_contexts_max)
    known_.erase(std::ranges::min_element(
      known_, {}, [](const auto& x) { return x.second.used_at; }));
  made.id = ++n_asked_;
  auto shared = std::make_shared<const tls_context>(std::move(made));
  known_[std::move(key)] = {shared, shared->id};
  return shared;
}

} // namespace eventd::runtime
