// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>

#include "actors/protocol/messages.hpp"

/// What a WORKLOAD is asked. Send it to the GROUP PROXY, untyped, which finds
/// the WORKLOAD on any node. `key` is the key of the workload's object. The
/// structs travel as text: see named_fields.hpp.
///
///     deliver, delivery_request   -> delivery_outcome
///     hook, key, proxied_request  -> proxied_answer
///     read, key, log_request      -> log_answer
///     stop, key, ""               -> "", once its instances have ended
///
/// All can fail with `not_leader`, and may then be repeated. `deliver` and
/// `hook` fail with `no_responders` if no instance has had room for some
/// seconds; no instance has seen the request then. `hook` can also fail with
/// `unreachable`, `timeout` and `overloaded`, and `read` with `not_found`.
namespace eventd::actors {

/// The `field` of the failure if a request is given back because no instance
/// can start.
inline constexpr const char* workload_is_broken = "workload";

/// The longest that an instance may take for a request that is not an event.
inline constexpr int64_t proxied_ms_max = 3'600'000;

/// The `field` of an `ec::unreachable` if nothing listens on the port, so that
/// no server has seen the request.
inline constexpr const char* port_is_closed = "port";
/// The same if the connection has failed in another way, as at the name or TLS.
inline constexpr const char* no_connection = "connection";

/// A `delivery_request` loses its `secrets` on the way to another node, so they
/// travel among its headers.
void pack_secrets(delivery_request& x);
void unpack_secrets(delivery_request& x);

struct http_header {
  std::string name;
  std::string value;
};

/// A request to the host of a Service.
struct proxied_request {
  std::string method;
  std::string target; ///< The path and the query.
  /// Without those that concern one connection, and without Content-Length.
  std::vector<http_header> headers;
  std::string body;
};

struct proxied_answer {
  uint32_t status = 0;
  std::vector<http_header> headers; ///< As the instance has sent them.
  std::string body;
};

/// Asks for the output of a Pod's process.
struct log_request {
  std::string pod;
  bool previous = false; ///< Of the process before the last restart.
  /// The `next` of the last answer. 0 asks for the start, and only then do
  /// `tail` and `since_ms` count.
  uint64_t from = 0;
  bool has_tail = false;
  uint64_t tail = 0;
  uint64_t since_ms = 0; ///< Since 1970.
  bool timestamps = false;
  uint64_t wait_ms = 0; ///< If there is nothing new. At most 10 000.
};

struct log_answer {
  std::string text;
  uint64_t next = 0;
  bool is_ended = false; ///< The process has ended, and nothing follows.
};

void each_field(auto& f, http_header& x) {
  f("name", x.name);
  f("value", x.value);
}

void each_field(auto& f, proxied_request& x) {
  f("method", x.method);
  f("target", x.target);
  f("header", x.headers);
  f("body", x.body);
}

void each_field(auto& f, proxied_answer& x) {
  f("status", x.status);
  f("header", x.headers);
  f("body", x.body);
}

void each_field(auto& f, log_request& x) {
  f("pod", x.pod);
  f("previous", x.previous);
  f("from", x.from);
  f("tails", x.has_tail);
  f("tail", x.tail);
  f("since", x.since_ms);
  f("timestamps", x.timestamps);
  f("wait", x.wait_ms);
}

void each_field(auto& f, log_answer& x) {
  f("text", x.text);
  f("next", x.next);
  f("ended", x.is_ended);
}

/// Where a host leads.
struct served_host {
  std::string key; ///< Of the workload.
  std::string namespace_name;
  std::string name;       ///< Of the Service or JobSink that has the host.
  std::string_view group; ///< The API group of that object.
  bool is_job = false;    ///< Only its own Subscription may send to it.
};

/// The hosts of the Services that eventd runs. The CONTROLLER of each node
/// keeps them. Threads: any. Blocking: a lock that is held for a look-up.
class served_hosts {
public:
  /// @param host in lower case: "hello.default.svc.cluster.local"
  /// @param owner the key of the object that has the host. If a Knative Service
  ///   and a `v1` Service have the same host, the first counts
  void set(const std::string& host, const std::string& owner, served_host to);
  void erase(const std::string& host, const std::string& owner);

  /// Also takes "hello.default.svc", capitals, a dot at the end, and a port.
  std::optional<served_host> find(std::string_view host) const;

  /// The same for an http URL. It is cheap enough to call for each event.
  std::optional<served_host> find_url(std::string_view url) const;

  /// Senders hear only a moment later that a host is gone. Until `sweep` passes
  /// `until_ms`, their events must not go to a server of the same name.
  void linger(const std::string& host, served_host to, int64_t until_ms);
  void sweep(int64_t now_ms);

  /// As `find_url`, but it also returns a host that lingers.
  std::optional<served_host> find_target(std::string_view url) const;

  /// Notes the node to which a workload is bound; 0 if it is bound to none.
  void bind(const std::string& key, uint64_t node);
  uint64_t node_of(const std::string& key) const;

private:
  std::map<std::string, uint64_t> nodes_;
  mutable std::shared_mutex mutex_;
  std::map<std::string, std::map<std::string, served_host>, std::less<>> hosts_;
  std::map<std::string, std::pair<served_host, int64_t>> lingering_;
};

} // namespace eventd::actors
