// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/tls.hpp"

#include <algorithm>
#include <string>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "runtime/base/config/directories.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "runtime/base/text/unicode.hpp"

namespace eventd::runtime {

namespace {

/// Returns OpenSSL's verdict. Without a `purpose`, it checks neither the use
/// nor the dates of the certificates.
int verify_node(SSL_CTX* context, X509* node, STACK_OF(X509) * chain,
                int purpose = 0) {
  std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check{
    X509_STORE_CTX_new(), X509_STORE_CTX_free};
  if (!node || !check
      || X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context), node,
                             chain)
           != 1)
    return X509_V_ERR_UNSPECIFIED;
  if (purpose == 0)
    X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
  else
    X509_STORE_CTX_set_purpose(check.get(), purpose);
  auto is_valid = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  return is_valid ? X509_V_OK
                  : std::max(X509_V_ERR_UNSPECIFIED,
                             X509_STORE_CTX_get_error(check.get()));
}

} // namespace

result<void> check_own_certificate(SSL_CTX* context) {
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
  for (auto purpose : {X509_PURPOSE_SSL_CLIENT, X509_PURPOSE_SSL_SERVER})
    if (auto verdict = verify_node(context, SSL_CTX_get0_certificate(context),
                                   chain, purpose);
        verdict != X509_V_OK)
      return failure{ec::invalid_config,
                     std::string{"other nodes would refuse the certificate: "}
                       + X509_verify_cert_error_string(verdict)};
  return {};
}

bool is_peer_trusted(SSL* connection, SSL_CTX* context) {
  return verify_node(context, SSL_get0_peer_certificate(connection),
                     SSL_get_peer_cert_chain(connection))
         == X509_V_OK;
}

result<std::shared_ptr<SSL_CTX>> load_tls(const tls_files& files) {
  auto out = new_tls_context(TLS_method());
  auto* raw = out.get();
  if (!raw)
    return failure{ec::internal, "TLS cannot be set up"};
  auto load = [](const std::string& what, const std::string& file,
                 auto use) -> result<void> {
    auto words = "the " + what + " " + file + " cannot be used: ";
    std::string bytes;
    if (auto why = read_whole_file(file, bytes))
      return failure{ec::invalid_config, words + why.message()};
    auto text = decoded_lines(bytes); // With line ends that OpenSSL knows.
    if (auto done = use(text ? *text : bytes); !done)
      return failure{ec::invalid_config, words + done.error().detail};
    return {};
  };
  auto done = load("certificate", files.cert,
                   [&](const auto& pem) { return use_chain(raw, "it", pem); });
  if (done)
    done = load("key", files.key, [&](const auto& pem) {
      return use_key(raw, "the certificate " + files.cert, pem);
    });
  if (done)
    done = load("CA file", files.ca,
                [&](const auto& pem) { return add_authorities(raw, pem); });
  if (!done)
    return done.error();
  SSL_CTX_set_verify(raw, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     nullptr);
  // Connections are few, long and busy: each is verified anew, none is resumed,
  // and each keeps its buffers.
  SSL_CTX_set_num_tickets(raw, 0);
  SSL_CTX_set_options(raw, SSL_OP_NO_TICKET);
  SSL_CTX_clear_mode(raw, SSL_MODE_RELEASE_BUFFERS);
  return out;
}

} // namespace eventd::runtime
