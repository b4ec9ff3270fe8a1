// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/extensions/queue/binding_change.hpp"

namespace eventd::limits {

/// A bind writes the object while that has fewer bindings and bytes than these.
/// Further bindings get rows.
inline constexpr size_t listed_bindings_max = 32;
inline constexpr size_t listed_bindings_bytes_max = size_t{16} << 10;

/// The rows of one namespace, and of all. Each takes about 1 KiB of memory on
/// every node, and a large one counts as several. Further binds are refused.
inline constexpr size_t namespace_binding_rows_max = 150'000;
inline constexpr size_t binding_rows_max = 300'000;

/// Taps leave so many of both to others.
inline constexpr size_t binding_rows_reserve = 100'000;

} // namespace eventd::limits

namespace eventd::actors {

/// The leader's writes for a bind or unbind. There may be none.
struct binding_writes {
  std::string new_row = {}; ///< Its key. Its text is the body of the request.
  std::vector<std::string> spare_rows = {};
  std::optional<object_request> patch = {};
};

/// The bindings that shard 0 stores one by one, beside the object of their
/// queue or exchange (decision 47). A row is in the routing table while that
/// object exists. Threads: one.
class binding_rows {
public:
  explicit binding_rows(topology& routes) : routes_(routes) {}

  /// Whether a key of shard 0 is that of a row, and not of an object.
  static bool is_row(std::string_view key);

  // -- changes from the log, in any order -------------------------------------

  /// @returns false if the text cannot be read
  bool put(const std::string& key, std::string_view text, uint64_t version);
  void remove(const std::string& key, uint64_t version);

  /// As `topology::replace`. The rows come and go with their object.
  void replace(const target_ptr& before, const target_ptr& after);

  /// `end_reload` removes the rows that were not put again in between.
  void begin_reload() { ++reloads_; }
  void end_reload();

  // -- for readers ------------------------------------------------------------

  size_t count_of(const route_target& x) const { return routes_.rows_of(x); }

  /// Whether it has rows, and a manifest could hold all its bindings.
  bool are_shown(const route_target& x) const;

  /// Returns a version of the object as users see it: with the rows in its list
  /// of bindings, if they are shown.
  object_ptr shown(const route_target& x, const object_ptr& version);

  /// Returns the names of the exchanges in the rows of an object.
  std::vector<std::string> exchanges_of(std::string_view uid) const;

  // -- for the leader ---------------------------------------------------------

  /// @param all_know_rows whether all members speak `feature::binding_rows`
  /// @pre `binding_verb_of(request)`
  /// @errors `ec::invalid_resource` for a bad binding, or beyond a limit
  result<binding_writes> plan(const route_target& to,
                              const object_request& request,
                              bool all_know_rows) const;

  /// Reverses `shown` for a document that a user has edited: takes the rows out
  /// of its list. Returns the keys of the rows that the user has left out.
  /// @pre `are_shown(x)`
  std::vector<std::string> take_out(const route_target& x,
                                    json::object& document) const;

  /// Whether its rows have changed since the object was written.
  bool are_newer_than(const route_target& x) const;

  /// Returns the keys of some rows whose queue or exchange is gone.
  std::vector<std::string> orphans(size_t most) const;
  bool has_orphans(std::string_view uid) const {
    return orphaned_.contains(uid);
  }

private:
  struct row {
    binding_ptr binding;
    uint64_t version = 0;
    size_t bytes = 0;
    uint64_t reload = 0; ///< The last one that has put it.
  };

  /// The rows of one object. There is at least one.
  struct row_group {
    std::map<std::string, row> rows;         ///< By key.
    std::map<std::string, size_t> exchanges; ///< With their numbers of rows.
    size_t bytes = 0;
    uint64_t version = 0; ///< Of the last change.
    object_ptr shown;     ///< For the newest version, or null.
  };

  const row_group* group_of(std::string_view uid) const;
  void count(std::string_view key, row_group& group, const row& x, int step);
  result<void> check_room(const route_target& to, size_t weight) const;

  topology& routes_;
  std::map<std::string, row_group, std::less<>> groups_; ///< By uid.
  std::set<std::string, std::less<>> orphaned_;          ///< Uids.
  std::map<std::string, size_t> weights_;                ///< By namespace.
  size_t weight_ = 0;
  uint64_t reloads_ = 0;
};

} // namespace eventd::actors
