// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/manifests.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include <yaml-cpp/yaml.h>

#include "runtime/base/text/yaml.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

/// The items of a List, or null for any other document.
json::array* items_of(json::value& document) {
  auto object = document.if_object();
  auto items = object ? object->if_contains("items") : nullptr;
  auto kind = object ? object->if_contains("kind") : nullptr;
  if (!items || !items->is_array() || !kind || !kind->is_string()
      || !std::string_view{kind->get_string()}.ends_with("List"))
    return nullptr;
  return &items->get_array();
}

/// Takes the first key off a path: "a" of "a.b" and of "a[b.c/d]".
std::string take_key(std::string_view& path) {
  if (path.starts_with('.'))
    path.remove_prefix(1);
  auto in_brackets = path.starts_with('[');
  if (in_brackets)
    path.remove_prefix(1);
  auto end
    = std::min(path.find_first_of(in_brackets ? "]" : ".["), path.size());
  std::string key{path.substr(0, end)};
  path.remove_prefix(std::min(end + (in_brackets ? 1 : 0), path.size()));
  return key;
}

/// The member of an object, or a YAML node that is not one.
struct member {
  YAML::Node key;
  YAML::Node value;
};

std::optional<member> member_of(const YAML::Node& object,
                                const std::string& key) {
  for (const auto& x : object)
    if (x.first.IsScalar() && x.first.Scalar() == key)
      return member{x.first, x.second};
  // It may come from a merge key.
  for (const auto& x : object)
    if (x.first.IsScalar() && x.first.Scalar() == "<<") {
      if (x.second.IsMap())
        return member_of(x.second, key);
      for (const auto& each : x.second)
        if (each.IsMap())
          if (auto found = member_of(each, key))
            return found;
    }
  return std::nullopt;
}

/// Goes from an object down to a field, as far as there is one.
/// @returns the line, from 0
int line_below(YAML::Node at, std::string_view field) {
  auto line = at.Mark().line;
  while (!field.empty() && at.IsMap()) {
    auto found = member_of(at, take_key(field));
    if (!found)
      break;
    line = found->key.Mark().line;
    at.reset(found->value);
  }
  return line;
}

std::string text_at_key(const json::value& from, const char* key) {
  auto found = find_at(from, {key});
  return found && found->is_string()
           ? std::string{std::string_view{found->get_string()}}
           : "";
}

/// Refuses what must be text and is not: YAML reads 2026 as a number.
result<void> check_text(const json::value& from, std::string_view key,
                        const std::string& path) {
  auto object = from.if_object();
  auto found = object ? object->if_contains(key) : nullptr;
  if (!found || !(found->is_number() || found->is_bool()))
    return {};
  return failure{ec::invalid_resource,
                 path + " must be text, but YAML reads this as a "
                   + (found->is_bool() ? "boolean" : "number")
                   + ": write quotes around it",
                 path};
}

result<void> check_texts(const json::value& document) {
  auto metadata = find_at(document, {"metadata"});
  if (metadata == nullptr)
    return {};
  for (auto key : {"name", "namespace"})
    if (auto ok = check_text(*metadata, key, std::string{"metadata."} + key);
        !ok)
      return ok;
  for (auto map : {"labels", "annotations"})
    if (auto all = find_at(*metadata, {map}); all && all->is_object())
      for (auto& x : all->get_object())
        if (auto ok
            = check_text(*all, x.key(),
                         std::string{"metadata."} + map + "["
                           + std::string{std::string_view{x.key()}} + "]");
            !ok)
          return ok;
  return {};
}

/// Reads apiVersion, kind and metadata of a document into `x`.
/// @errors `ec::invalid_resource`, with the path of what is missing
result<void> open_manifest(json::value document, manifest& x) {
  if (!document.is_object())
    return failure{ec::invalid_resource, "the document is not an object"};
  if (auto ok = check_texts(document); !ok)
    return ok;
  x.api_version = text_at_key(document, "apiVersion");
  x.kind = text_at_key(document, "kind");
  if (auto metadata = find_at(document, {"metadata"})) {
    x.name = text_at_key(*metadata, "name");
    x.ns = text_at_key(*metadata, "namespace");
  }
  for (auto& [path, text] :
       {std::pair{"apiVersion", &x.api_version}, std::pair{"kind", &x.kind},
        std::pair{"metadata.name", &x.name}})
    if (text->empty())
      return failure{ec::invalid_resource, std::string{path} + " is missing",
                     path};
  x.body = std::move(document);
  return {};
}

