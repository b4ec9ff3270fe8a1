// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/resolved_destination.hpp"

/// What a WORKLOAD is asked, and which hosts lead to one.
namespace eventd::actors {

/// The `reason` of the failure if a request is given back because no instance
/// can start.
inline constexpr const char* workload_is_broken = "workload";

/// The most EventTransforms that send to each other. Then the event fails.
inline constexpr size_t transforms_in_row_max = 16;

/// The longest that an instance may take for a request that is not an event.
inline constexpr int64_t proxied_ms_max = 3'600'000;

/// The `reason` of an `ec::unreachable` if nothing listens on the port, so that
/// no server has seen the request.
inline constexpr const char* port_is_closed = "port";
/// The same if the connection has failed in another way, as at the name or TLS.
inline constexpr const char* no_connection = "connection";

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

  /// Returns what it counts for in the limits on waiting requests.
  size_t bytes() const;

  bool is_repeatable() const { return method == "GET" || method == "HEAD"; }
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

/// The workload is being deleted.
struct end_request {};
struct end_answer {};

/// The hosts of the Services that eventd runs. The CONTROLLER of each node
/// keeps them. Threads: any. Blocking: a lock that is held for a look-up.
class served_hosts {
public:
  /// @param domain `--domain`
  explicit served_hosts(const std::string& domain = "example.com")
    : domain_('.' + domain) {}

  /// Returns `--domain` with a dot before it.
  const std::string& domain() const { return domain_; }

  /// @param host in lower case: "hello.default.svc.cluster.local"
  /// @param owner the key of the object that has the host. If a Knative Service
  ///   and a `v1` Service have the same host, the first counts
  void set(const std::string& host, const std::string& owner, served_host to);
  void erase(const std::string& host, const std::string& owner);

  /// Also takes "hello.default.svc", capitals, a dot at the end, and a port.
  std::optional<served_host> find(std::string_view host) const;

  /// The same for an http URL. It is cheap enough to call for each event. A
  /// host below the domain counts only for senders of its own namespace,
  /// because others may mean a real server of that name.
  std::optional<served_host> find_url(std::string_view url,
                                      std::string_view sender = {}) const;

  /// Senders hear only a moment later that a host is gone. Until `sweep` passes
  /// `until_ms`, their events must not go to a server of the same name.
  void linger(const std::string& host, served_host to, int64_t until_ms);
  void sweep(int64_t now_ms);

  /// As `find_url`, but it also returns a host that lingers.
  std::optional<served_host> find_target(std::string_view url,
                                         std::string_view sender = {}) const;

  /// Notes the node to which a workload is bound; 0 if it is bound to none.
  void bind(const std::string& key, uint64_t node);
  uint64_t node_of(const std::string& key) const;

private:
  std::string host_in(std::string_view url, std::string_view sender) const;

  const std::string domain_;
  std::map<std::string, uint64_t> nodes_;
  mutable std::shared_mutex mutex_;
  std::map<std::string, std::map<std::string, served_host>, std::less<>> hosts_;
  std::map<std::string, std::pair<served_host, int64_t>> lingering_;
};

} // namespace eventd::actors
