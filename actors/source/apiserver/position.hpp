// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/source/plan.hpp"

namespace eventd::actors {

/// What happened to an object.
enum class change_type : uint8_t { add, update, remove };

/// The fields of an API object that a position needs.
struct seen_object {
  /// Its name, or "NAMESPACE/NAME" if the reader watches all namespaces.
  std::string key;
  std::string uid;
  std::string version;    ///< `metadata.resourceVersion`
  int64_t created_ms = 0; ///< ms since 1970
};

/// How far a watch of the Kubernetes API has come. A watch that was away for
/// too long has to list all objects again. This class then finds out which
/// objects are new, which have changed, and which are gone.
class watch_position {
public:
  /// The limit for the names and uids of known objects. Beyond it, the position
  /// forgets them all. The reader then misses deletions after a long absence,
  /// and tells new objects from changed ones by their creation time.
  static constexpr size_t known_bytes_max = size_t{64} << 10;

  /// @param reader the prefix of its marks
  /// @param needs_names whether to remember which objects exist
  watch_position(std::string reader, bool needs_names,
                 const source_marks& marks);

  /// All changes up to this `resourceVersion` are known. It is empty if the
  /// watch has never begun.
  const std::string& version() const { return version_; }

  /// Whether the reader has to list the objects before it can watch them.
  bool needs_list() const;

  /// Call this when the API has gone back to an earlier version. The next list
  /// counts each known object as changed, because versions no longer show which
  /// of them are the same.
  void rewind();

  /// Forgets an object that exists, but is not wanted any more.
  void ignore(const seen_object& object);

  // -- a list, in the order of the keys ---------------------------------------

  void begin_list();

  /// What has happened to an object of the list.
  struct difference {
    std::optional<change_type> change; ///< None if it has not changed.
    /// The uid of an earlier object with this name, which is gone.
    std::string replaced;
  };
  difference compare(const seen_object& object) const;
  /// Records that the reader has emitted the events for this object.
  /// @param list_version the `resourceVersion` of the list
  void pass(const seen_object& object, const std::string& list_version);

  /// Whether the reader can skip the rest of the list: it reads the list only
  /// to learn the names, and there are too many to remember.
  bool has_enough() const {
    return version_.empty() && needs_names_ && !found_.is_complete;
  }

  /// Returns the objects that are gone, with the last version in which they
  /// existed. Call this after the last object of a list.
  std::vector<seen_object> gone() const;
  /// Records that the reader has emitted the deletion of this object.
  void drop(const seen_object& object);
  /// Records that the reader has emitted all events of the list.
  void end_list(const std::string& list_version, int64_t now_ms);

  // -- a watch ----------------------------------------------------------------

  void take(change_type change, const seen_object& object, int64_t now_ms);
  /// Records that nothing else has happened up to this version.
  void skip_to(const std::string& version, int64_t now_ms);

  /// Returns the marks that have changed since the last call.
  source_marks take_marks() { return std::exchange(marks_, {}); }
  /// Removes a mark.
  void drop_mark(const std::string& name) { marks_[name] = ""; }

  /// Whether the mark belongs to this reader.
  static bool owns(std::string_view reader, std::string_view mark);

private:
  /// Uids of objects by their keys.
  struct object_names {
    std::map<std::string, std::string, std::less<>> uids;
    size_t bytes = 0;
    bool is_complete = false; ///< If false, `uids` is empty.

    bool has_room(const seen_object& object) const {
      return bytes + object.key.size() + object.uid.size() <= known_bytes_max;
    }
    void put(const seen_object& object);
    void drop(std::string_view key);
  };

  void know(object_names now);
  void learn(const seen_object& object);
  void mark_version();

  std::string reader_;
  bool needs_names_;
  std::string version_;
  int64_t time_ms_ = 0; ///< When `version_` was reached, in ms since 1970.
  object_names known_;
  // These describe the current list, or the one that a restart interrupted.
  object_names found_;
  std::string passed_key_;     ///< The last key whose events were emitted.
  std::string passed_version_; ///< The version of the list at that time.
  source_marks marks_;         ///< Changed since the last `take_marks`.
};

/// Whether `a` is a later `resourceVersion` than `b`. Both are decimal numbers
/// of any length.
bool is_later_version(std::string_view a, std::string_view b);

} // namespace eventd::actors
