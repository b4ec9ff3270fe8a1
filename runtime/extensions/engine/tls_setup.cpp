// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/tls_setup.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "runtime/base/net/tls_context.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime::engine {

namespace {

thread_local tls_setup* current_setup = nullptr;

result<void> load_certificates(SSL_CTX* to, const actors::engine_access& x) {
  auto* store = to != nullptr ? X509_STORE_new() : nullptr;
  if (store == nullptr)
    return unreachable("its library does not use eventd's OpenSSL");
  // The library may have loaded the system's authorities.
  SSL_CTX_set_cert_store(to, store);
  if (x.ca.empty() || x.also_system)
    SSL_CTX_set_default_verify_paths(to);
  auto done = x.ca.empty() ? result<void>{} : add_authorities(to, x.ca);
  if (!done || x.certificate.empty())
    return done;
  const auto* what = "the client certificate";
  done = use_chain(to, what, x.certificate);
  return done ? use_key(to, what, x.key) : done;
}

} // namespace

tls_setup::tls_setup(const actors::engine_access& access) : access_(access) {
  auto on_context = [](void* made, void*, CRYPTO_EX_DATA*, int, long, void*) {
    if (current_setup != nullptr)
      current_setup->context_ = static_cast<SSL_CTX*>(made);
  };
  [[maybe_unused]] static const auto registered
    = SSL_CTX_get_ex_new_index(0, nullptr, on_context, nullptr, nullptr);
  EVENTD_ASSERT(current_setup == nullptr);
  current_setup = this;
}

tls_setup::~tls_setup() {
  current_setup = nullptr;
  ERR_clear_error();
}

result<void> tls_setup::apply(const std::string& host) {
  auto invalid = [this](const std::string& why) {
    return failure{ec::unreachable,
                   "eventd cannot set up TLS for "
                     + std::string{title_of(access_.kind)} + ": " + why,
                   because{"ConfigInvalid"}};
  };
  if (auto done = load_certificates(context_, access_); !done)
    return invalid(done.error().detail);
  auto* wanted = SSL_CTX_get0_param(context_);
  X509_VERIFY_PARAM_set_flags(wanted, X509_V_FLAG_PARTIAL_CHAIN);
  if (!host.empty()
      && X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) != 1) {
    server_name_ = host;
    if (X509_VERIFY_PARAM_set1_host(wanted, host.data(), host.size()) != 1)
      return invalid("the name of the host is not valid");
  }
  SSL_CTX_set_min_proto_version(context_, TLS1_2_VERSION);
  SSL_CTX_set_verify(context_, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_info_callback(context_, on_progress);
  auto on_request = [](SSL*, void*) {
    if (current_setup != nullptr)
      current_setup->wants_certificate_ = true;
    return 1;
  };
  SSL_CTX_set_cert_cb(context_, on_request, nullptr);
  return {};
}

void tls_setup::on_progress(const SSL* ssl, int where, int alert) {
  auto* x = current_setup;
  if (x == nullptr || x->context_ != SSL_get_SSL_CTX(ssl))
    return;
  if (where == SSL_CB_HANDSHAKE_START)
    SSL_set_tlsext_host_name(
      const_cast<SSL*>(ssl),
      (x->server_name_.empty() ? nullptr : x->server_name_.c_str()));
  if (where == SSL_CB_READ_ALERT && alert / 256 == SSL3_AL_FATAL) {
    // `SSL_alert_desc_string_long` lacks the alerts of TLS 1.3.
    const auto* words = ERR_reason_error_string(
      ERR_PACK(ERR_LIB_SSL, 0, SSL_AD_REASON_OFFSET + alert % 256));
    x->alert_ = words != nullptr ? words : "unknown alert";
  }
  x->verdict_ = SSL_get_verify_result(ssl);
}

std::optional<failure> tls_setup::problem(const std::string& server) const {
  if (verdict_ != X509_V_OK)
    return unreachable("the certificate of " + server + " is not trusted: "
                       + X509_verify_cert_error_string(verdict_));
  if (alert_.empty())
    return {};
  if (!wants_certificate_)
    return unreachable(server + " refuses the TLS handshake: " + alert_);
  return failure{
    ec::unreachable,
    server
      + (access_.certificate.empty()
           ? " wants a client certificate, in tls.crt and tls.key: "
           : " refuses the client certificate: ")
      + alert_,
    because{"Unauthorized"}};
}

} // namespace eventd::runtime::engine
