// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/kind/kind.hpp"
#include "actors/object/stored_object.hpp"
#include "actors/protocol/objects.hpp"
#include "storage/model/error.hpp"

namespace eventd::limits {

/// Changes that a node remembers, and bytes of the objects that only they hold.
/// A watch that is further behind has to list again.
inline constexpr size_t object_changes_max = 10'000;
inline constexpr size_t object_changes_bytes_max = size_t{16} << 20;

/// Changes in one answer to a watch.
inline constexpr size_t watched_changes_max = 500;

} // namespace eventd::limits

namespace eventd::actors {

/// What an object of the role `log` says of its log.
struct log_part {
  channel_info info;
  bool opened = false; ///< Its shard has applied `open_channel`.
  uint8_t rank = 0;    ///< Of its kind.
  channel_settings settings;
  delivery_fields delivery; ///< Inherited by its Subscriptions.
};

/// One object, and what is asked of it so often that it is not parsed again.
struct table_row {
  object_ptr object;
  bool deleting = false;               ///< It has a deletionTimestamp.
  bool implied = false;                ///< A namespace in use that nobody made.
  std::unique_ptr<const log_part> log; ///< Null: it is none.
};

/// All objects as this node's replica of shard 0 has applied them, and the last
/// changes. A namespace is an object as long as it is in use, also if nobody
/// made one. Threads: one.
class object_table {
public:
  object_table();

  // -- what the log says ------------------------------------------------------

  /// Both answer what was there before; its `object` is null: nothing.
  table_row put(const std::string& key,
                std::shared_ptr<const std::string> document, uint64_t version);
  table_row remove(const std::string& key, uint64_t version);

  /// Around all objects being told again. What is not told in between is gone.
  /// No change before it is remembered. The version stands still in between, so
  /// whoever lists or watches meanwhile has to list again afterwards.
  /// @returns what is gone
  void begin_reload();
  std::vector<table_row> end_reload();
  bool is_reloading() const { return reloading_; }

  // -- one object -------------------------------------------------------------

  const table_row* find(std::string_view key) const;
  /// The same, unless it is being deleted.
  const table_row* find_live(std::string_view key) const;
  /// The live object that a reference names.
  const table_row* find_live(const reference& to) const;

  /// The log of this name, as the leading one of its live objects describes it;
  /// null: there is none.
  const log_part* find_log(std::string_view namespace_name,
                           std::string_view name) const;

  // -- many -------------------------------------------------------------------

  /// By namespace and name.
  std::vector<object_ptr> list(const object_query& what) const;

  /// The changes after `version` that match; none: there are none yet.
  /// @errors `ec::offset_trimmed`: some of them are forgotten
  result<object_changes> changes_after(const object_query& what,
                                       uint64_t version) const;

  /// Keys of the objects that refer to this one.
  std::vector<std::string> users_of(std::string_view key) const;
  /// Keys of the objects that this one owns.
  std::vector<std::string> owned_by(std::string_view uid) const;

  /// Whether there is any object in this namespace.
  bool is_used(std::string_view space) const {
    return spaces_used_.contains(space);
  }

  /// Raft index of the last change: the resourceVersion of a list.
  uint64_t version() const { return version_; }
  size_t size() const { return rows_.size(); }
  const std::map<std::string, table_row, std::less<>>& rows() const {
    return rows_;
  }

private:
  using index = std::set<std::pair<std::string, std::string>, std::less<>>;

  table_row set(const std::string& key, table_row row, uint64_t version);
  void leave(const stored_object& x);
  void count_space(const stored_object& x, bool came, uint64_t version);
  void imply_space(std::string_view name, uint64_t version);
  void remember(object_change x);

  const resource_kind* spaces_ = nullptr; ///< The kind of namespaces, if any.
  std::map<std::string, table_row, std::less<>> rows_;
  index users_; ///< Key of an object, key of one that refers to it.
  index owned_; ///< Uid of an object, key of one that it owns.
  std::map<std::string, size_t, std::less<>> spaces_used_;
  std::deque<object_change> changes_;
  size_t changes_bytes_ = 0;
  uint64_t forgotten_ = 0; ///< Changes up to here are not remembered.
  uint64_t version_ = 0;
  uint64_t newest_ = 0; ///< Ahead of `version_` during a reload.
  bool reloading_ = false;
  std::set<std::string, std::less<>> stale_; ///< Not told again yet.
};

/// Do the names match? Of a query for another kind: no.
bool matches(const object_query& what, const stored_object& x);

} // namespace eventd::actors
