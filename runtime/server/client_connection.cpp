// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/server/client_connection.hpp"

#include "runtime/access/access_updater.hpp"

namespace eventd::runtime {

namespace {

std::shared_ptr<access::caller> caller_at(server_socket& socket,
                                          access::authority& node) {
  boost::system::error_code is_gone;
  auto from = socket.raw().remote_endpoint(is_gone).address();
  return std::make_shared<access::caller>(
    node, from.to_string(), plain_address(from).to_string(),
    socket.tls() ? socket.tls()->native() : nullptr);
}

} // namespace

client_connection::client_connection(accepted_socket x)
  : worker_(x.worker), ticket_(std::move(x.ticket)), listener_(x.kind),
    socket_(std::make_shared<server_socket>(
      std::move(x.socket), x.kind == listener_kind::tls
                             ? shared().authority.now().trusted->tls.get()
                             : nullptr)),
    caller_(caller_at(*socket_, shared().authority)) {
  ++shared().connections;
}

client_connection::~client_connection() {
  worker_.leave(this);
  --shared().connections;
  shared().one_ended();
}

task<result<void>> client_connection::log_in(std::string token,
                                             access::action what) {
  if (!shared().serving)
    co_return shared().not_yet();
  if (shared().is_cut_off())
    co_return failure{ec::shutting_down, shared().why_cut_off()};
  if (!caller_->is_checked())
    co_return result<void>{};
  access::credentials shown;
  shown.bearer = token;
  auto known = caller_->identify(shown);
  if (!known && known.error().reason == access::unknown_key) {
    auto has_news = co_await shared().updater->issuers().await_news();
    if (has_news)
      known = caller_->identify(shown);
  }
  if (!known)
    co_return caller_->refuse(what, known.error());
  if (shared().lacks_roles_for(caller_->who()))
    co_return server_shared::stale_roles();
  co_return known;
}

} // namespace eventd::runtime
