// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/base/protocol/objects.hpp"
#include "runtime/gateway/access/issuer_keys.hpp"
#include "runtime/gateway/access/key_files.hpp"

namespace eventd::actors {
class local_tokens;
}

namespace eventd::runtime {

class bus;

/// Keeps the node's authority up to date with files, issuers and objects.
/// Threads: that of the bus, after `start`.
class access_updater {
public:
  struct options {
    std::string data_dir;
    std::string host; ///< On which the node listens.
    std::string public_url;
    uint64_t node_id = 1;
    proxy_config proxy; ///< For requests to issuers.
  };

  /// @param answers bounds what issuers may send
  access_updater(bus& on, access::authority& node, byte_budget& answers,
                 options settings);

  /// Reads the key files, and creates those that are missing. It blocks.
  /// @errors `ec::invalid_config`
  result<void> open();

  /// Call it when the node serves. It blocks while it writes the
  /// administrator's files. Threads: any.
  void start(uint16_t port);
  void close() { issuers_->close(); }

  access::issuer_keys& issuers() { return *issuers_; }

  /// Returns null if the node does not check callers. Threads: any.
  std::shared_ptr<const actors::local_tokens> tokens() const;

private:
  bool has_files() const;
  task<> pass_seconds();
  task<> follow_objects();
  task<> follow_changes(uint64_t version);
  task<result<uint64_t>> load_objects();
  task<> publish_key();
  void take(const actors::stored_object& x, const actors::object_ptr& now);
  void apply();

  bus& bus_;
  access::authority& node_;
  byte_budget& answers_;
  const options settings_;
  access::key_files files_;
  std::optional<access::issuer_keys> issuers_;
  access::policy_parts parts_;
  std::map<std::string, access::token_key> keys_;
  bool has_new_parts_ = false;
  bool has_new_keys_ = false;
  bool is_publishing_ = false;
  std::string key_problem_;
  std::optional<file_watch> watch_; ///< After `start`, only it uses `files_`.
};

} // namespace eventd::runtime
