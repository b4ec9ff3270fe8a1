// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/tls_setup.hpp"

#include <thread>

#include <catch2/catch_test_macros.hpp>
#include <openssl/ssl.h>

#include "runtime/base/net/tls_context.hpp"

namespace eventd::runtime::engine {

TEST_CASE("an engine's TLS is set up only in a context of the same thread",
          "[engine]") {
  actors::engine_access access;
  tls_setup tls{access};
  std::shared_ptr<SSL_CTX> other;
  std::thread{[&] { other = new_tls_context(TLS_client_method()); }}.join();
  CHECK(!tls.apply().has_value());
  auto own = new_tls_context(TLS_client_method());
  CHECK(tls.apply().has_value());
  CHECK(SSL_CTX_get_verify_mode(own.get()) == SSL_VERIFY_PEER);
  access.ca = "no certificate";
  CHECK(tls.apply().error().reason == "ConfigInvalid");
}

} // namespace eventd::runtime::engine
