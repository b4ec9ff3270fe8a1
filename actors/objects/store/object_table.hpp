// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/object/stored_object.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/store/log_part.hpp"
#include "storage/model/error.hpp"

namespace eventd::limits {

/// The most changes that a node remembers, and the most bytes of old objects
/// that they may hold. A watch that is further behind has to list again.
inline constexpr size_t object_changes_max = 10'000;
inline constexpr size_t object_changes_bytes_max = size_t{16} << 20;

/// The most changes in one answer to a watch.
inline constexpr size_t watched_changes_max = 500;

} // namespace eventd::limits

namespace eventd::actors {

/// One object, with the facts that are needed too often to parse it each time.
struct table_row {
  object_ptr object;
  bool deleting = false; ///< It has a deletionTimestamp.
  bool is_held = false;  ///< It is being deleted, but has finalizers.
  bool implied = false;  ///< A namespace that is in use, but was never created.
  bool not_ready = false; ///< Its condition `Ready` is False or Unknown.
  std::unique_ptr<const log_part> log; ///< Null if the object is not a log.
  std::string follows; ///< The name of a subscription's log, or empty.
};

/// Holds all objects, as far as this node's replica of shard 0 has applied
/// them, and the latest changes. A namespace exists as an object while it is in
/// use, even if nobody has created it. Threads: one.
class object_table {
public:
  object_table();

  // -- changes from the log ---------------------------------------------------

  /// Both return the previous row. Its `object` is null if there was none.
  table_row put(const std::string& key,
                std::shared_ptr<const std::string> document, uint64_t version);
  table_row remove(const std::string& key, uint64_t version);

  /// Call these before and after `put` is called again for all objects.
  /// `end_reload` removes the objects that were not put in between, and forgets
  /// all earlier changes. The version does not advance in between, so a client
  /// that lists or watches meanwhile has to list again afterwards.
  /// @returns the removed rows
  void begin_reload();
  std::vector<table_row> end_reload();
  bool is_reloading() const { return reloading_; }

  // -- one object -------------------------------------------------------------

  const table_row* find(std::string_view key) const;
  /// Like `find`, but returns null if the object is being deleted.
  const table_row* find_live(std::string_view key) const {
    const auto* x = find(key);
    return x && !x->deleting ? x : nullptr;
  }
  /// Returns the live object that a reference names, or null. A Channel also
  /// stands for the kind of channel that its template names.
  const table_row* find_live(const reference& to) const;

  /// Returns the log of this name, or null. If several live objects share the
  /// log, the one with the lowest rank describes it.
  const log_part* find_log(std::string_view namespace_name,
                           std::string_view name) const;
  /// The same, but it also finds a log whose deletion a finalizer holds back.
  /// A log in an engine is left to that engine's tools.
  const log_part* find_readable_log(std::string_view namespace_name,
                                    std::string_view name) const;

  // -- many -------------------------------------------------------------------

  /// Returns the matching objects, sorted by namespace and name. Those before
  /// `what.after` and beyond `what.limit` cost no time.
  object_list page(const object_query& what) const;
  std::vector<object_ptr> list(const object_query& what) const {
    return page(what).objects;
  }

  /// Returns the rows whose keys begin like this, in their order. The span is
  /// valid until the table changes.
  std::span<const table_row* const> rows(std::string_view prefix = {}) const;

  /// Returns the matching changes after `version`; there may be none yet.
  /// @errors `ec::offset_trimmed` if the table has forgotten some of them
  result<object_changes> changes_after(const object_query& what,
                                       uint64_t version) const;

  /// Returns the keys of the objects that refer to this one.
  /// @param prefix of the keys to return
  std::vector<std::string> users_of(std::string_view key,
                                    std::string_view prefix = {},
                                    size_t most = SIZE_MAX) const;
  /// Returns the keys of the objects that this one owns.
  std::vector<std::string> owned_by(std::string_view uid) const;

  /// Returns the number of objects in a namespace: of one kind, or of all.
  size_t count(const resource_kind* kind, std::string_view space) const;
  /// Returns the numbers of each kind that has had objects.
  std::vector<kind_count> kind_counts() const;
  /// Returns the live objects that have an engine or wait for one, by key.
  const std::map<std::string, engine_health>& engines() const {
    return engines_;
  }
  /// Whether there is any object in this namespace.
  bool is_used(std::string_view space) const {
    return spaces_used_.contains(space);
  }

  /// The Raft index of the last change, which is the resourceVersion of a list.
  uint64_t version() const { return version_; }
  size_t size() const { return rows_.size(); }

private:
  using index = std::set<std::pair<std::string, std::string>, std::less<>>;

  table_row set(const std::string& key, table_row row, uint64_t version);
  void leave(const stored_object& x);
  void count_space(const stored_object& x, bool came, uint64_t version);
  void count_kind(const table_row& row, int step);
  void imply_space(std::string_view name, uint64_t version);
  void remember(object_change x);

  std::map<std::string, table_row, std::less<>> rows_;
  /// The same rows in an array, because a map cannot count a range.
  std::vector<const table_row*> sorted_;
  index users_; ///< Pairs of a key, and the key of an object that refers to it.
  /// Pairs of an owner's uid, and the key of an object that it owns.
  index owned_;
  std::map<std::string, size_t, std::less<>> spaces_used_;
  std::map<const resource_kind*, kind_count> kinds_;
  std::map<std::string, engine_health> engines_;
  std::deque<object_change> changes_;
  size_t changes_bytes_ = 0;
  uint64_t forgotten_ = 0; ///< Changes up to this version are forgotten.
  uint64_t version_ = 0;
  uint64_t newest_ = 0; ///< Ahead of `version_` during a reload.
  bool reloading_ = false;
  std::set<std::string, std::less<>> stale_; ///< Not put again yet.
};

/// Whether the object has the kind, namespace and name that the query asks for.
bool matches(const object_query& what, const stored_object& x);

} // namespace eventd::actors
