// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/server/client_connection.hpp"

#include <array>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include "actors/base/text/debug_log.hpp"
#include "actors/base/text/utf8.hpp"
#include "runtime/base/net/deadline.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/gateway/access/access_updater.hpp"
#include "runtime/gateway/bus/owner.hpp"
#include "runtime/gateway/server/proxy_headers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Between two looks at a PROXY header that comes in pieces, which is rare.
constexpr int64_t preface_pause_ms = 20;

constexpr auto only_loopback
  = "the user may log in only over loopback, and not through a proxy; to allow "
    "that, give it \"loopback_only\": false in the definitions, or remove its "
    "spec.loopbackOnly";

std::string flags_for_preface(const tcp::endpoint& peer) {
  return "the PROXY protocol needs --proxy-header proxy-protocol and "
         "--trusted-proxy "
         + unmapped(peer.address()).to_string();
}

/// Whether the handshake has failed because the first bytes were not TLS.
bool began_without_tls(tls_session& tls) {
  auto reason = ERR_GET_REASON(tls.error());
  return reason == SSL_R_WRONG_VERSION_NUMBER
         || reason == SSL_R_PACKET_LENGTH_TOO_LONG;
}

/// Whether a user name must stay out of logs. A token that this node refuses
/// may hold elsewhere, so a long unknown name counts too.
bool may_be_token(access::authority& node, const std::string& name) {
  constexpr size_t token_bytes_min = 32;
  auto known = node.now();
  if (name.empty() || (known.rights && known.rights->login(name)))
    return false;
  return name.size() >= token_bytes_min
         || (node.options.config.checks_callers
             && node.identify(*known.trusted, name));
}

} // namespace

client_connection::client_connection(accepted_socket x)
  : worker_(x.worker), peer_(x.peer),
    proxy_header_(x.is_trusted_proxy ? shared().options.balancers.header
                                     : proxy_header::none),
    listener_(x.kind), pod_(std::move(x.pod)),
    socket_(std::make_shared<server_socket>(
      std::move(x.socket), x.kind == listener_kind::tls
                             ? shared().authority.now().trusted->tls.get()
                             : nullptr)),
    caller_(std::make_shared<access::caller>(
      shared().authority, peer_.address().to_string(),
      plain_address(peer_.address()).to_string(),
      socket_->tls() ? socket_->tls()->native() : nullptr)),
    ticket_(std::move(x.ticket)) {
  ++(pod_ ? shared().pod_connections : shared().connections);
  if (x.is_trusted_proxy)
    caller_->note_proxy();
  if (shared().options.access.checks_accounts) {
    boost::system::error_code ignored;
    auto own = socket_->raw().local_endpoint(ignored);
    caller_->set_ends({plain_address(peer_.address()), peer_.port()},
                      {plain_address(own.address()), own.port()});
  }
  if (pod_) {
    const auto& [space, name, uid] = *pod_->from;
    auto who = access::identity_of(access::account_user(space, name));
    who.account_uid = uid.empty() && name != "default" ? "missing" : uid;
    caller_->fix_identity(std::move(who));
  }
}

client_connection::client_connection(io_worker& worker,
                                     std::shared_ptr<access::caller> caller)
  : worker_(worker), proxy_header_(proxy_header::none),
    listener_(listener_kind::plain),
    socket_(std::make_shared<server_socket>(
      tcp_socket{worker.context().get_executor()}, nullptr)),
    caller_(std::move(caller)) {
  ++shared().connections;
  worker_.enter(this);
}

client_connection::~client_connection() {
  if (is_abandoned_)
    shared().abandoned_waits.give_back(1);
  worker_.leave(this);
  --(pod_ ? shared().pod_connections : shared().connections);
  shared().one_ended();
}

void client_connection::after_run() {
  if (proxy_header_ != proxy_header::proxy_protocol && socket_->tls()
      && began_without_tls(*socket_->tls()))
    worker_.warn_rarely("a client has not begun with TLS",
                        "it must use https:// or amqps:// here, and amqp:// "
                        "needs --amqp-plain-listen; if it is a proxy, "
                          + flags_for_preface(peer_));
  close();
}

void client_connection::abandon() {
  close();
  if (!ticket_ || !shared().abandoned_waits.take(1))
    return;
  is_abandoned_ = true;
  ticket_.reset();
  forwarded_ticket_.reset();
}

task<> client_connection::start(wire_protocol& protocol) {
  if (proxy_header_ == proxy_header::proxy_protocol)
    return run_behind_proxy(protocol);
  return run();
}

