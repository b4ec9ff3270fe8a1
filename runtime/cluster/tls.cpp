// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/tls.hpp"

#include <string>

#include <openssl/ssl.h>

#include "runtime/config/directories.hpp"
#include "runtime/text/unicode.hpp"

namespace eventd::runtime {

namespace ssl = boost::asio::ssl;

namespace {

/// Returns the text of a PEM file, with line ends that OpenSSL knows.
std::string read_pem_file(const std::string& path,
                          boost::system::error_code& failed) {
  std::string bytes;
  if (auto why = read_whole_file(path, bytes))
    failed.assign(why.value(), boost::system::generic_category());
  auto text = decoded_lines(bytes);
  return text ? *text : bytes;
}

} // namespace

result<std::shared_ptr<ssl::context>> load_tls(const tls_files& files) {
  auto out = std::make_shared<ssl::context>(ssl::context::tls);
  auto* raw = out->native_handle();
  boost::system::error_code failed;
  auto refuse = [&](const char* what, const std::string& file) {
    return failure{ec::invalid_config,
                   std::string{"the "} + what + " " + file
                     + " cannot be used: " + failed.message()};
  };
  // Without this a key with a password would ask for it on the terminal.
  out->set_password_callback(
    [](size_t, ssl::context::password_purpose) { return std::string{}; },
    failed);
  if (auto pem = read_pem_file(files.cert, failed); !failed)
    out->use_certificate_chain(boost::asio::buffer(pem), failed);
  if (failed)
    return refuse("certificate", files.cert);
  if (auto pem = read_pem_file(files.key, failed); !failed)
    out->use_private_key(boost::asio::buffer(pem), ssl::context::pem, failed);
  if (failed)
    return refuse("key", files.key);
  if (SSL_CTX_check_private_key(raw) != 1)
    return failure{ec::invalid_config,
                   "the key " + files.key
                     + " does not belong to the certificate " + files.cert};
  if (auto pem = read_pem_file(files.ca, failed); !failed)
    out->add_certificate_authority(boost::asio::buffer(pem), failed);
  if (failed)
    return refuse("CA file", files.ca);
  out->set_verify_mode(ssl::verify_peer | ssl::verify_fail_if_no_peer_cert,
                       failed);
  if (failed || SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION) != 1)
    return failure{ec::internal, "TLS cannot be set up"};
  // Connections are few and long: each is verified anew, none is resumed.
  SSL_CTX_set_session_cache_mode(raw, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(raw, 0);
  SSL_CTX_set_options(raw, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION
                             | SSL_OP_NO_COMPRESSION);
  return out;
}

} // namespace eventd::runtime
