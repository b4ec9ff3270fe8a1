// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

/// Names of files. They are any bytes but a slash and a zero, so they have to
/// be turned into text. Pure.
namespace eventd::actors {

/// Matches as a shell does: `*`, `?`, `[a-z]`. A name that begins with a dot
/// matches only a pattern that does, too.
bool matches(const std::string& pattern, const std::string& name);

/// The names that a log may have had before rotation gave it, or its copy, this
/// name. "app.log" is among those of "app.log.1", "app.log-20260102",
/// "app.log~" and "app.1.log". "job1.log" is not among those of "job10.log".
std::vector<std::string> names_before_rotation(std::string_view name);

/// True if `name` is `log` with a number or a date behind it or before its
/// extension, as "app.log.1" and "app.1.log" are for "app.log".
bool is_numbered(std::string_view name, std::string_view log);

/// "app.log.1" for "app.log.1.gz". Other names stay as they are.
std::string_view without_compression(std::string_view name);

/// The name as a part of a URL: "a b.txt" is "a%20b.txt".
std::string to_url_part(std::string_view name);

/// The name that `part` was made of.
std::string from_url_part(std::string_view part);

/// What the user sees: the name itself, or `to_url_part` of it if it is not
/// clean text.
std::string shown_name(const std::string& name);

/// "file:///srv/in/a%20b.txt"
std::string file_url(const std::string& path);

/// 16 hex digits for some texts: the same for the same ones, in their order.
std::string short_digest(std::initializer_list<std::string_view> texts);

} // namespace eventd::actors
