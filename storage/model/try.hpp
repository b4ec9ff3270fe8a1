// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <type_traits>
#include <utility>

#include "storage/model/error.hpp"

/// Returns from the function if a `result` is a failure, and otherwise yields
/// its value:
///
///     auto document = EVENTD_TRY(parse_document(text));
///     EVENTD_TRY(check(document));
///
/// Use it as a whole statement or initialiser, so that its return is easy to
/// see.
#define EVENTD_TRY(...) EVENTD_TRY_WITH(return, __VA_ARGS__)

/// The same in a coroutine, where C++ needs another keyword.
#define EVENTD_CO_TRY(...) EVENTD_TRY_WITH(co_return, __VA_ARGS__)

// NOLINTBEGIN(bugprone-macro-parentheses): `keyword` is no expression.
#define EVENTD_TRY_WITH(keyword, ...)                                          \
  __extension__({                                                              \
    auto eventd_tried = (__VA_ARGS__);                                         \
    if (!eventd_tried) [[unlikely]]                                            \
      keyword std::move(eventd_tried).error();                                 \
    ::eventd::take_value(eventd_tried);                                        \
  })
// NOLINTEND(bugprone-macro-parentheses)

namespace eventd {

/// @pre it has a value
template <class T, class E>
T take_value([[maybe_unused]] boost::system::result<T, E>& done) {
  if constexpr (!std::is_void_v<T>)
    return std::move(*done);
}

} // namespace eventd
