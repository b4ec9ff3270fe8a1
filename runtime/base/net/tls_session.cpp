// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/tls_session.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

#include <boost/asio/error.hpp>
#include <boost/asio/ip/address.hpp>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include "storage/model/assert.hpp"

namespace eventd::runtime {

namespace {

// -- the socket, as OpenSSL sees it -------------------------------------------

// We do not use OpenSSL's own socket BIO, because its writes to a closed
// connection raise SIGPIPE, which ends the process.

tls_wire& wire_of(BIO* x) {
  return *static_cast<tls_wire*>(BIO_get_data(x));
}

int socket_of(BIO* x) {
  return wire_of(x).socket.native_handle();
}

/// OpenSSL keeps reading as long as only TLS's own messages arrive, and a peer
/// can send those without end. So this limits the reads of one call.
thread_local int reads_left = 0;

void begin_call() {
  if (ERR_peek_error() != 0) // Peeking is much cheaper than clearing.
    ERR_clear_error();
  errno = 0;
  reads_left = 2;
}

bool is_early() {
  return errno == EAGAIN || errno == EINTR;
}

int write_socket(BIO* x, const char* bytes, int size) {
  BIO_clear_retry_flags(x);
  auto n = ::send(socket_of(x), bytes, static_cast<size_t>(size),
                  MSG_DONTWAIT | MSG_NOSIGNAL);
  if (n < 0 && is_early())
    BIO_set_retry_write(x);
  return static_cast<int>(n);
}

int read_socket(BIO* x, char* bytes, int size) {
  BIO_clear_retry_flags(x);
  if (auto& taken = wire_of(x).taken; !taken.empty()) {
    auto n = taken.copy(bytes, static_cast<size_t>(size));
    taken.substr(n).swap(taken); // An idle connection keeps no memory.
    return static_cast<int>(n);
  }
  if (--reads_left < 0) {
    BIO_set_retry_read(x);
    return -1;
  }
  auto n = ::recv(socket_of(x), bytes, static_cast<size_t>(size), MSG_DONTWAIT);
  if (n < 0 && is_early())
    BIO_set_retry_read(x);
  return static_cast<int>(n);
}

long control_socket(BIO*, int what, long, void*) {
  return what == BIO_CTRL_FLUSH ? 1 : 0; // It buffers nothing.
}

BIO* open_bio(tls_wire& wire) {
  static BIO_METHOD* const method = [] {
    auto* made
      = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "eventd");
    BIO_meth_set_write(made, &write_socket);
    BIO_meth_set_read(made, &read_socket);
    BIO_meth_set_ctrl(made, &control_socket);
    return made;
  }();
  auto* x = BIO_new(method);
  EVENTD_ASSERT(x != nullptr);
  BIO_set_data(x, &wire);
  BIO_set_init(x, 1);
  return x;
}

// -- errors in the user's words -----------------------------------------------

struct known_problem {
  int reason;
  std::string_view words; ///< They follow the name of the server.
};

constexpr std::string_view no_tls
  = " does not speak TLS; is it an http server?";
constexpr std::string_view no_version = " does not support TLS 1.2 or 1.3";
constexpr std::string_view wants_ours = " asks for a client certificate";
constexpr std::string_view refuses_ours = " refuses the client certificate";

constexpr std::array known_problems{
  known_problem{SSL_R_WRONG_VERSION_NUMBER, no_tls},
  known_problem{SSL_R_PACKET_LENGTH_TOO_LONG, no_tls},
  known_problem{SSL_R_UNSUPPORTED_PROTOCOL, no_version},
  known_problem{SSL_R_TLSV1_ALERT_PROTOCOL_VERSION, no_version},
  known_problem{SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE,
                " refuses the TLS handshake; does it ask for a client "
                "certificate?"},
  known_problem{SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED, wants_ours},
  known_problem{SSL_R_TLSV1_ALERT_UNKNOWN_CA, refuses_ours},
  known_problem{SSL_R_SSLV3_ALERT_BAD_CERTIFICATE, refuses_ours},
  known_problem{SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED, refuses_ours},
  known_problem{SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN, refuses_ours},
};

/// Longer lists of names help nobody.
constexpr size_t shown_names_max = 200;

/// Returns a certificate's names: "DNS:www.example.org, IP Address:10.0.0.7".
std::string names_in(X509* x) {
  std::string names;
  auto at = X509_get_ext_by_NID(x, NID_subject_alt_name, -1);
  std::unique_ptr<BIO, decltype(&BIO_free_all)> out{BIO_new(BIO_s_mem()),
                                                    &BIO_free_all};
  if (at < 0 || X509V3_EXT_print(out.get(), X509_get_ext(x, at), 0, 0) != 1)
    return "another name";
  names.resize(shown_names_max);
  auto n = BIO_read(out.get(), names.data(), static_cast<int>(names.size()));
  names.resize(n < 0 ? 0 : static_cast<size_t>(n));
  for (auto& c : names)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f)
      c = '?';
  return names;
}

