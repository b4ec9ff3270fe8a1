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

/// An object of the API, as far as a position needs to know it.
struct seen_object {
  /// Its name; after "NAMESPACE/", if all namespaces are watched.
  std::string key;
  std::string uid;
  std::string version;    ///< `metadata.resourceVersion`
  int64_t created_ms = 0; ///< ms since 1970
};

/// How far a watch of the Kubernetes API has come. A watch that was away for
/// too long has to list all objects again. Then this finds out what was missed:
/// which objects are new, which have changed, and which are gone.
class watch_position {
public:
  /// What the names and uids of known objects may take. Past it, none are
  /// known: then nobody notices what is gone after a long absence, and an
  /// object is new if it was created since.
  static constexpr size_t known_bytes_max = size_t{64} << 10;

  /// @param lane what its marks begin with
  /// @param needs_names does it matter which objects there are?
  watch_position(std::string lane, bool needs_names, const source_marks& marks);

  /// All changes up to this `resourceVersion` are known. Empty: the watch has
  /// never begun.
  const std::string& version() const { return version_; }

  /// Does only a list tell where the watch can begin?
  bool needs_list() const;

  /// The API has other versions now. The next list counts each known object as
  /// changed, because nothing tells which of them are still the same.
  void rewind();

  /// Forgets an object that exists, but is not wanted any more.
  void ignore(const seen_object& x);

  // -- a list, in the order of the keys ---------------------------------------

  void begin_list();

  /// What is new about an object of the list.
  struct news {
    std::optional<change_type> change; ///< None: it is known as it is.
    /// Uid of an earlier object with this name, which is gone.
    std::string replaced;
  };
  news compare(const seen_object& x) const;
  /// The object is done: what was new about it is told.
  /// @param list_version `resourceVersion` of the list
  void pass(const seen_object& x, const std::string& list_version);

  /// Is the rest of the list of no use? It is, if the list is only read to know
  /// the objects, and there are too many.
  bool has_enough() const {
    return version_.empty() && needs_names_ && !found_.is_complete;
  }

  /// After the last object of a list: the objects that are gone, with the
  /// version in which they were still there.
  std::vector<seen_object> gone() const;
  /// It is told that this object is gone.
  void drop(const seen_object& x);
  /// All that is new in the list is told.
  void end_list(const std::string& list_version, int64_t now_ms);

  // -- a watch ----------------------------------------------------------------

  void take(change_type change, const seen_object& x, int64_t now_ms);
  /// Nothing else has happened up to this version.
  void skip_to(const std::string& version, int64_t now_ms);

  /// The marks that have changed since this was last asked.
  source_marks take_marks() { return std::exchange(marks_, {}); }
  /// This mark belongs to nobody.
  void drop_mark(const std::string& name) { marks_[name] = ""; }

  /// Is the mark one of this lane?
  static bool owns(std::string_view lane, std::string_view mark);

private:
  /// Uids of objects by their keys.
  struct object_names {
    std::map<std::string, std::string, std::less<>> uids;
    size_t bytes = 0;
    bool is_complete = false; ///< Else it is empty.

    bool has_room(const seen_object& x) const {
      return bytes + x.key.size() + x.uid.size() <= known_bytes_max;
    }
    void put(const seen_object& x);
    void drop(std::string_view key);
  };

  void know(object_names now);
  void learn(const seen_object& x);
  void mark_version();

  std::string lane_;
  bool needs_names_;
  std::string version_;
  int64_t time_ms_ = 0; ///< When that was the version. ms since 1970
  object_names known_;
  // Of a list that is being read, or was when the lane ended:
  object_names found_;
  std::string passed_key_;     ///< All up to this key are told…
  std::string passed_version_; ///< …as they were in this version.
  source_marks marks_;         ///< Those that have changed.
};

/// Is `a` a later `resourceVersion` than `b`? They are decimal numbers of any
/// length.
bool is_later_version(std::string_view a, std::string_view b);

} // namespace eventd::actors
