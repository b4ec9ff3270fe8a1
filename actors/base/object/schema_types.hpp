// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <array>

#include "actors/base/object/schema.hpp"

/// Schemas that hold their own fields or words, so that one declaration is
/// enough. They point into themselves, and cannot be copied.
namespace eventd::actors {

/// An object with these fields, and no others.
template <size_t N>
class object_schema : public schema {
public:
  constexpr explicit object_schema(const field (&all)[N])
    : all_(std::to_array(all)) {
    type = value_type::object;
    fields = all_;
  }

  /// The fields of `first`, and then `more`.
  constexpr object_schema(const schema& first,
                          std::initializer_list<field> more) {
    std::ranges::copy(more, std::ranges::copy(first.fields, all_.begin()).out);
    type = value_type::object;
    fields = all_;
  }

  object_schema(const object_schema&) = delete;

private:
  std::array<field, N> all_{};
};

template <size_t M, size_t N>
object_schema(const object_schema<M>&, const field (&)[N])
  -> object_schema<M + N>;

/// An object that may have other fields, too.
template <size_t N>
struct open_schema : object_schema<N> {
  constexpr explicit open_schema(const field (&all)[N])
    : object_schema<N>(all) {
    this->is_open = true;
  }
};

/// A text that must be one of these words.
template <size_t N>
class word_schema : public schema {
public:
  constexpr explicit word_schema(const std::string_view (&all)[N])
    : all_(std::to_array(all)) {
    type = value_type::text;
    words = all_;
  }

  word_schema(const word_schema&) = delete;

private:
  std::array<std::string_view, N> all_;
};

} // namespace eventd::actors