task<> client_connection::run_behind_proxy(wire_protocol& protocol) {
  deadline late{socket_->get_executor(), [this] { close(); }};
  late.set(deadline::clock::now()
           + std::chrono::seconds(bounds().header_timeout_s));
  auto ok = co_await take_proxy_preface();
  if (ok) {
    late.cancel();
    co_await run();
    // Health checks and sources need no header. Users do, or they could write
    // their own.
    const auto& who = caller_->who();
    if (ticket_ && !forwarded_ticket_ && !who.is_anonymous() && !who.is_local
        && caller_->address() == peer_.address().to_string())
      worker_.warn_rarely("a user came with the address of a trusted proxy",
                          "check that " + caller_->address()
                            + " sends the PROXY header for every client");
  } else if (ok.error() == ec::invalid_request) {
    worker_.warn_rarely("a proxy was refused",
                        caller_->address() + ": " + ok.error().detail);
  } else if (ok.error() == ec::overloaded && !socket_->tls()) {
    late.set(deadline::clock::now() + std::chrono::seconds{1});
    co_await turn_away(protocol, ok.error());
  }
}

/// It only peeks until it knows the header's size, because all other bytes
/// belong to TLS or to the protocol.
task<result<void>> client_connection::take_proxy_preface() {
  const failure gone{ec::unreachable, "the proxy has closed the connection"};
  auto& raw = socket_->raw();
  std::array<char, proxy_line_bytes_max> bytes{};
  result<proxy_preface> preface;
  for (;;) {
    co_await raw.async_wait(tcp::socket::wait_read, no_throw);
    auto is_all = socket_->has_hung_up();
    auto n = ::recv(raw.native_handle(), bytes.data(), bytes.size(),
                    MSG_PEEK | MSG_DONTWAIT);
    preface
      = read_proxy_preface({bytes.data(), n > 0 ? static_cast<size_t>(n) : 0});
    if (!preface)
      co_return preface.error();
    if (!preface->needs_more)
      break;
    if (is_all)
      co_return gone;
    co_await sleep_ms(preface_pause_ms);
  }
  if (preface->bytes == 0)
    co_return result<void>{};
  for (auto left = preface->bytes; left > 0;) {
    auto [failed, n]
      = co_await raw.async_read_some(net::buffer(bytes, left), no_throw);
    if (failed)
      co_return gone;
    left -= n;
  }
  // In version 1, a health check names the proxy's own end of the connection.
  tcp::endpoint own{unmapped(peer_.address()), peer_.port()};
  auto client = preface->client.value_or(own);
  co_return admit_forwarded(client == own ? std::nullopt
                                          : std::optional{client.address()});
}

void client_connection::log_read_error(
  std::string_view protocol, const boost::system::error_code& failed) const {
  // Many clients end an idle connection with a reset.
  if (failed == net::error::eof || failed == net::error::connection_reset
      || !socket_->is_open())
    return;
  const auto* tls = socket_->tls();
  const auto* why = tls && tls->error() != 0
                      ? ERR_reason_error_string(tls->error())
                      : nullptr;
  EVENTD_DEBUG("{} client {}: {} has failed: {}", protocol, caller_->address(),
               why ? "TLS" : "the connection", why ? why : failed.message());
}

/// It reads first, because with unread bytes the end would be a reset.
task<> client_connection::turn_away(wire_protocol& protocol, failure why) {
  auto& raw = socket_->raw();
  std::string heard(limits::socket_read_bytes, '\0');
  auto [failed, n] = co_await raw.async_read_some(net::buffer(heard), no_throw);
  heard.resize(n);
  auto answer = protocol.refusal(worker_, heard, why);
  co_await raw.async_write_some(net::buffer(answer), no_throw);
}

result<void> client_connection::admit_forwarded(
  const std::optional<net::ip::address>& client) {
  auto from = client.value_or(peer_.address());
  caller_->set_address(from.to_string(), plain_address(from).to_string(), true);
  // The checks of a proxy may pass through another one.
  if (!client
      || (!is_exempt(from) && shared().options.balancers.contains(from)))
    return {};
  auto ticket = shared().clients.enter_forwarded(from);
  if (!ticket) {
    worker_.warn_rarely("a connection was refused", ticket.error().detail);
    return ticket.error();
  }
  forwarded_ticket_ = std::move(*ticket);
  return {};
}

void client_connection::forget_forwarded() {
  forwarded_ticket_.reset();
  auto from = peer_.address();
  caller_->set_address(from.to_string(), plain_address(from).to_string(),
                       false);
}

result<void> client_connection::check_no_proxy_preface(std::string_view bytes) {
  if (!looks_like_proxy_preface(bytes))
    return {};
  auto why
    = proxy_header_ == proxy_header::proxy_protocol
        ? "a PROXY header may come only once, at the start of a connection"
        : flags_for_preface(peer_);
  worker_.warn_rarely("a PROXY header was refused", why);
  return failure{ec::invalid_request, why};
}

