// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "actors/kind/queues/queues.hpp"

namespace eventd::limits {

/// No routing key has more words, but a CC header or the type of an event can.
/// A topic exchange then ignores the words in the middle.
inline constexpr size_t topic_words_max = 256;

} // namespace eventd::limits

namespace eventd::actors {

struct route_destination; // actors/extensions/queue/topology.hpp

/// Finds the bindings of one exchange that match a message.
///
/// Each binding has a path of words: those of its topic pattern, or the headers
/// that it wants. The paths are sorted, so those with a common prefix lie
/// together, as in a trie. A search follows only the prefixes that fit the
/// message, and each of them once. Pure.
class route_index {
public:
  /// Where a path leads, and by how many bindings.
  using destinations = std::map<const route_destination*, size_t>;

  struct matches {
    boost::container::small_vector<const destinations*, 4> paths;
    size_t steps = 0; ///< How many words of paths the search has read.
  };

  explicit route_index(exchange_type type) : type_(type) {}

  exchange_type type() const { return type_; }

  void add(const queue_binding& binding, const route_destination* to);
  /// @pre it was added
  void remove(const queue_binding& binding, const route_destination* to);

  /// Returns each matching path once. In a topic pattern, "*" is one word, and
  /// "#" any number of words.
  matches find(std::span<const std::string_view> keys,
               const json::object& headers) const;

private:
  class search;

  std::vector<std::string> paths_of(const queue_binding& binding) const;

  exchange_type type_;
  std::map<std::string, destinations, std::less<>> paths_;
};

} // namespace eventd::actors
