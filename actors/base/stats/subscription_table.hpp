// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace eventd::actors {

class event_filter; // actors/base/filter/filter.hpp

/// A Subscription, Trigger or Replay for which the default retention waits.
struct log_subscriber {
  std::string uid;
  std::string kind;
  std::string name; ///< As its actor runs: "triggers/billing".
  /// Until it has a cursor, it needs none of the stored events.
  bool starts_at_end = true;
  /// Parses its filter, on any thread. Null, or a null result: it has none.
  std::function<std::shared_ptr<const event_filter>()> filter = nullptr;
};

/// Tells each CHANNEL who subscribes to it. The CONTROLLER fills it from the
/// objects, because a Subscription that does not run needs its events too.
/// Threads: any. Blocking: holds a mutex while it copies one log's list.
class subscription_table {
public:
  using subscriber_ptr = std::shared_ptr<const log_subscriber>;

  /// @param log "namespace/name"
  /// @param key of the subscriber's object
  /// @param subscriber null removes it
  void set(const std::string& log, const std::string& key,
           subscriber_ptr subscriber) {
    std::lock_guard guard{mutex_};
    auto& own = logs_[log];
    auto& known = own.subscribers[key];
    if (subscriber && (!known || known->uid != subscriber->uid))
      own.version = ++last_version_;
    known = std::move(subscriber);
    if (!known)
      own.subscribers.erase(key);
    if (own.subscribers.empty())
      logs_.erase(log);
  }

  std::vector<subscriber_ptr> of(const std::string& log) const {
    std::lock_guard guard{mutex_};
    std::vector<subscriber_ptr> all;
    if (auto own = logs_.find(log); own != logs_.end())
      for (const auto& [key, subscriber] : own->second.subscribers)
        all.push_back(subscriber);
    return all;
  }

  /// Grows when the log gets a new subscriber. It is 0 while there is none.
  uint64_t version_of(const std::string& log) const {
    std::lock_guard guard{mutex_};
    auto own = logs_.find(log);
    return own == logs_.end() ? 0 : own->second.version;
  }

private:
  struct entry {
    std::map<std::string, subscriber_ptr> subscribers;
    uint64_t version = 0;
  };

  mutable std::mutex mutex_;
  std::map<std::string, entry> logs_;
  uint64_t last_version_ = 0;
};

} // namespace eventd::actors
