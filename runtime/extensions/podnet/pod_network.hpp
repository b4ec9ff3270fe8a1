// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <list>
#include <memory>
#include <vector>

#include "runtime/base/file/file_access.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/extensions/podnet/names.hpp"

namespace eventd::runtime {

/// Serves the sockets that the node has in the network of one container. It
/// answers lookups of neighbours, passes other lookups on, and hands each
/// connection to the gateway. Threads: the context's. Blocking: never.
class pod_network : public std::enable_shared_from_this<pod_network> {
public:
  pod_network(net::io_context& context, neighbours around,
              actors::pod_account account);
  ~pod_network();
  pod_network(const pod_network&) = delete;
  pod_network& operator=(const pod_network&) = delete;

  /// The object lives until `close`.
  /// @param sockets from `setup_inbox::take`
  /// @errors `ec::overloaded`
  result<void> start(std::vector<open_file> sockets);
  void close();

private:
  struct name_relay;

  task<> accept();
  task<> take_queries(name_relay& relay);
  static task<> take_answers(name_relay& relay);
  static task<> end_waits(name_relay& relay);

  net::io_context& context_;
  const neighbours around_;
  const std::shared_ptr<const actors::pod_account> account_;
  pod_names names_;
  tcp_acceptor acceptor_;
  std::list<name_relay> relays_;
};

} // namespace eventd::runtime