task<result<void>> client_connection::log_in(std::string token,
                                             access::action what) {
  auto known = co_await try_token(std::move(token));
  if (!known && known.error() != ec::shutting_down)
    co_return caller_->refuse(what, known.error());
  co_return known;
}

task<result<void>> client_connection::try_token(std::string token) {
  if (!shared().serving)
    co_return shared().not_yet();
  if (shared().is_cut_off())
    co_return failure{ec::shutting_down, shared().why_cut_off()};
  if (shared().security != cluster_security::open)
    co_return shared().why_not_open();
  if (!caller_->is_checked())
    co_return result<void>{};
  access::credentials shown;
  shown.bearer = token;
  auto known = caller_->identify(shown);
  if (!known && known.error().reason == access::unknown_key) {
    auto has_update = co_await shared().updater->issuers().await_update();
    if (has_update)
      known = caller_->identify(shown);
  }
  if (known && caller_->who().is_local && listener_ == listener_kind::exposed)
    co_return access::unknown_caller(
      "the token of a source is not for this port");
  if (shared().lacks_roles_for(caller_->who()))
    co_return server_shared::stale_roles();
  co_return known;
}

/// Like `try_token`, but fails with `ec::unauthorized` unless that has
/// identified the caller. The node knows its users then.
task<result<void>> client_connection::try_login(std::string password) {
  if (shared().is_importing)
    co_return server_shared::still_importing();
  auto known = co_await try_token(std::move(password));
  if (!known || (caller_->is_checked() && !caller_->who().is_anonymous()))
    co_return known;
  if (shared().options.access.has_amqp && !shared().authority.now().rights)
    co_return failure{ec::not_ready, "the node does not know the users yet"};
  caller_->catch_up();
  co_return access::unknown_caller("there is no token");
}

/// Whether this login needs no check. As in a new RabbitMQ, guest stays when
/// users are added, or a script would lock itself out with its first one.
bool client_connection::is_open_to(std::string_view user,
                                   std::string_view password) const {
  if (caller_->is_checked() || listener_ == listener_kind::exposed
      || shared().expects_users)
    return false;
  const auto& rights = caller_->rights();
  return !rights.has_logins()
         || (user == "guest" && password == "guest" && !rights.login(user)
             && !shared().options.access.has_definitions);
}

task<result<void>> client_connection::try_password(std::string user,
                                                   std::string password) {
  if (shared().lacks_roles_for({}))
    co_return server_shared::stale_roles();
  auto account = caller_->rights().login(user);
  access::password_checker::attempt attempt{
    caller_->counted_as(), std::move(user), std::move(password), {}};
  const auto* problem = "the password is wrong";
  if (!account)
    problem = "there is no such user";
  else if (account->user.is_loopback_only && !caller_->is_on_this_machine())
    problem = only_loopback;
  else
    attempt.stored = account->user.password_hash;
  EVENTD_CO_ASSIGN(auto is_right, co_await shared().authority.passwords.check(
                                    std::move(attempt), shared().draining));
  co_return is_right ? caller_->log_in(account)
                     : access::unknown_caller(problem);
}

task<result<void>> client_connection::log_in(std::string user,
                                             std::string password,
                                             access::action what) {
  auto known = co_await find_owner<void>([&] { return try_login(password); });
  if (known || known.error() != ec::unauthorized)
    co_return known;
  if (is_open_to(user, password))
    co_return result<void>{};
  auto as_token
    = caller_->is_checked() ? "; as a token: " + known.error().detail : "";
  // Many HTTP clients send their login only after a 401, so this is quick.
  if (user.empty() && password.empty())
    co_return access::unknown_caller(
      "this needs a login"
      + shared().authority.refused({.what = what,
                                    .from = caller_->address(),
                                    .reason = known.error().detail}));
  known = co_await try_password(user, std::move(password));
  if (known)
    co_return known;
  auto name = std::string{access::amqp_user_prefix}
              + (may_be_token(shared().authority, user) ? "(hidden)" : user);
  auto reason = known.error().detail + as_token;
  auto hint = shared().authority.refused(
    {.what = what, .user = name, .from = caller_->address(), .reason = reason});
  // An unknown name may be a password in the wrong place.
  auto who = user == "guest" || caller_->rights().login(user)
               ? "'" + actors::readable(user) + "'"
               : "a client";
  worker_.warn_rarely_of("a login was refused", who,
                         who + " from " + caller_->address() + ": " + reason
                           + (shared().authority.audit.is_open()
                                ? hint
                                : "; --audit-dir records each refusal"));
  if (known.error() != ec::unauthorized)
    co_return known;
  co_return access::unknown_caller(
    "the user and password, or the token, are not accepted" + hint);
}

} // namespace eventd::runtime
