// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/pem.hpp"

#include <algorithm>
#include <limits>

#include <openssl/err.h>
#include <openssl/pem.h>

namespace eventd::runtime {

namespace {

ssl_ptr<BIO, BIO_free_all> reader_of(std::string_view text) {
  auto size = std::min<size_t>(text.size(), std::numeric_limits<int>::max());
  return ssl_ptr<BIO, BIO_free_all>{
    BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(size))};
}

/// Without it, OpenSSL would ask for a password on the terminal.
int no_password(char*, int, int, void*) {
  return -1;
}

} // namespace

std::optional<std::vector<certificate_ptr>>
read_certificates(std::string_view pem) {
  auto from = reader_of(pem);
  std::vector<certificate_ptr> made;
  // As OpenSSL's own loaders, this also reads a TRUSTED CERTIFICATE.
  while (auto* x
         = PEM_read_bio_X509_AUX(from.get(), nullptr, &no_password, nullptr))
    made.emplace_back(x);
  auto why = ERR_peek_last_error();
  ERR_clear_error();
  if (ERR_GET_LIB(why) != ERR_LIB_PEM
      || ERR_GET_REASON(why) != PEM_R_NO_START_LINE)
    return std::nullopt;
  return made;
}

key_ptr read_private_key(std::string_view pem) {
  return key_ptr{PEM_read_bio_PrivateKey(reader_of(pem).get(), nullptr,
                                         &no_password, nullptr)};
}

} // namespace eventd::runtime
