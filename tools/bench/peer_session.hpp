// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/bench/peer_dialect.hpp"

namespace eventd::bench {

/// eventd's own protocol over WebSocket, without compression. `name` is a
/// channel, or for calls a group. It finds fields by their names alone, so that
/// it needs much less time for a message than the server does.
class session_dialect final : public peer_dialect {
public:
  session_dialect(std::string name, traffic kind);

  std::string hello() override;
  /// The channel has to exist, so this only sends a ping.
  std::string prepare() override;
  void append_publish(std::string& out, std::string_view event) override;
  std::string follow() override;

private:
  result<void> take_one(std::string_view& input, peer_news& news) override;
  result<void> take_upgrade(std::string_view& input);
  result<void> note(std::string_view message, peer_news& news);

  std::string name_;
  traffic kind_;
  bool is_upgraded_ = false;
  uint64_t last_id_ = 0;
  std::string data_; ///< Of the last call.
  std::string text_;
};

} // namespace eventd::bench
