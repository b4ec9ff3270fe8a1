// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <csignal>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "actors/base/host/host_request.hpp"
#include "tests/fixtures/certificates.hpp"
#include "tests/runtime/gateway/http/raw_socket.hpp"

/// The server's side of TLS for tests: each script of a `scripted_server` can
/// speak it.
namespace eventd::tests {

/// What a client trusts, and what it shows.
inline std::shared_ptr<const actors::http_trust>
trust_in(std::string ca, const identity& own = {}) {
  actors::http_trust made;
  made.ca = std::move(ca);
  made.certificate = own.certificate;
  made.key = own.key;
  return std::make_shared<const actors::http_trust>(std::move(made));
}

/// A server's certificate and settings, and what it has seen. It must outlive
/// its servers.
class tls_side {
public:
  /// @param client_ca in PEM form. Clients must show a certificate that it has
  ///   signed, unless it is empty
  explicit tls_side(const identity& own, const std::string& client_ca = {})
    : context_(SSL_CTX_new(TLS_server_method()), &SSL_CTX_free) {
    auto* x = context_.get();
    auto cert = read<X509>(own.certificate, &PEM_read_bio_X509, &X509_free);
    auto key
      = read<EVP_PKEY>(own.key, &PEM_read_bio_PrivateKey, &EVP_PKEY_free);
    SSL_CTX_use_certificate(x, cert.get());
    SSL_CTX_use_PrivateKey(x, key.get());
    if (client_ca.empty())
      return;
    auto ca = read<X509>(client_ca, &PEM_read_bio_X509, &X509_free);
    X509_STORE_add_cert(SSL_CTX_get_cert_store(x), ca.get());
    SSL_CTX_set_verify(x, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                       nullptr);
  }

  /// For a server that knows one version only.
  void speak_only(int version) {
    SSL_CTX_set_min_proto_version(context_.get(), version);
    SSL_CTX_set_max_proto_version(context_.get(), version);
  }

  /// The same script, but over TLS. It does not run if the handshake fails.
  scripted_server::script runs(scripted_server::script inner) {
    return [this, inner](raw_socket& peer) {
      if (accept(peer))
        inner(peer);
    };
  }

  size_t handshakes() const { return handshakes_; }

  /// The server name that the last client asked for (SNI).
  std::string asked_name() {
    std::lock_guard guard{mutex_};
    return asked_name_;
  }

private:
  struct layer : wire_layer {
    explicit layer(SSL_CTX* context) : ssl(SSL_new(context), &SSL_free) {}
    ~layer() override { SSL_shutdown(ssl.get()); }

    ssize_t send(const char* bytes, size_t size) override {
      return SSL_write(ssl.get(), bytes, static_cast<int>(size));
    }
    ssize_t receive(char* bytes, size_t size) override {
      return SSL_read(ssl.get(), bytes, static_cast<int>(size));
    }

    std::unique_ptr<SSL, void (*)(SSL*)> ssl;
  };

  template <class T, class Read, class Free>
  static std::unique_ptr<T, void (*)(T*)> read(const std::string& pem,
                                               Read from, Free free) {
    std::unique_ptr<BIO, int (*)(BIO*)> in{
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free};
    return {from(in.get(), nullptr, nullptr, nullptr), free};
  }

  bool accept(raw_socket& peer) {
    // OpenSSL may write to a client that is gone, and this thread must survive.
    sigset_t pipe;
    sigemptyset(&pipe);
    sigaddset(&pipe, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &pipe, nullptr);
    auto made = std::make_unique<layer>(context_.get());
    SSL_set_fd(made->ssl.get(), peer.fd());
    if (SSL_accept(made->ssl.get()) != 1) {
      ERR_clear_error();
      // If the socket closed earlier, the client might not get the reason.
      while (peer.receive()) {
      }
      return false;
    }
    const auto* name
      = SSL_get_servername(made->ssl.get(), TLSEXT_NAMETYPE_host_name);
    {
      std::lock_guard guard{mutex_};
      asked_name_ = name ? name : "";
    }
    ++handshakes_;
    peer.speak(std::move(made));
    return true;
  }

  std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context_;
  std::atomic<size_t> handshakes_{0};
  std::mutex mutex_;
  std::string asked_name_;
};

} // namespace eventd::tests
