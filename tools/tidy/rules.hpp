// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "tools/tidy/tree.hpp"

namespace eventd::tidy {

/// One place where the project leaves a rule.
struct finding {
  std::string rule; ///< "layer", "length"…: what `exceptions.txt` names.
  std::string path; ///< From the root.
  size_t line = 0;  ///< From 1; 0: the file as a whole.
  std::string what; ///< One sentence.
};

using findings = std::vector<finding>;

/// The caps. A person can hold this much at a time.
inline constexpr size_t file_lines_max = 400;
/// A class is harder to read in pieces, so its file may be longer, and so may
/// its test.
inline constexpr size_t class_file_lines_max = 1500;
inline constexpr size_t function_lines_max = 60;
inline constexpr size_t line_columns_max = 80;

/// Rule "layer": a source includes only what `layers` allows its folder, and of
/// ours only what exists, by its path from the root. The folders of each level
/// have an order and include only earlier ones, so there is no cycle. An
/// extension is closed to all folders that `layers` does not let in by name.
findings check_layers(const tree& files, std::string_view layers);

/// Rules "length" (lines of a file), "function" (lines of a function, from its
/// name to its brace) and "width" (columns of a line, in code points). A file
/// is that of a class if at least half of its code belongs to that class.
findings check_shape(const tree& files);

/// Rule "await": an expression with `co_await` has no `?:`, `&&` or `||`.
findings check_awaits(const tree& files);

/// Rule "licence": two lines on top of each source say whose it is.
findings check_licence(const tree& files);

/// Rule "listed": the nearest CMakeLists.txt names each source, or its folder.
findings check_listed(const tree& files);

/// Rule "test": a C++ test reaches each header of storage, actors and runtime.
/// It has the header's path, or includes the header, or reaches a neighbour in
/// the same folder that uses it. A header without a source may be used from any
/// folder. The rule does not measure how much of the code runs.
findings check_tests(const tree& files);

/// Rule "table": the README of a top folder other than `tests` has a row for
/// each of its folders or their subfolders, and for no other. A subfolder that
/// has C++ needs a row, or its name in the row of its parent.
findings check_tables(const tree& files);

/// Rule "link": relative links of Markdown files lead to a file or folder.
findings check_links(const tree& files);

/// Rule "example": a fenced block of a Markdown file that follows the line
/// `<!-- example: PATH -->` stands in that file, word for word.
findings check_examples(const tree& files);

/// Rules "todo" (a task in a text has an issue number) and "home" (no path of
/// somebody's home folder).
findings check_words(const tree& files);

/// All of the above, less what `exceptions` names ("rule path: reason" a line).
/// A path that ends with '/' means the files of that folder. An exception is a
/// finding itself if it is not needed, or has no reason. The reason for the
/// rule "test" is a list of other tests, which must exist.
findings check_all(const tree& files, std::string_view layers,
                   std::string_view exceptions);

} // namespace eventd::tidy
