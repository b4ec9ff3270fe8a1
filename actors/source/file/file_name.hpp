// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

/// Names of files. They are any bytes but a slash and a zero, so they have to
/// be turned into text. Pure.
namespace eventd::actors {

/// Matches as a shell does: `*`, `?`, `[a-z]`. A name that begins with a dot
/// matches only a pattern that does, too.
bool matches(const std::string& pattern, const std::string& name);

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
