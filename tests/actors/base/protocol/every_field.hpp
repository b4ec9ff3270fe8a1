// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/pfr.hpp>

#include "actors/base/protocol/group_values.hpp"
#include "actors/base/protocol/interfaces.hpp"

/// Compares messages field by field, and finds fields that a test has not set.
namespace eventd::actors::every_field {

template <class T>
struct is_vector : std::false_type {};
template <class T>
struct is_vector<std::vector<T>> : std::true_type {};

template <class T>
struct is_optional : std::false_type {};
template <class T>
struct is_optional<std::optional<T>> : std::true_type {};

using shared_call = std::shared_ptr<const call_body>;

/// What is compared field by field: our structs, which have no operator==.
template <class T>
inline constexpr bool has_fields = std::is_aggregate_v<T> && std::is_class_v<T>
                                   && !std::is_same_v<T, shared_bytes>;

template <class T>
bool same(const T& x, const T& y);

template <class T, class F, size_t... Is>
bool all_fields(const T& x, const T& y, F f, std::index_sequence<Is...>) {
  return (f(boost::pfr::get<Is>(x), boost::pfr::get<Is>(y)) && ...);
}

template <class T, class F>
bool all_fields(const T& x, const T& y, F f) {
  return all_fields(x, y, f,
                    std::make_index_sequence<boost::pfr::tuple_size_v<T>>{});
}

template <class T>
bool same(const T& x, const T& y) {
  if constexpr (std::is_same_v<T, event_batch>) {
    return x.records() == y.records() && x.size() == y.size()
           && x.first_offset == y.first_offset && x.stored_at == y.stored_at;
  } else if constexpr (std::is_same_v<T, shared_bytes>) {
    return *x.data == *y.data;
  } else if constexpr (std::is_same_v<T, shared_call>) {
    return x && y ? same(*x, *y) : x == y;
  } else if constexpr (std::is_same_v<T, resolved_destination>) {
    return x.index() == y.index();
  } else if constexpr (std::is_same_v<T, replay_spec>) {
    return same<replay_range>(x, y) && x.through == y.through;
  } else if constexpr (is_vector<T>::value) {
    return x.size() == y.size()
           && std::equal(
             x.begin(), x.end(), y.begin(),
             [](const auto& a, const auto& b) { return same(a, b); });
  } else if constexpr (is_optional<T>::value) {
    return x.has_value() == y.has_value() && (!x || same(*x, *y));
  } else if constexpr (has_fields<T>) {
    return all_fields(x, y,
                      [](const auto& a, const auto& b) { return same(a, b); });
  } else {
    return x == y;
  }
}

/// What only this node has is never sent.
template <class T>
inline constexpr bool is_shared = false;
template <class T>
inline constexpr bool is_shared<std::shared_ptr<T>> = true;

/// True where no field of `x`, however deep, is what it is in `T{}`: then a
/// field that `inspect` forgets can not go unseen.
template <class T>
bool fully_set(const T& x, const T& fresh = {}) {
  if constexpr (std::is_same_v<T, event_batch>) {
    return !x.empty() && x.first_offset != log_offset{}
           && x.stored_at != log_time{};
  } else if constexpr (std::is_same_v<T, shared_bytes>) {
    return x.data && !x.data->empty();
  } else if constexpr (std::is_same_v<T, shared_call>
                       || is_optional<T>::value) {
    return x && fully_set(*x);
  } else if constexpr (is_shared<T> || std::is_same_v<T, caf::actor>) {
    return !x;
  } else if constexpr (std::is_same_v<T, resolved_destination>) {
    return x.index() != fresh.index();
  } else if constexpr (std::is_same_v<T, replay_spec>) {
    return fully_set<replay_range>(x) && !x.through.empty();
  } else if constexpr (is_vector<T>::value) {
    return !x.empty() && std::all_of(x.begin(), x.end(), [](const auto& a) {
      return fully_set(a);
    });
  } else if constexpr (has_fields<T>) {
    return all_fields(
      x, fresh, [](const auto& a, const auto& b) { return fully_set(a, b); });
  } else {
    return !(x == fresh);
  }
}

} // namespace eventd::actors::every_field
