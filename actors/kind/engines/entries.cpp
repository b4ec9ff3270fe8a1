// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/engines/entries.hpp"

#include <utility>
#include <vector>

#include "storage/model/base64.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors::engines {

namespace {

/// `config-nats` needs four levels. Deeper text is refused.
constexpr size_t nesting_max = 16;

std::optional<entry_map> find_entries(const std::string& kind,
                                      std::string_view namespace_name,
                                      std::string_view name,
                                      const object_finder& find) {
  if (!is_label(namespace_name) || !is_subdomain(name))
    return {};
  entry_map made{std::string{namespace_name}, std::string{name}, {}};
  made.title = "the " + kind + ' ' + made.namespace_name + '/' + made.name;
  auto found = find({"v1", kind, made.namespace_name, made.name});
  if (!found)
    return {};
  for (const auto& entry : object_at(*found, "data")) {
    if (!entry.value().is_string())
      continue;
    std::string text{entry.value().get_string()};
    if (kind == "Secret")
      text = from_base64(text).value_or("");
    text.erase(text.find_last_not_of("\r\n") + 1);
    made.values.emplace(entry.key(), std::move(text));
  }
  return made;
}

/// Returns a scalar without its quotes and its comment, or nothing if it is a
/// construct that we do not read.
std::optional<std::string> read_scalar(std::string_view text) {
  if (text.empty() || text[0] == '#')
    return "";
  if (text[0] == '"' || text[0] == '\'') {
    auto end = text.find(text[0], 1);
    if (end == text.npos)
      return {};
    auto inside = text.substr(1, end - 1);
    auto rest = trimmed(text.substr(end + 1));
    if ((!rest.empty() && rest[0] != '#')
        || (text[0] == '"' && inside.find('\\') != text.npos))
      return {};
    return std::string{inside};
  }
  text = trimmed(text.substr(0, std::min(text.find(" #"), text.find("\t#"))));
  if (text == "{}" || text == "null" || text == "~")
    return "";
  if (text.find_first_of("[{&*!") == 0 || text.starts_with("- ")
      || text.find(": ") != text.npos)
    return {};
  return std::string{text};
}

/// Builds nested maps from lines.
class nested_maps {
public:
  /// Returns false if it cannot read the line.
  bool add(std::string_view line) {
    auto text = trimmed(line);
    if (text.empty() || text[0] == '#' || line.starts_with("---"))
      return true;
    auto indent = line.find_first_not_of(' ');
    if (is_block_ && indent > levels_.back().indent) {
      last_->get_string().append(text);
      return true;
    }
    auto colon = (std::string{text} + ' ').find(": ");
    if (line[indent] == '\t' || colon == text.npos || !enter(indent))
      return false;
    auto key = read_scalar(text.substr(0, colon));
    auto value = read_scalar(trimmed(text.substr(colon + 1)));
    auto& members = *levels_.back().members;
    if (!key || !value || members.contains(*key))
      return false;
    // Only base64 is long enough for a block, so its lines are joined.
    is_block_ = value->size() <= 2 && value->find_first_of("|>") == 0;
    last_ = &members[*key];
    if (!value->empty())
      *last_ = is_block_ ? "" : *value;
    return true;
  }

  json::object root;

private:
  /// Goes to the map whose keys have this indentation.
  bool enter(size_t indent) {
    if (levels_.empty())
      levels_.push_back({indent, &root});
    else if (indent > levels_.back().indent && last_->is_null())
      levels_.push_back({indent, &last_->emplace_object()});
    while (levels_.size() > 1 && indent < levels_.back().indent)
      levels_.pop_back();
    return indent == levels_.back().indent && levels_.size() <= nesting_max;
  }

  struct level {
    size_t indent = 0;
    json::object* members = nullptr;
  };

  std::vector<level> levels_;
  json::value* last_ = nullptr;
  bool is_block_ = false;
};

} // namespace

std::string_view trimmed(std::string_view text) {
  constexpr auto blank = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blank), text.size()));
  return text.substr(0, text.find_last_not_of(blank) + 1);
}

failure invalid_config(std::string why) {
  return {ec::invalid_resource, std::move(why), "ConfigInvalid"};
}

std::string
entry_map::first_of(std::initializer_list<std::string_view> keys) const {
  for (auto key : keys)
    if (auto i = values.find(key); i != values.end() && !i->second.empty())
      return i->second;
  return {};
}

failure entry_map::lacks(std::string_view key) const {
  return {ec::invalid_resource,
          title + " has no value for the key " + std::string{key},
          "SecretKeyNotFound"};
}

std::optional<entry_map> find_config_map(std::string_view namespace_name,
                                         std::string_view name,
                                         const object_finder& find) {
  return find_entries("ConfigMap", namespace_name, name, find);
}

result<entry_map> find_secret(std::string_view namespace_name,
                              std::string_view name,
                              const object_finder& find) {
  if (auto found = find_entries("Secret", namespace_name, name, find))
    return std::move(*found);
  return failure{ec::invalid_resource,
                 "the Secret " + std::string{namespace_name} + '/'
                   + std::string{name} + " does not exist",
                 "SecretNotFound"};
}

result<std::string> find_secret_entry(std::string_view namespace_name,
                                      std::string_view name,
                                      std::string_view key,
                                      const object_finder& find) {
  auto secret = find_secret(namespace_name, name, find);
  if (!secret)
    return secret.error();
  auto text = secret->first_of({key});
  if (text.empty())
    return secret->lacks(key);
  return text;
}

result<json::object> parse_nested_maps(std::string_view text) {
  if (text.starts_with("\xef\xbb\xbf"))
    text.remove_prefix(3);
  if (trimmed(text).starts_with('{')) {
    if (auto parsed = parse_document(text))
      return parsed;
    return invalid_config("it begins with '{', but is not JSON");
  }
  nested_maps maps;
  for (size_t line = 1; !text.empty(); ++line)
    if (!maps.add(take_word(text, '\n')))
      return invalid_config(
        "eventd cannot read line " + std::to_string(line)
        + "; write each key once, as 'key: value' on a line of its own, and "
          "indent with spaces");
  return std::move(maps.root);
}

} // namespace eventd::actors::engines
