// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/protocol/objects.hpp"
#include "runtime/access/issuer_keys.hpp"
#include "runtime/access/key_files.hpp"

namespace eventd::actors {
class local_tokens;
}

namespace eventd::runtime {

class io_worker;

/// Keeps the node's authority up to date with files, issuers and objects.
/// Threads: that of the worker, after `start`.
class access_keeper {
public:
  explicit access_keeper(io_worker& worker);

  /// Reads and makes the files. Blocks. @errors `ec::invalid_config`
  result<void> open();

  /// Call once the node serves; any thread.
  void start(uint16_t port);
  void close() { issuers_->close(); }

  access::issuer_keys& issuers() { return *issuers_; }

  /// Null: the node checks nobody. Any thread.
  std::shared_ptr<const actors::local_tokens> tokens() const;

private:
  task<> follow_files();
  task<> follow_objects();
  task<result<uint64_t>> load_objects();
  task<> publish_key();
  void take(const actors::stored_object& x, const actors::object_ptr& now);
  void hand_on();
  void report(const result<void>& x, std::string& last);

  io_worker& worker_;
  access::authority& node_;
  access::key_files files_;
  std::optional<access::issuer_keys> issuers_;
  access::policy_parts parts_;
  std::map<std::string, access::token_key> keys_;
  bool has_new_parts_ = false;
  bool has_new_keys_ = false;
  bool is_publishing_ = false;
  std::string file_problem_;
  std::string key_problem_;
};

} // namespace eventd::runtime
