// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/gateway.hpp"

#include <algorithm>
#include <ctime>
#include <future>
#include <utility>

#include <boost/asio/post.hpp>
#include <openssl/crypto.h>

#include "actors/base/filter/characters.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "actors/source/ping/zone_clock.hpp"
#include "runtime/base/file/file_access.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/base/threads/thread_setup.hpp"
#include "runtime/extensions/serving/routes.hpp"
#include "runtime/gateway/access/access_updater.hpp"
#include "runtime/gateway/delivery/delivery_switch.hpp"
#include "runtime/gateway/server/worker.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// What is cut ends at once; only a name lookup may hang longer.
constexpr std::chrono::milliseconds quiet_timeout{1'000};

/// A member handles an event as it does a call, so both need the same right.
access::action delivering_to(std::string_view key) {
  if (auto to = actors::group_target_of(key))
    return access::on_group("create", "calls", to->group);
  return access::on_events("create", key);
}

access::action delivering_to(const actors::served_host& x) {
  return {"create", x.group, x.resource(), "proxy", x.namespace_name, x.name};
}

/// Libraries read these files when they first need them, which would be on an
/// I/O thread.
void preload_system_files() {
  ::tzset();
  OPENSSL_init_crypto(OPENSSL_INIT_LOAD_CONFIG, nullptr);
  actors::cesql::change_case("a", true);
  actors::zone_clock::load_all();
}

} // namespace

gateway::gateway(server_options options) : shared_(std::move(options)) {}

result<std::unique_ptr<gateway>> gateway::start(caf::actor_system& system,
                                                server_options options) {
  EVENTD_ASSERT(options.stats && options.wall_ms && options.mono_us);
  preload_system_files();
  auto n_workers = std::max(options.io_threads, 1U);
  std::unique_ptr<gateway> self{new gateway(std::move(options))};
  EVENTD_TRY(self->open_checks());
  std::vector<io_worker*> peers;
  std::vector<actors::dispatcher_actor> dispatchers;
  for (unsigned i = 0; i < n_workers; ++i) {
    self->workers_.push_back(
      std::make_unique<io_worker>(system, self->shared_));
    peers.push_back(self->workers_.back().get());
    dispatchers.push_back(peers.back()->bus().asks().dispatcher());
  }
  self->dispatcher_ = make_delivery_switch(system, std::move(dispatchers));
  const auto& x = self->shared_.options;
  for (const auto& spec : x.listeners) {
    auto& made
      = *self->listeners_.emplace_back(std::make_unique<listener>(spec, peers));
    EVENTD_TRY(made.open());
    for (auto& url : spec.protocol->urls_of(made.here(), spec.kind))
      self->shared_.own_urls.push_back(std::move(url));
  }
  if (x.access.tls || x.access.checks_callers || x.access.has_amqp) {
    self->updater_ = std::make_unique<access_updater>(
      peers[0]->bus(), self->shared_.authority, self->shared_.answers,
      access_updater::options{x.data_dir, x.listeners[0].host, x.web.public_url,
                              x.node_id, x.proxy});
    self->shared_.updater = self->updater_.get();
    EVENTD_TRY(self->updater_->open());
  }
  if (!x.web.public_url.empty())
    self->shared_.own_urls.push_back(x.web.public_url);
  for (auto* worker : peers)
    self->threads_.emplace_back([worker] {
      set_up_thread("eventd.io");
      worker->run();
    });
  return self;
}

/// Comes before the workers, whose clients use the guard.
result<void> gateway::open_checks() {
  const auto& x = shared_.options.access;
  auto allowed = EVENTD_TRY(read_host_patterns("allow-target", x.targets));
  if (x.checks_targets)
    shared_.authority.guard_targets(std::move(allowed));
  if (!x.checks_callers && !x.checks_targets && !x.expects_passwords
      && x.audit_dir.empty())
    return {};
  return shared_.authority.audit.open(
    x.audit_dir.empty() ? shared_.options.data_dir + "/audit" : x.audit_dir);
}

listener* gateway::first_of(listener_kind kind) const {
  auto found = std::ranges::find(listeners_, kind, &listener::kind);
  return found == listeners_.end() ? nullptr : found->get();
}

void gateway::stop_listening() {
  net::post(workers_[0]->context(), [this] {
    for (auto& x : listeners_)
      x->close();
    if (updater_)
      updater_->close();
  });
}

gateway::~gateway() {
  stop();
  std::lock_guard guard{lifetime_->mutex};
  lifetime_->has_ended = true;
}

void gateway::hold(const std::string& why) {
  {
    std::lock_guard guard{shared_.mutex};
    shared_.waits_for = why;
  }
  listen();
}

void gateway::serve(bus_wiring wiring) {
  shared_.wiring = std::move(wiring);
  if (updater_)
    updater_->start(port());
  shared_.serving = true;
  for (auto& worker : workers_)
    worker->bus().start();
  listen();
}

