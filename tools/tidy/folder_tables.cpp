// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <map>
#include <set>
#include <string>

#include "tools/tidy/rules.hpp"

namespace eventd::tidy {

namespace {

/// The rows of all tables whose first column is "folder", by that column.
using folder_rows = std::map<std::string, std::string_view, std::less<>>;

folder_rows rows_in(std::string_view readme) {
  folder_rows rows;
  auto is_in_table = false;
  for (auto line : lines_of(readme)) {
    is_in_table = line.starts_with("| folder |")
                  || (is_in_table && line.starts_with('|'));
    if (is_in_table && line.starts_with("| `"))
      rows.emplace(line.substr(3, line.find('`', 3) - 3), line);
  }
  return rows;
}

/// Returns the folders below `top` that its README must name.
std::set<std::string> folders_below(const tree& files, const std::string& top) {
  std::set<std::string> folders;
  for (const auto& [path, text] : files) {
    if (!path.starts_with(top))
      continue;
    auto first = path.find('/', top.size());
    if (first == path.npos)
      continue;
    folders.insert(path.substr(top.size(), first - top.size()));
    if (auto second = path.find('/', first + 1);
        second != path.npos && is_source(path))
      folders.insert(path.substr(top.size(), second - top.size()));
  }
  return folders;
}

bool is_named(const folder_rows& rows, const std::string& folder) {
  auto inner = rows.lower_bound(folder + '/');
  if (rows.contains(folder)
      || (inner != rows.end() && inner->first.starts_with(folder + '/')))
    return true;
  auto parent = rows.find(folder_of(folder));
  return parent != rows.end()
         && parent->second.find('`' + folder.substr(folder.find('/') + 1) + '`')
              != std::string_view::npos;
}

} // namespace

findings check_tables(const tree& files) {
  findings found;
  for (const std::string top : {"storage/", "actors/", "runtime/", "tools/"}) {
    auto readme = files.find(top + "README.md");
    if (readme == files.end())
      continue;
    auto rows = rows_in(readme->second);
    for (const auto& [folder, row] : rows)
      if (!has_path(files, top + folder))
        found.push_back(
          {"table", readme->first, 0, folder + " does not exist"});
    for (const auto& folder : folders_below(files, top))
      if (!is_named(rows, folder))
        found.push_back({"table", readme->first, 0, "it lacks " + folder});
  }
  return found;
}

} // namespace eventd::tidy
