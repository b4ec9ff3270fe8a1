// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <vector>

#include <nats/nats.h>

#include "runtime/extensions/engine/driver.hpp"

namespace eventd::runtime::engine::nats {

struct destroyer {
  void operator()(natsConnection* x) const { natsConnection_Destroy(x); }
  void operator()(natsMsg* x) const { natsMsg_Destroy(x); }
  void operator()(natsOptions* x) const { natsOptions_Destroy(x); }
  void operator()(natsSubscription* x) const { natsSubscription_Destroy(x); }
};

using connection_ptr = std::unique_ptr<natsConnection, destroyer>;
using message_ptr = std::unique_ptr<natsMsg, destroyer>;

/// Connects to one server after the other. libnats can reconnect by itself, but
/// it would then send a message late, hide why it fails, and give up on a wrong
/// password. Threads: one.
class dialer {
public:
  explicit dialer(actors::engine_access access);

  /// Returns after how many attempts every server has had its turn.
  size_t size() const { return servers_.size(); }

  /// Tries the next server. Blocks for a few seconds at most.
  result<connection_ptr> dial();

  /// Remembers the other servers that this one has named.
  void learn(natsConnection* from);

private:
  struct server {
    std::string address; ///< "host:port"
    std::string host;    ///< What its certificate must name.
    std::string user;    ///< A token, if there is no password.
    std::string password;
    bool has_tls = false;
  };

  natsStatus set_login(natsOptions* options, const server& x);

  actors::engine_access access_;
  std::string jwt_;
  std::string seed_;
  std::string addresses_; ///< For errors. It has no passwords.
  std::vector<server> servers_;
  size_t configured_ = 0; ///< The servers after these were discovered.
  size_t next_ = 0;
};

} // namespace eventd::runtime::engine::nats
