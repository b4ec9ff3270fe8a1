// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the drivers of engines get from their node.

#include <netinet/in.h>

#include <atomic>
#include <cstring>

#include <caf/scoped_actor.hpp>

#include "runtime/base/net/target_guard.hpp"
#include "runtime/base/text/yaml.hpp"
#include "runtime/node/node.hpp"

namespace eventd::runtime {

namespace {

result<void> check_engine_target(const target_guard& guard,
                                 const std::string& host,
                                 const sockaddr& address, bool has_tls) {
  boost::asio::ip::tcp::endpoint at;
  auto size = address.sa_family == AF_INET6 ? sizeof(sockaddr_in6)
                                            : sizeof(sockaddr_in);
  std::memcpy(at.data(), &address, size);
  http_url url{host, at.port(), {}, "/", has_tls};
  url.authority = url.key();
  auto reason = guard.problem_at(url, at.address());
  if (reason.empty())
    return {};
  // The guard records the reason, and names the server as if it spoke HTTP.
  auto why = guard.refuse(url, reason);
  why.detail.erase(0, why.detail.find(url.authority));
  why.reason = "Forbidden";
  return why;
}

/// Has HOST make a call, and collects the pieces if it is a stream.
result<actors::http_reply> call_and_wait(caf::actor_system& system,
                                         const actors::host_actor& host,
                                         actors::http_call call) {
  constexpr size_t body_bytes_max = size_t{16} << 20;
  static std::atomic<uint64_t> calls;
  auto reader = "engine/" + std::to_string(++calls);
  caf::scoped_actor self{system, true};
  auto ask = [&](actors::host_request what) {
    result<actors::http_reply> made;
    self
      ->request(host, caf::infinite, actors::atom::call_v, reader,
                std::move(what))
      .receive(
        [&](actors::host_answer& x) {
          made = std::get<actors::http_reply>(std::move(x));
        },
        [&](const caf::error& why) { made = from_caf(why); });
    return made;
  };
  actors::next_piece more{call.timeout_ms};
  auto made = ask(std::move(call));
  while (made && !made->is_last) {
    auto piece = made->body.size() <= body_bytes_max
                   ? ask(more)
                   : failure{ec::payload_too_large, "the answer is too large"};
    if (!piece) {
      caf::anon_send(host, actors::atom::stop_v, reader);
      return piece;
    }
    made->body += piece->body;
    made->is_last = piece->is_last;
  }
  return made;
}

result<boost::json::object> parse_engine_settings(std::string_view text) {
  auto all = parse_manifests(text);
  if (!all)
    return failure{ec::invalid_resource,
                   "it is not valid YAML at " + all.error().field};
  if (all->empty())
    return boost::json::object{};
  if (!all->front().is_object())
    return failure{ec::invalid_resource, "it must have keys, such as url"};
  return all->front().get_object();
}

} // namespace

void node::make_engines() {
  settings_.engines.parse_settings = parse_engine_settings;
  engine::driver_wiring wiring;
  if (!settings_.kafka_compression.empty())
    wiring.kafka_codec = settings_.kafka_compression;
  else if (!settings_.compresses())
    wiring.kafka_codec = "none";
  wiring.check_target
    = [guard = gateway_->authority().targets()](
        const std::string& host, const sockaddr& address, bool has_tls) {
        return guard ? check_engine_target(*guard, host, address, has_tls)
                     : result<void>{};
      };
  // No driver is made before the CONTROLLER runs, which needs HOST.
  wiring.call = [this](actors::http_call call) {
    return call_and_wait(*system_, host_->handle(), std::move(call));
  };
  engines_ = std::make_shared<engine::engine_hub>(std::move(wiring));
}

} // namespace eventd::runtime
