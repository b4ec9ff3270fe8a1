// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/tls.hpp"

#include <string>

#include <openssl/ssl.h>

#include "runtime/config/directories.hpp"
#include "runtime/net/tls_context.hpp"
#include "runtime/text/unicode.hpp"

namespace eventd::runtime {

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
