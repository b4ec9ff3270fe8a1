// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include <openssl/evp.h>
#include <openssl/x509.h>

/// Certificates and keys from text (RFC 7468). Threads: any.
namespace eventd::runtime {

template <auto Free>
struct ssl_free {
  void operator()(auto* x) const { Free(x); }
};

/// Owns an object of OpenSSL.
template <class T, auto Free>
using ssl_ptr = std::unique_ptr<T, ssl_free<Free>>;

using certificate_ptr = ssl_ptr<X509, X509_free>;
using key_ptr = ssl_ptr<EVP_PKEY, EVP_PKEY_free>;

/// Returns all certificates in the text, or nothing if one of them is broken.
std::optional<std::vector<certificate_ptr>>
read_certificates(std::string_view pem);

/// Returns null if the text has no key, or if the key has a password.
key_ptr read_private_key(std::string_view pem);

} // namespace eventd::runtime
