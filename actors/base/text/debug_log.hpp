// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include <fmt/core.h>

#include "storage/model/error.hpp"

/// The log levels below `info`. Their lines name objects and reasons, and must
/// never quote a payload, a manifest or a credential. Threads: any.
namespace eventd {

enum class verbosity : uint8_t { normal, debug, trace };

using debug_writer = void (*)(verbosity level, std::string_view line);

// The runtime sets these two.
inline std::atomic<debug_writer> debug_output{nullptr};
inline std::atomic<verbosity> log_verbosity{verbosity::normal};

inline bool is_logged(verbosity level) {
  return log_verbosity.load(std::memory_order_relaxed) >= level;
}

/// A client chooses much of a line, so the rest is cut off.
inline constexpr size_t debug_line_bytes_max = 1'024;

/// Shortens each URL in the text to its scheme and host. The URL of a webhook
/// often has its secret in the path. Pure.
std::string without_url_secrets(std::string_view text);

/// Returns "not_found: there is no channel shop/orders". Pure.
/// @param is_about_document the request had a manifest or a patch. If the
/// detail
///   may quote it, only the field is named.
std::string loggable(const failure& why, bool is_about_document = false);

void write_debug_line(verbosity level, fmt::string_view format,
                      fmt::format_args arguments);

template <class... Ts>
[[gnu::cold, gnu::noinline]] void
log_at(verbosity level, fmt::format_string<const Ts&...> format,
       const Ts&... arguments) {
  write_debug_line(level, format, fmt::make_format_args(arguments...));
}

} // namespace eventd

/// These take the arguments of `fmt::format`. They are macros so that a level
/// that is off costs one branch, and evaluates no argument.
#define EVENTD_DEBUG(...) EVENTD_LOG_AT(::eventd::verbosity::debug, __VA_ARGS__)
#define EVENTD_TRACE(...) EVENTD_LOG_AT(::eventd::verbosity::trace, __VA_ARGS__)
#define EVENTD_LOG_AT(level, ...)                                              \
  (::eventd::is_logged(level) ? ::eventd::log_at(level, __VA_ARGS__) : void())
