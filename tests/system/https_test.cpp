// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/base/net/tls_side.hpp"
#include "tests/system/node.hpp"

/// Deliveries to https servers, and through a proxy.
namespace eventd::tests {

namespace {

namespace json = boost::json;

const std::string https_channel = "test/orders";
const std::string accepted = "HTTP/1.1 202 OK\r\nContent-Length: 0\r\n\r\n";

/// A server that notes the request lines and ids of the events that it gets,
/// and gives each the same answer. Create it before the node, which keeps
/// connections.
class noting_server {
public:
  explicit noting_server(std::string answer)
    : answer_(std::move(answer)), server_(repeated(noting())) {}

  /// Speaks TLS, with a certificate from this authority.
  noting_server(std::string answer, const certificate_authority& ca)
    : ca_(ca.ca()),
      side_(std::make_unique<tls_side>(ca.issue({"sink", "IP:127.0.0.1"}))),
      answer_(std::move(answer)), server_(repeated(side_->runs(noting()))) {}

  json::object destination() const {
    return {{"uri", "https://127.0.0.1:" + std::to_string(server_.port())},
            {"CACerts", ca_}};
  }
  std::string url() const { return server_.url(""); }

  std::vector<std::string> ids() { return copy_of(ids_); }
  std::vector<std::string> lines() { return copy_of(lines_); }

private:
  static std::vector<scripted_server::script>
  repeated(const scripted_server::script& x) {
    return std::vector(32, x);
  }

  scripted_server::script noting() {
    return [this](raw_socket& peer) {
      for (;;) {
        auto request = peer.read_request();
        if (request.empty())
          return;
        auto id = request.find("ce-id: ") + 7;
        {
          std::lock_guard guard{mutex_};
          lines_.push_back(request.substr(0, request.find('\r')));
          ids_.push_back(request.substr(id, request.find('\r', id) - id));
        }
        peer.send(answer_);
      }
    };
  }

  std::vector<std::string> copy_of(const std::vector<std::string>& x) {
    std::lock_guard guard{mutex_};
    return x;
  }

  std::string ca_;
  std::unique_ptr<tls_side> side_; ///< Null: without TLS.
  std::string answer_;
  std::mutex mutex_;
  std::vector<std::string> lines_;
  std::vector<std::string> ids_;
  scripted_server server_;
};

/// Creates or changes the Subscription with eventctl, as a user would.
void apply(const eventd_node& node, const json::object& spec) {
  json::object whole{{"apiVersion", "messaging.knative.dev/v1"},
                     {"kind", "Subscription"},
                     {"metadata", {{"name", "shop"}, {"namespace", "test"}}},
                     {"spec", spec}};
  whole["spec"].as_object()["channel"]
    = {{"apiVersion", "messaging.knative.dev/v1"},
       {"kind", "Channel"},
       {"name", "orders"}};
  auto done = eventctl(node, {"apply", "-f", "-"}, json::serialize(whole));
  INFO(done.err);
  REQUIRE(done.code == 0);
}

using ids_t = std::vector<std::string>;

} // namespace

TEST_CASE("an https subscriber, reply address and dead letter sink each get "
          "their events",
          "[system][https]") {
  certificate_authority one{"one"};
  certificate_authority two{"two"};
  certificate_authority three{"three"};
  noting_server subscriber{"HTTP/1.1 200 OK\r\nce-specversion: 1.0\r\n"
                           "ce-id: reply\r\nce-source: /shop\r\n"
                           "ce-type: done\r\nContent-Length: 0\r\n\r\n",
                           one};
  noting_server reply{"HTTP/1.1 400 No\r\nContent-Length: 0\r\n\r\n", two};
  noting_server dead{accepted, three};
  eventd_node node;
  node.create_channel(https_channel);
  apply(node, {{"subscriber", subscriber.destination()},
               {"reply", reply.destination()},
               {"delivery", {{"deadLetterSink", dead.destination()}}}});
  REQUIRE(eventually(
    [&] { return is_followed(node.resource("subscriptions", "test/shop")); }));
  node.publish(https_channel, "e1");
  CHECK(eventually([&] { return dead.ids() == ids_t{"e1"}; }));
  CHECK(reply.ids() == ids_t{"reply"});
  CHECK(subscriber.ids() == ids_t{"e1"});
}

TEST_CASE("a user reads why an https subscriber gets nothing, and mends it",
          "[system][https]") {
  certificate_authority ours{"ours"};
  noting_server subscriber{accepted, ours};
  eventd_node node;
  node.create_channel(https_channel);
  auto to = subscriber.destination();
  to.erase("CACerts");
  apply(node, {{"subscriber", to}});
  REQUIRE(eventually(
    [&] { return is_followed(node.resource("subscriptions", "test/shop")); }));
  node.publish(https_channel, "e1");
  std::string shown;
  CHECK(eventually([&] {
    shown = text_at(node.resource("subscriptions", "test/shop"),
                    "/status/eventd/lastError");
    return shown.find("is not signed by a known CA; set CACerts")
           != std::string::npos;
  }));
  INFO(shown);
  CHECK(subscriber.ids().empty());
  apply(node, {{"subscriber", subscriber.destination()}});
  CHECK(eventually([&] { return subscriber.ids() == ids_t{"e1"}; }));
}

TEST_CASE("a subscriber that only the proxy knows gets its events through it",
          "[system][https]") {
  noting_server proxy{accepted};
  eventd_node node{{"--proxy", proxy.url()}};
  node.create_channel(https_channel);
  node.create_subscription({"shop", https_channel, "http://shop.example/in"});
  node.publish(https_channel, "e1");
  CHECK(eventually([&] { return proxy.ids() == ids_t{"e1"}; }));
  CHECK(proxy.lines() == ids_t{"POST http://shop.example/in HTTP/1.1"});
}

} // namespace eventd::tests
