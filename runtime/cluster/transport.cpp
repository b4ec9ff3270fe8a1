// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/transport.hpp"

#include <map>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "runtime/base/net/file_watch.hpp"
#include "runtime/base/threads/io_loop.hpp"
#include "runtime/base/threads/thread_setup.hpp"
#include "runtime/cluster/acceptor.hpp"
#include "runtime/cluster/dialer.hpp"
#include "runtime/cluster/link_context.hpp"
#include "runtime/cluster/tls.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime {

struct cluster_transport::impl {
  explicit impl(transport_options options)
    : context(std::move(options)), acceptor(context),
      work(context.io.get_executor()) {
    context.dial_now = [this](uint64_t node) {
      std::lock_guard lock{mutex};
      if (auto found = dialers.find(node); found != dialers.end())
        found->second->dial_now();
    };
  }

  result<void> open_tls(const tls_files& files) {
    file_changes changes;
    const file_changes::texts paths{files.cert, files.key, files.ca};
    // Notes the content first, so that no change is missed. `load_tls` reports
    // the errors.
    std::ignore
      = changes.follow(paths, [](const auto&) { return result<void>{}; });
    auto first = load_tls(files);
    if (!first)
      return first.error();
    context.tls = tls = *first;
    trusts_itself = check_own_certificate(tls.get()).has_value();
    watch.emplace("the cluster's certificates", [=, this]() mutable {
      return changes.follow(paths, [&](const auto&) { return renew(files); });
    });
    return {};
  }

  /// Threads: that of `watch`.
  result<void> renew(const tls_files& files) {
    auto next = load_tls(files);
    if (!next)
      return next.error();
    auto accepted = check_own_certificate(next->get());
    if (!accepted && trusts_itself)
      return accepted;
    trusts_itself = accepted.has_value();
    net::post(context.io, [this, made = *next] {
      std::lock_guard lock{mutex};
      context.tls = tls = made;
      acceptor.check_trust();
      for (const auto& [node, each] : dialers)
        each->check_trust();
    });
    return {};
  }

  /// False if the file of authorities lists only those of the other nodes.
  bool trusts_itself = false;
  link_context context;
  link_acceptor acceptor;
  std::optional<net::executor_work_guard<io_executor>> work;
  std::thread thread;

  mutable std::mutex mutex; ///< Of what follows.
  std::map<uint64_t, std::shared_ptr<dialer>> dialers;
  bool stopped = false;
  std::shared_ptr<SSL_CTX> tls;

  std::optional<file_watch> watch; ///< Ends first, because it uses the rest.
};

cluster_transport::cluster_transport(std::unique_ptr<impl> x)
  : impl_(std::move(x)) {}

result<std::unique_ptr<cluster_transport>>
cluster_transport::start(transport_options options) {
  const auto& on = options.on;
  EVENTD_ASSERT(options.node != 0 && options.timeout_ms > 0);
  EVENTD_ASSERT(on.own && on.admit && on.connected && on.disconnected
                && on.heard && on.unheard && on.received && on.refused
                && on.warn);
  tls_files files{options.tls_cert, options.tls_key, options.tls_ca};
  auto x = std::make_unique<impl>(std::move(options));
  if (!files.empty())
    if (auto done = x->open_tls(files); !done)
      return done.error();
  if (auto opened = x->acceptor.open(); !opened)
    return opened.error();
  x->acceptor.start();
  x->thread = std::thread{[&io = x->context.io] {
    prepare_for_crash();
    run_io_loop(io);
  }};
  return std::unique_ptr<cluster_transport>{
    new cluster_transport{std::move(x)}};
}

cluster_transport::~cluster_transport() {
  stop();
}

uint16_t cluster_transport::port() const {
  return impl_->acceptor.port();
}

std::shared_ptr<SSL_CTX> cluster_transport::tls() const {
  std::lock_guard lock{impl_->mutex};
  return impl_->tls;
}

void cluster_transport::set_peers(std::vector<peer_address> peers) {
  std::map<uint64_t, peer_address> wanted;
  for (auto& peer : peers)
    if (peer.node != impl_->context.options.node)
      wanted[peer.node] = std::move(peer);
  std::lock_guard lock{impl_->mutex};
  if (impl_->stopped)
    return;
  auto& io = impl_->context.io;
  auto& dialers = impl_->dialers;
  std::erase_if(dialers, [&](const auto& entry) {
    const auto& [node, old] = entry;
    auto found = wanted.find(node);
    if (found != wanted.end() && found->second == old->peer())
      return false;
    net::post(io, [old = old] { old->close(); });
    return true;
  });
  for (auto& [node, peer] : wanted) {
    auto& place = dialers[node];
    if (place)
      continue;
    place = std::make_shared<dialer>(impl_->context, peer);
    net::post(io, [added = place] { added->start(); });
  }
}

bool cluster_transport::send(uint64_t node,
                             std::shared_ptr<const std::string> message) {
  std::lock_guard lock{impl_->mutex};
  auto found = impl_->dialers.find(node);
  return found != impl_->dialers.end()
         && found->second->send(std::move(message));
}

bool cluster_transport::send_control(
  uint64_t node, std::shared_ptr<const std::string> message) {
  std::lock_guard lock{impl_->mutex};
  auto found = impl_->dialers.find(node);
  return found != impl_->dialers.end()
         && found->second->send_control(std::move(message));
}

size_t cluster_transport::queued_bytes(uint64_t node) const {
  std::lock_guard lock{impl_->mutex};
  auto found = impl_->dialers.find(node);
  return found == impl_->dialers.end() ? 0 : found->second->queued_bytes();
}

void cluster_transport::stop() {
  std::map<uint64_t, std::shared_ptr<dialer>> dialers;
  {
    std::lock_guard lock{impl_->mutex};
    if (std::exchange(impl_->stopped, true))
      return;
    dialers.swap(impl_->dialers);
  }
  impl_->watch.reset();
  net::post(impl_->context.io, [x = impl_.get(), &dialers] {
    x->acceptor.close();
    for (const auto& [node, each] : dialers)
      each->close();
    x->work.reset();
  });
  impl_->thread.join();
}

} // namespace eventd::runtime
