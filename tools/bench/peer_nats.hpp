// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "tools/bench/peer_dialect.hpp"

namespace eventd::bench {

/// One message of a NATS server to its client.
struct nats_message {
  std::string_view verb = {};    ///< "MSG", "HMSG", "PING", "+OK"…
  std::string_view words = {};   ///< What else stands in the line.
  std::string_view subject = {}; ///< Of MSG and HMSG, as those below.
  std::string_view sid = {};     ///< The subscription.
  std::string_view reply = {};   ///< Where a MSG wants its answer.
  std::string_view headers = {};
  std::string_view payload = {};
};

/// Reads one message from the begin of `input`, and removes it there.
/// @returns none where it is not whole yet
/// @errors `ec::io_error`: a MSG without its counts. Pure.
result<std::optional<nats_message>> parse_nats(std::string_view& input);

/// Reads one message. Returns it if it has a payload, and handles all others.
/// @errors as `parse_nats`, and the server's `-ERR`
result<std::optional<nats_message>> take_nats_payload(std::string_view& input,
                                                      peer_news& news);

/// NATS JetStream: a stream on files, publishes with acknowledgement, and a
/// consumer that the server pushes to, without acknowledgement.
class nats_dialect final : public peer_dialect {
public:
  /// `inbox` is the connection's own: what comes has subjects below it.
  nats_dialect(std::string stream, std::string inbox, size_t replicas = 1);

  std::string hello() override;
  std::string prepare() override;
  void append_publish(std::string& out, std::string_view event) override;
  std::string follow() override;

private:
  result<void> take_one(std::string_view& input, peer_news& news) override;
  result<void> note_payload(const nats_message& message, peer_news& news) const;
  std::string call(std::string_view what, std::string_view answer,
                   std::string_view body) const;

  std::string stream_;
  std::string inbox_;
  size_t replicas_;
  std::string publish_head_; ///< PUB up to the event's length.
};

/// NATS without JetStream: nothing is stored, and no event is acknowledged.
/// Calls are requests to a queue group.
class core_nats_dialect final : public peer_dialect {
public:
  core_nats_dialect(std::string subject, std::string inbox, traffic kind);

  std::string hello() override;
  std::string prepare() override { return "PING\r\n"; }
  void append_publish(std::string& out, std::string_view event) override;
  std::string follow() override;

private:
  result<void> take_one(std::string_view& input, peer_news& news) override;

  std::string subject_;
  std::string inbox_;
  traffic kind_;
  uint64_t calls_ = 0;
  std::string data_; ///< Of the last call.
};

} // namespace eventd::bench
