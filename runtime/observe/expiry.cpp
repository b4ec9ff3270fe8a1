// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/observe/expiry.hpp"

#include <algorithm>
#include <ctime>

#include <openssl/ssl.h>

namespace eventd::runtime {

void add_expiry(certificate_ends& out, SSL_CTX* context, const std::string& own,
                const std::string& trusted) {
  if (!context)
    return;
  auto add = [&](const std::string& use, const X509* x) {
    std::tm end{};
    if (!x || ASN1_TIME_to_tm(X509_get0_notAfter(x), &end) != 1)
      return;
    auto& first = out.try_emplace(use, INT64_MAX).first->second;
    first = std::min<int64_t>(first, ::timegm(&end));
  };
  add(own, SSL_CTX_get0_certificate(context));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get_extra_chain_certs(context, &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    add(own, sk_X509_value(chain, i));
  auto* authorities
    = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));
  for (int i = 0; i < sk_X509_num(authorities); ++i)
    add(trusted, sk_X509_value(authorities, i));
  sk_X509_pop_free(authorities, X509_free);
}

} // namespace eventd::runtime
