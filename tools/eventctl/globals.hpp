// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/model/error.hpp"
#include "tools/client/http_client.hpp"
#include "tools/client/names.hpp"
#include "tools/client/server_flags.hpp"

namespace eventd::eventctl {

enum class output_format : uint8_t { table, wide, json, yaml, name };

constexpr bool is_table(output_format x) {
  return x == output_format::table || x == output_format::wide;
}

/// Flags that every command understands.
struct globals {
  tools::server_flags flags = {};
  result<tools::chosen_server> server = {}; ///< What `flags` stand for.
  tools::name_scope scope = {};
  std::string output = {}; ///< As typed: an `output_format` or empty.
  bool no_color = false;
  /// The words after "--" as they were typed. CLI11 would split "[a,b]".
  std::vector<std::string> last_words = {};
};

/// Opens no connection yet. A signal ends its calls, whatever `how` says.
/// @errors as `tools::choose_server`
result<tools::http_client> client_of(const globals& x,
                                     tools::client_options how = {});

/// As `tools::find_group`, with the server and the namespace of the flags.
result<tools::object_ref> group_named(const globals& x,
                                      const std::string& text);

/// A group exists only while it has members or a Group object, so a typo looks
/// like an empty group. Call this for an empty one; it warns if it has neither.
void warn_of_unknown_group(tools::http_client& server,
                           const tools::object_ref& group);

/// Returns the path of a member in the HTTP API.
/// @errors `ec::invalid_config`; for a wrong id it names `flag`
result<std::string> member_path(const tools::object_ref& group,
                                const std::string& id, const char* flag);

/// What `-o` says; without it a table on a terminal, else JSON.
output_format format_of(const globals& x);

/// Whether stdout takes colours: a terminal, and neither NO_COLOR nor
/// `--no-color` is set.
bool colors_of(const globals& x);

/// Call it before printing a secret, because a shell usually creates a file
/// that everybody can read.
void make_stdout_private();

} // namespace eventd::eventctl
