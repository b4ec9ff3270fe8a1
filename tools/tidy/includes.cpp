// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <sstream>

#include "tools/tidy/rules.hpp"

namespace eventd::tidy {

namespace {

/// Folder to the words it may include.
using layer_map = std::map<std::string, std::vector<std::string>, std::less<>>;

layer_map parse_layers(std::string_view text) {
  layer_map layers;
  for (auto line : lines_of(text)) {
    line = line.substr(0, line.find('#'));
    auto colon = line.find(':');
    if (colon == std::string_view::npos)
      continue;
    std::istringstream words{std::string{line.substr(colon + 1)}};
    auto& allowed = layers[std::string{line.substr(0, colon)}];
    for (std::string word; words >> word;)
      allowed.push_back(word);
  }
  return layers;
}

/// "caf" covers <caf/actor.hpp>, "simdjson" covers <simdjson.h>, and
/// "boost/system" covers <boost/system/result.hpp> but not <boost/asio.hpp>.
bool covers(std::string_view word, std::string_view path) {
  if (!path.starts_with(word))
    return false;
  auto rest = path.substr(word.size());
  return rest.empty() || rest.front() == '/' || rest.front() == '.';
}

struct include {
  std::string_view path;
  bool ours = false; ///< Written with quotes.
};

std::optional<include> parse_include(std::string_view line) {
  constexpr std::string_view directive = "#include ";
  if (!line.starts_with(directive))
    return {};
  line.remove_prefix(directive.size());
  if (line.empty() || (line.front() != '<' && line.front() != '"'))
    return {};
  auto ours = line.front() == '"';
  auto end = line.find(ours ? '"' : '>', 1);
  if (end == std::string_view::npos)
    return {};
  return include{line.substr(1, end - 1), ours};
}

/// <vector> and <cstdint>: no folder and no ending. C has its own.
bool is_standard(std::string_view path, bool in_c) {
  constexpr std::string_view c_headers = " assert.h errno.h inttypes.h limits.h"
                                         " stdarg.h stdbool.h stddef.h stdint.h"
                                         " stdio.h stdlib.h string.h ";
  if (in_c)
    return c_headers.find(" " + std::string{path} + " ")
           != std::string_view::npos;
  return path.find_first_of("/.") == std::string_view::npos;
}

/// <unistd.h>, <sys/socket.h>: what the operating system brings.
bool is_posix(std::string_view path) {
  constexpr std::string_view names
    = " dirent.h dlfcn.h fcntl.h fnmatch.h grp.h iconv.h ifaddrs.h netdb.h"
      " poll.h pthread.h pwd.h sched.h"
      " signal.h spawn.h termios.h threads.h unistd.h ";
  return path.starts_with("sys/") || path.starts_with("net/")
         || path.starts_with("netinet/") || path.starts_with("arpa/")
         || path.starts_with("linux/")
         || names.find(" " + std::string{path} + " ") != std::string_view::npos;
}

bool is_in_extension(std::string_view path) {
  return (std::string{path} + '/').find("/extensions/") != std::string::npos;
}

/// Whether the source, or a folder that it lies in, may include the path. From
/// outside, only a word that names an extension opens one.
bool allowed(const layer_map& layers, std::string_view source,
             const include& wanted) {
  auto path = wanted.path;
  auto is_closed = is_in_extension(path) && !is_in_extension(source);
  auto found = false;
  for (const auto& [layer, words] : layers) {
    if (!covers(layer, source))
      continue;
    found = found || (wanted.ours && !is_closed && covers(layer, path));
    for (std::string_view word : words) {
      if (word.starts_with('-') && covers(word.substr(1), path))
        return false;
      if (!is_closed || is_in_extension(word))
        found |= word == "posix" ? is_posix(path) : covers(word, path);
    }
  }
  return found;
}

/// Returns the folder in `parent` that holds the file, or "." if `parent`
/// itself does.
std::string child_of(std::string_view parent, std::string_view path) {
  path.remove_prefix(parent.size() + 1);
  auto slash = path.find('/');
  return slash == path.npos ? "." : std::string{path.substr(0, slash)};
}

/// Returns where a file stands in the line "parent/*". None if there is no such
/// line, or if the line lacks its folder.
std::optional<size_t> rank_of(const layer_map& layers, std::string_view parent,
                              std::string_view path) {
  auto order = layers.find(std::string{parent} + "/*");
  if (order == layers.end())
    return {};
  auto child = child_of(parent, path);
  const auto& names = order->second;
  auto found = std::ranges::find_if(names, [&](const std::string& peers) {
    return ('|' + peers + '|').find('|' + child + '|') != std::string::npos;
  });
  if (found == names.end() && child != ".")
    return {};
  return static_cast<size_t>(found - names.begin());
}

/// Once a top folder has an order, each folder below it needs a place.
bool lacks_rank(const layer_map& layers, std::string_view path) {
  if (!layers.contains(std::string{path.substr(0, path.find('/'))} + "/*"))
    return false;
  for (auto parent = folder_of(folder_of(path)); !parent.empty();
       parent = folder_of(parent))
    if (!rank_of(layers, parent, path))
      return true;
  return false;
}

/// Compares two files in the deepest folder that holds both.
std::string offence_of_order(const layer_map& layers, std::string_view source,
                             const std::string& included) {
  if (auto own_line = layers.find(source);
      own_line != layers.end()
      && std::ranges::count(own_line->second, included) > 0)
    return {};
  auto parent = folder_of(source);
  while (!parent.empty() && !included.starts_with(std::string{parent} + '/'))
    parent = folder_of(parent);
  if (parent.empty() || child_of(parent, source) == child_of(parent, included))
    return {};
  auto own = rank_of(layers, parent, source);
  auto other = rank_of(layers, parent, included);
  if (!own || other < own)
    return {};
  std::string folder{folder_of(source)};
  if (other > own)
    return folder + " comes before " + included + " (layers.txt)";
  return folder + " stands beside " + included
         + "; move what they share to an earlier folder (layers.txt)";
}

std::string offence(const tree& files, const layer_map& layers,
                    std::string_view source, const include& x) {
  std::string name{x.path};
  if (x.ours && !files.contains(name))
    return "\"" + name + "\" is not a path from the root";
  auto in_c = source.ends_with(".c") || source.ends_with(".h");
  if (!x.ours && is_standard(x.path, in_c))
    return {};
  if (x.ours)
    if (auto text = offence_of_order(layers, source, name); !text.empty())
      return text;
  if (allowed(layers, source, x))
    return {};
  return std::string{folder_of(source)} + " may not include " + name
         + " (layers.txt)";
}

bool is_product_header(std::string_view path) {
  return path.ends_with(".hpp")
         && (path.starts_with("storage/") || path.starts_with("actors/")
             || path.starts_with("runtime/"));
}

std::string without_ending(std::string_view path) {
  return std::string{path.substr(0, path.rfind('.'))};
}

std::vector<std::string_view> product_headers_in(std::string_view text) {
  std::vector<std::string_view> headers;
  for (auto line : lines_of(text))
    if (auto x = parse_include(line); x && is_product_header(x->path))
      headers.push_back(x->path);
  return headers;
}

/// Adds a header to `reached`, with the parts that its tests also run. The
/// sources of `x.hpp` are `x.cpp`, and each `x_y.cpp` that has no header.
void reach(const tree& files, std::string_view header,
           std::set<std::string_view>& reached) {
  if (!reached.insert(header).second)
    return;
  auto name = without_ending(header);
  for (auto i = files.lower_bound(name);
       i != files.end() && i->first.starts_with(name); ++i) {
    if (auto own = without_ending(i->first);
        own != name
        && (!own.starts_with(name + '_') || files.contains(own + ".hpp")))
      continue;
    for (auto part : product_headers_in(i->second))
      if (folder_of(part) == folder_of(header)
          || !files.contains(without_ending(part) + ".cpp"))
        reach(files, part, reached);
  }
}

} // namespace

findings check_layers(const tree& files, std::string_view layers) {
  findings found;
  auto rules = parse_layers(layers);
  for (const auto& [path, text] : files) {
    if (!is_source(path))
      continue;
    if (lacks_rank(rules, path))
      found.push_back({"layer", path, 0, "layers.txt lacks its folder"});
    size_t line_number = 0;
    for (auto line : lines_of(text)) {
      ++line_number;
      auto x = parse_include(line);
      if (!x)
        continue;
      if (auto what = offence(files, rules, path, *x); !what.empty())
        found.push_back({"layer", path, line_number, what});
    }
  }
  return found;
}

findings check_tests(const tree& files) {
  std::set<std::string_view> reached;
  for (const auto& [path, text] : files) {
    if (path.starts_with("tests/") && is_source(path))
      for (auto header : product_headers_in(text))
        reach(files, header, reached);
    if (is_product_header(path)
        && files.contains("tests/" + without_ending(path) + "_test.cpp"))
      reach(files, path, reached);
  }
  findings found;
  for (const auto& [path, text] : files)
    if (is_product_header(path) && !reached.contains(path))
      found.push_back({"test", path, 0, "no C++ test reaches it"});
  return found;
}

} // namespace eventd::tidy
