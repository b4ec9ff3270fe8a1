// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/engines/entries.hpp"

#include <utility>

#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors::engines {

namespace {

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

} // namespace

std::string_view trimmed(std::string_view text) {
  constexpr auto blank = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blank), text.size()));
  return text.substr(0, text.find_last_not_of(blank) + 1);
}

failure invalid_config(std::string why) {
  return {ec::invalid_resource, std::move(why), because{"ConfigInvalid"}};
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
          because{"SecretKeyNotFound"}};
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
                 because{"SecretNotFound"}};
}

result<std::string> find_secret_entry(std::string_view namespace_name,
                                      std::string_view name,
                                      std::string_view key,
                                      const object_finder& find) {
  auto secret = EVENTD_TRY(find_secret(namespace_name, name, find));
  auto text = secret.first_of({key});
  if (text.empty())
    return secret.lacks(key);
  return text;
}

} // namespace eventd::actors::engines