void gateway::listen() {
  if (std::exchange(listens_, true))
    return;
  net::post(workers_[0]->context(), [this] {
    for (auto& x : listeners_)
      x->start();
  });
}

template <class Target>
std::function<result<void>(std::string_view, const Target&)>
gateway::delivery_check() {
  return [this, life = lifetime_](std::string_view namespace_name,
                                  const Target& to) -> result<void> {
    std::shared_lock guard{life->mutex};
    if (life->has_ended)
      return node_stops();
    auto& node = shared_.authority;
    result<void> allowed;
    if (node.options.config.checks_callers)
      allowed = node.check_delivery(namespace_name, delivering_to(to));
    if (!allowed && allowed.error() == ec::forbidden)
      node.refused_delivery(namespace_name, delivering_to(to));
    if (allowed && !shared_.serving)
      return failure{ec::overloaded, "the node does not know its channels yet"};
    return allowed;
  };
}

actors::channel_sender_wiring
gateway::sender_wiring(actors::directory_actor directory) {
  return {std::move(directory), dispatcher(), shared_.own_urls,
          delivery_check<std::string_view>()};
}

std::function<result<void>(std::string_view, const actors::served_host&)>
gateway::service_check() {
  return delivery_check<actors::served_host>();
}

std::function<std::string(const std::string&, const std::string&, bool)>
gateway::sink_urls(const std::string& own_url) const {
  auto inside = own_url;
  if (const auto* x = first_of(listener_kind::containers))
    inside = origin_of(false, "host.containers.internal", x->here().port());
  return [own_url, inside, tokens = shared_.sinks](
           const std::string& namespace_name, const std::string& target,
           bool for_container) {
    return (for_container ? inside : own_url) + std::string{sink_path}
           + "?access_token=" + tokens.sign({namespace_name, target});
  };
}

void gateway::serve_pod(open_file socket, pod_call call) {
  if (has_stopped_)
    return;
  net::post(workers_[0]->context(), [this, socket = std::move(socket),
                                     call = std::move(call)]() mutable {
    first_of(listener_kind::containers)
      ->take(std::move(socket), std::move(call));
  });
}

uint16_t gateway::port() const {
  return listeners_.front()->here().port();
}

uint16_t gateway::plain_port() const {
  return first_of(listener_kind::plain)->here().port();
}

std::shared_ptr<const actors::local_tokens> gateway::tokens() const {
  return updater_ ? updater_->tokens() : nullptr;
}

bool gateway::wait_until_quiet(std::chrono::milliseconds max_wait,
                               bool with_pods) {
  std::unique_lock lock{shared_.mutex};
  return shared_.changed.wait_for(lock, max_wait, [&] {
    return shared_.is_quiet() && !(with_pods && shared_.pod_connections > 0);
  });
}

std::chrono::seconds gateway::announce_stop() {
  shared_.stopping = true;
  auto is_balanced = shared_.mono_us() < shared_.balanced_until_us;
  return std::chrono::seconds(
    is_balanced ? shared_.options.bounds.shutdown_delay_s : 0);
}

void gateway::rest() {
  using std::chrono::milliseconds, std::chrono::steady_clock;
  shared_.resting = true;
  auto end = steady_clock::now() + milliseconds(actors::call_rest_ms_max);
  while (steady_clock::now() < end
         && (shared_.open_calls > 0
             || shared_.options.mono_us() / 1'000 < shared_.jobs_end_ms))
    std::this_thread::sleep_for(milliseconds(5));
}

bool gateway::drain(std::chrono::milliseconds max_wait) {
  shared_.stopping = shared_.draining = true;
  stop_listening();
  for (auto& worker : workers_)
    net::post(worker->context(), [x = worker.get()] { x->drain(); });
  return wait_until_quiet(max_wait, false);
}

void gateway::pass_second() {
  for (auto& worker : workers_) {
    std::promise<void> passed;
    net::post(worker->context(), [&] {
      worker->pass_second();
      passed.set_value();
    });
    passed.get_future().wait();
  }
}

void gateway::stop() {
  if (threads_.empty())
    return;
  has_stopped_ = true;
  shared_.stopping = shared_.draining = true;
  stop_listening();
  for (auto& worker : workers_)
    net::post(worker->context(), [x = worker.get()] { x->stop(); });
  wait_until_quiet(quiet_timeout, true);
  // `stop` of every worker came before: the handlers run in their order.
  for (auto& worker : workers_)
    net::post(worker->context(), [x = worker.get()] { x->context().stop(); });
  for (auto& thread : threads_)
    thread.join();
  threads_.clear();
  shared_.pool->stop(); // Its jobs use what belongs to the workers.
  shared_.authority.passwords.stop();
}

} // namespace eventd::runtime
