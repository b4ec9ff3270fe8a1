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
#define EVENTD_TRY(...)                                                        \
  __extension__({                                                              \
    EVENTD_LEAVE_ON_ERROR(return, eventd_tried, __VA_ARGS__);                  \
    ::eventd::take_value(eventd_tried);                                        \
  })

/// The same in a coroutine. These two are statements, because GCC cannot
/// compile a `co_await` in a statement expression (its bug 115851).
///
///     EVENTD_CO_ASSIGN(auto page, co_await read_page());
///     EVENTD_CO_TRY(co_await send(page));
#define EVENTD_CO_TRY(...)                                                     \
  do {                                                                         \
    EVENTD_LEAVE_ON_ERROR(co_return, eventd_tried, __VA_ARGS__);               \
  } while (false)

#define EVENTD_CO_ASSIGN(target, ...)                                          \
  EVENTD_CO_ASSIGN_FROM(EVENTD_TRIED_AT(__LINE__), target, __VA_ARGS__)

#define EVENTD_TRIED_AT(line) EVENTD_TRIED_NAME(line)
#define EVENTD_TRIED_NAME(line) eventd_tried_##line

// NOLINTBEGIN(bugprone-macro-parentheses): these are no expressions.
#define EVENTD_CO_ASSIGN_FROM(name, target, ...)                               \
  EVENTD_LEAVE_ON_ERROR(co_return, name, __VA_ARGS__);                         \
  target = std::move(*name)

#define EVENTD_LEAVE_ON_ERROR(keyword, name, ...)                              \
  auto name = (__VA_ARGS__);                                                   \
  if (!name) [[unlikely]]                                                      \
  keyword std::move(name).error()
// NOLINTEND(bugprone-macro-parentheses)

namespace eventd {

/// @pre it has a value
template <class T, class E>
T take_value([[maybe_unused]] boost::system::result<T, E>& done) {
  if constexpr (!std::is_void_v<T>)
    return std::move(*done);
}

} // namespace eventd