std::string words_of(X509_STORE_CTX* chain, const std::string& host,
                     bool has_own_ca) {
  auto why = X509_STORE_CTX_get_error(chain);
  auto is_of_server = X509_STORE_CTX_get_error_depth(chain) == 0;
  auto whose = (is_of_server ? "the certificate of "
                             : "a CA certificate in the chain of ")
               + host;
  switch (why) {
  case X509_V_ERR_CERT_HAS_EXPIRED:
    return whose + " is expired";
  case X509_V_ERR_CERT_NOT_YET_VALID:
    return whose + " is not valid yet";
  case X509_V_ERR_HOSTNAME_MISMATCH:
  case X509_V_ERR_IP_ADDRESS_MISMATCH:
    return whose + " is for "
           + names_in(X509_STORE_CTX_get_current_cert(chain));
  case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
  case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
  case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
  case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
  case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    return "the certificate of " + host
           + (has_own_ca ? " is not signed by one of the given CA "
                           "certificates"
                         : " is not signed by a known CA; set CACerts");
  default:
    return whose + " is refused: " + X509_verify_cert_error_string(why);
  }
}

/// Removes the dot at the end of a fully qualified name.
std::string plain_name(std::string host) {
  if (host.size() > 1 && host.ends_with('.'))
    host.pop_back();
  return host;
}

/// Accepts only a certificate for this address.
int expect(SSL* x, const net::ip::address& server) {
  auto* to = SSL_get0_param(x);
  auto check = [to](const auto& bytes) {
    return X509_VERIFY_PARAM_set1_ip(to, bytes.data(), bytes.size());
  };
  return server.is_v4() ? check(server.to_v4().to_bytes())
                        : check(server.to_v6().to_bytes());
}

} // namespace