/// The files of a folder that may hold manifests, by name.
result<std::vector<std::string>> files_in(const std::string& folder,
                                          bool recursive) {
  namespace fs = std::filesystem;
  std::vector<std::string> out;
  std::error_code wrong;
  fs::recursive_directory_iterator at{folder, wrong};
  for (fs::recursive_directory_iterator end; !wrong && at != end;
       at.increment(wrong)) {
    if (!recursive)
      at.disable_recursion_pending();
    auto type = at->path().extension();
    if ((type == ".yaml" || type == ".yml" || type == ".json")
        && !at->is_directory())
      out.push_back(at->path().string());
  }
  if (wrong)
    return failure{ec::io_error, folder + ": " + wrong.message()};
  std::ranges::sort(out);
  return out;
}

} // namespace

tools::option add_files(tools::command command, file_options& x,
                        const std::string& about) {
  command.add_flag("-R,--recursive", x.recursive,
                   "Also read the manifests in subfolders");
  return command
    .add_option("-f,--filename", &x.paths,
                about + "; - for stdin; may be repeated")
    .one_at_a_time();
}

std::string place_of(const manifest& of, std::string_view field) {
  const auto& from = of.source;
  if (!from.text)
    return {};
  try {
    // JSON is YAML as well. Only who has an error to show reads twice.
    auto before = from.document;
    for (const auto& document : YAML::LoadAll(*from.text)) {
      if (document.IsNull() || before-- > 0)
        continue;
      auto at = from.item ? document["items"][*from.item] : document;
      return from.file + ": line " + std::to_string(line_below(at, field) + 1)
             + ": ";
    }
  } catch (const YAML::Exception&) {
    // A surrogate pair, for example, is JSON but not YAML.
  }
  return from.file + ": ";
}

result<std::vector<manifest>> read_manifests(const std::string& text,
                                             const std::string& name) {
  auto documents = runtime::parse_manifests(text);
  if (!documents)
    return failure{documents.error().code,
                   name + ": " + documents.error().detail};
  std::vector<manifest> out;
  manifest_source from{name, std::make_shared<const std::string>(text), 0, {}};
  auto open = [&](json::value&& document) -> result<void> {
    manifest x;
    x.source = from;
    if (auto opened = open_manifest(std::move(document), x); !opened)
      return failure{opened.error().code,
                     place_of(x, opened.error().field) + opened.error().detail};
    out.push_back(std::move(x));
    return {};
  };
  for (auto& document : *documents) {
    from.item.reset();
    if (auto items = items_of(document)) {
      for (size_t i = 0; i < items->size(); ++i) {
        from.item = i;
        if (auto opened = open(std::move((*items)[i])); !opened)
          return opened.error();
      }
    } else if (auto opened = open(std::move(document)); !opened) {
      return opened.error();
    }
    ++from.document;
  }
  return out;
}

result<std::vector<manifest>> load_manifests(const file_options& from) {
  std::vector<manifest> out;
  for (auto& path : from.paths) {
    std::vector<std::string> files{path};
    if (std::filesystem::is_directory(path)) {
      auto found = files_in(path, from.recursive);
      if (!found)
        return found.error();
      files = std::move(*found);
    }
    auto before = out.size();
    for (auto& file : files) {
      auto text = tools::read_text(file);
      if (!text)
        return text.error();
      auto some = read_manifests(*text, tools::shown_path(file));
      if (!some)
        return some.error();
      std::ranges::move(*some, std::back_inserter(out));
    }
    if (out.size() == before)
      return failure{ec::invalid_resource,
                     tools::shown_path(path) + ": contains no resource"};
  }
  return out;
}

} // namespace eventd::eventctl
