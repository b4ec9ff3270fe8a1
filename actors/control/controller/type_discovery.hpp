// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/control/runner/core.hpp"

namespace eventd::actors {

/// The most EventTypes that eventd creates for one Broker, so that a publisher
/// cannot fill the store. Further types get none, and the node logs that.
inline constexpr size_t discovered_types_max = 500;

/// No position is stored. After a start or a change of the leader, reading
/// begins this many events before the end.
inline constexpr uint64_t discovery_look_back = 10'000;

/// Creates EventTypes for the Brokers that ask for them, if this node leads
/// their shard. It reads their logs as any reader does, so a publisher never
/// waits for it.
class type_discovery {
public:
  explicit type_discovery(controller_core& core) : core_(core) {}

  /// An object has changed: it may be a Broker or an EventType.
  void changed(const stored_object& x);

  /// Call it once a second. It also repeats whatever has failed.
  void tick();

private:
  struct watched {
    json::object broker;
    channel_info log;
    std::optional<log_offset> next;
    /// Types that have their EventType; at most `discovered_types_max`.
    std::set<std::string, std::less<>> known;
    ec refusal = ec::none; ///< The last one that was logged.
    bool busy = false;     ///< A request is in progress.
    bool full = false;
    bool ended = false;
  };
  using watched_ptr = std::shared_ptr<watched>;

  template <class T, class Actor, class... Ts>
  void ask(const watched_ptr& x, std::function<void(const T&)> then,
           const Actor& whom, Ts... what);
  std::vector<watched_ptr> all_watched() const;
  void begin(const watched_ptr& x, const channel_actor& log);
  void read(const watched_ptr& x, const channel_actor& log);
  void look(const watched_ptr& x, const channel_actor& log,
            const read_result& found);
  bool is_new(watched& x, std::string_view type) const;
  void create(const watched_ptr& x, const channel_actor& log,
              const event_view& event);

  controller_core& core_;
  /// By key. A Broker in an engine has one for each partition.
  std::map<std::string, std::vector<watched_ptr>> brokers_;
};

/// Whether it is an EventType that was created for a Broker that is gone. The
/// node that saw the type may learn of the deletion too late.
bool is_stray_type(const object_table& table, const resource_kind& kind,
                   const json::object& document);

} // namespace eventd::actors