tls_session::tls_session(tcp_socket& socket,
                         std::shared_ptr<const tls_context> context,
                         std::string host)
  : wire_{socket}, context_(std::move(context)), host_(std::move(host)),
    ssl_(SSL_new(context_->made.get()), &SSL_free) {
  EVENTD_ASSERT(ssl_ != nullptr);
  auto* x = ssl_.get();
  SSL_set_app_data(x, this);
  auto* bio = open_bio(wire_);
  SSL_set_bio(x, bio, bio);
  SSL_set_connect_state(x);
  auto name = plain_name(host_);
  error_code no_address;
  auto address = net::ip::make_address(name, no_address);
  // SNI must not be an address (RFC 6066 3).
  if (no_address)
    SSL_set_tlsext_host_name(x, name.c_str());
  if (context_->is_unchecked)
    return;
  if (const auto& system = context_->system) {
    std::lock_guard guard{system->mutex};
    SSL_set1_verify_cert_store(x, system->current.get());
  }
  SSL_set_verify(x, SSL_VERIFY_PEER, &tls_session::on_certificate);
  SSL_set_hostflags(x, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  auto done = no_address ? SSL_set1_host(x, name.c_str()) : expect(x, address);
  EVENTD_ASSERT(done == 1);
}

tls_session::tls_session(tcp_socket& socket, SSL_CTX* server)
  : wire_{socket}, host_("the client"), ssl_(SSL_new(server), &SSL_free) {
  EVENTD_ASSERT(ssl_ != nullptr);
  auto* bio = open_bio(wire_);
  SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_accept_state(ssl_.get());
}

tls_session::~tls_session() = default;

int tls_session::on_certificate(int is_good, X509_STORE_CTX* chain) {
  if (is_good == 1)
    return 1;
  auto* ssl = static_cast<SSL*>(
    X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto& self = *static_cast<tls_session*>(SSL_get_app_data(ssl));
  self.problem_ = words_of(chain, self.host_, self.context_->has_own_ca);
  return 0;
}

task<result<void>> tls_session::begin() {
  for (;;) {
    auto step = handshake_now();
    if (step.bytes > 0)
      co_return result<void>{};
    auto failed = step.failed;
    if (step.wait)
      std::tie(failed) = co_await wire_.socket.async_wait(*step.wait, no_throw);
    if (!problem_.empty())
      co_return failure{ec::unreachable, problem_};
    if (failed)
      co_return failure{ec::unreachable,
                        "the TLS handshake with " + host_
                          + " was cut off: " + failed.message()};
  }
}

/// Interprets the result of an OpenSSL call, which moved `bytes` if it
/// succeeded.
tls_session::progress tls_session::progress_of(int returned, size_t bytes) {
  auto system = errno;
  if (returned > 0)
    return {bytes, {}, {}};
  switch (SSL_get_error(ssl_.get(), returned)) {
  case SSL_ERROR_WANT_READ:
    return {0, tcp_socket::wait_read, {}};
  case SSL_ERROR_WANT_WRITE:
    return {0, tcp_socket::wait_write, {}};
  case SSL_ERROR_ZERO_RETURN:
    return {0, {}, net::error::eof};
  case SSL_ERROR_SSL:
    note_problem(ERR_peek_error());
    return {0, {}, net::error::connection_aborted};
  default:
    // Without close_notify, an attacker may have cut the connection.
    if (system == 0)
      return {0, {}, net::error::connection_reset};
    return {0, {}, {system, boost::system::system_category()}};
  }
}

void tls_session::note_problem(unsigned long error) {
  error_ = error_ != 0 ? error_ : error;
  if (!problem_.empty())
    return; // A problem with a certificate is the better explanation.
  auto reason = ERR_GET_REASON(error);
  for (const auto& x : known_problems)
    if (x.reason == reason)
      problem_ = host_ + std::string{x.words};
  if (!problem_.empty())
    return;
  const auto* text = ERR_reason_error_string(error);
  problem_ = "TLS with " + host_ + " failed: " + (text ? text : "no reason");
}

bool tls_session::has_certificate_problem() const {
  constexpr std::array reasons{SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE,
                               SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED,
                               SSL_R_TLSV1_ALERT_UNKNOWN_CA,
                               SSL_R_SSLV3_ALERT_BAD_CERTIFICATE,
                               SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED,
                               SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED,
                               SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN,
                               SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE};
  return (!problem_.empty() && SSL_get_verify_result(ssl_.get()) != X509_V_OK)
         || std::ranges::count(reasons, ERR_GET_REASON(error_)) > 0;
}

tls_session::progress tls_session::handshake_now() {
  begin_call();
  return progress_of(SSL_do_handshake(ssl_.get()), 1);
}

tls_session::progress tls_session::read_now(net::mutable_buffer into) {
  begin_call();
  size_t n = 0;
  auto returned = SSL_read_ex(ssl_.get(), into.data(), into.size(), &n);
  return progress_of(returned, n);
}

tls_session::progress tls_session::write_now(net::const_buffer from) {
  begin_call();
  size_t n = 0;
  auto returned = SSL_write_ex(ssl_.get(), from.data(), from.size(), &n);
  return progress_of(returned, n);
}

task<std::tuple<tls_session::error_code, size_t>>
tls_session::read_some(net::mutable_buffer into) {
  for (;;) {
    auto step = read_now(into);
    if (!step.wait)
      co_return std::tuple{step.failed, step.bytes};
    auto [failed] = co_await wire_.socket.async_wait(*step.wait, no_throw);
    if (failed)
      co_return std::tuple{failed, size_t{0}};
  }
}

tls_session::progress tls_session::peek_now() {
  char byte;
  size_t n = 0;
  begin_call();
  auto returned = SSL_peek_ex(ssl_.get(), &byte, 1, &n);
  return progress_of(returned, n);
}

void tls_session::take(net::const_buffer encrypted) {
  wire_.taken.append(static_cast<const char*>(encrypted.data()),
                     encrypted.size());
}

bool tls_session::is_drained() const {
  return wire_.taken.empty() && SSL_has_pending(ssl_.get()) == 0
         && SSL_get_shutdown(ssl_.get()) == 0
         && SSL_is_init_finished(ssl_.get()) == 1;
}

void tls_session::send_close_notify() {
  if (SSL_is_init_finished(ssl_.get()) != 1 || !problem_.empty())
    return;
  ERR_clear_error();
  SSL_shutdown(ssl_.get());
  ERR_clear_error();
}

} // namespace eventd::runtime
