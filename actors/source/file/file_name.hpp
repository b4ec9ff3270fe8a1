// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

/// Helpers for file names. A name can have any byte except a slash and NUL, so
/// it has to be escaped before it can be used as text. Pure.
namespace eventd::actors {

/// Matches as a shell does: `*`, `?`, `[a-z]`. A name that begins with a dot
/// matches only a pattern that does, too.
bool matches(const std::string& pattern, const std::string& name);

/// Returns the possible original names of a log that was rotated or copied to
/// `name`. "app.log" is among the results for "app.log.1", "app.log-20260102",
/// "app.log~" and "app.1.log". "job1.log" is not among those for "job10.log".
std::vector<std::string> names_before_rotation(std::string_view name);

/// True if `name` is `log` plus a number or a date, at the end or before the
/// extension. For "app.log", both "app.log.1" and "app.1.log" qualify.
bool is_numbered(std::string_view name, std::string_view log);

/// Returns "app.log.1" for "app.log.1.gz". Other names stay as they are.
std::string_view without_compression(std::string_view name);

/// Escapes the name for a URL: "a b.txt" becomes "a%20b.txt".
std::string to_url_part(std::string_view name);

/// Reverses `to_url_part`.
std::string from_url_part(std::string_view part);

/// Returns the name as the user sees it. It is escaped with `to_url_part` only
/// if it is not clean text.
std::string shown_name(const std::string& name);

/// Returns a URL such as "file:///srv/in/a%20b.txt".
std::string file_url(const std::string& path);

/// Returns 16 hex digits that depend only on the texts and their order.
std::string short_digest(std::initializer_list<std::string_view> texts);

} // namespace eventd::actors
