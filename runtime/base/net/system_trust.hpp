// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdlib>
#include <initializer_list>

#include <openssl/x509.h>
#include <unistd.h>

namespace eventd::runtime {

/// The archive brings Debian's OpenSSL, which looks for the system's
/// authorities in a folder that other distributions lack. This names their file
/// in the environment, so that the libraries of the engines find it too.
/// @pre the process has only one thread
inline void find_system_authorities(const char* built_in
                                    = X509_get_default_cert_dir()) {
  if (std::getenv("SSL_CERT_DIR") != nullptr || ::access(built_in, F_OK) == 0)
    return;
  for (const auto* file : {"/etc/ssl/certs/ca-certificates.crt",
                           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                           "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"})
    if (::access(file, R_OK) == 0)
      ::setenv("SSL_CERT_FILE", file, 0); // It keeps a value that is set.
}

} // namespace eventd::runtime
