// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/discovery.hpp"

#include <algorithm>

#include "actors/kind/queues/queues.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

/// Returns the versions of a group, with the server's preferred one first.
std::vector<std::string> versions_of(const json::value& group) {
  std::vector<std::string> out{
    text_at(group, {"preferredVersion", "groupVersion"})};
  for (auto& x : array_at(group, {"versions"}))
    if (auto text = text_at(x, {"groupVersion"}); text != out.front())
      out.push_back(text);
  return out;
}

/// Whether a suffix such as "messaging.knative.dev" or
/// "v1.messaging.knative.dev" selects this API version.
bool is_suffix_of(std::string_view suffix, const std::string& api_version) {
  auto group = group_of(api_version);
  auto version = api_version.substr(group.empty() ? 0 : group.size() + 1);
  return suffix == group || suffix == version + "." + std::string{group};
}

std::string joined(const std::vector<std::string>& words) {
  std::string out;
  for (auto& x : words)
    out += (out.empty() ? "" : ", ") + x;
  return out;
}

/// Whether the words are KIND/NAME.
bool are_pairs(const std::vector<std::string>& words) {
  return !words.empty() && words.front().find('/') != std::string::npos;
}

/// Returns the name of the object for NAME, KIND/NAME or an AMQP name.
result<std::string> stored_name(const kind& of, std::string_view text,
                                bool has_ns) {
  if (auto slash = text.find('/');
      slash != text.npos && of.is_called(text.substr(0, slash)))
    text.remove_prefix(slash + 1);
  // The path without a name would stand for all objects of the kind.
  if (text.empty())
    return failure{ec::invalid_config,
                   "the name of the " + of.name + " is empty"};
  if (has_ns && !of.is_namespaced)
    return failure{ec::invalid_config,
                   of.plural + " are in no namespace: write only the NAME"};
  return of.name == "Queue" || of.name == "Channel" || of.name == "AmqpUser"
             || (of.name == "QueuePolicy" && !is_subdomain(text))
           ? actors::object_name_for(text)
           : std::string{text};
}

} // namespace

bool name_objects(const std::vector<std::string>& words) {
  return words.size() > 1 || are_pairs(words);
}

result<void> discovery::load_versions() {
  if (!versions_.empty())
    return {};
  auto groups = fetch(*server_, "/apis");
  if (groups.has_error() && groups.error() != ec::not_found)
    return groups.error();
  auto all = groups ? find_at(*groups, {"groups"}) : nullptr;
  if (all == nullptr || !all->is_array()) {
    is_first_ = true;
    versions_.push_back({first_kinds().front().api_version, first_kinds()});
    return {};
  }
  versions_.push_back({"v1"});
  for (auto& group : all->get_array())
    for (auto& x : versions_of(group))
      versions_.push_back({x});
  return {};
}

result<void> discovery::load_kinds(version& x) {
  if (x.kinds)
    return {};
  auto core = group_of(x.api_version).empty();
  auto list
    = EVENTD_TRY(fetch(*server_, (core ? "/api/" : "/apis/") + x.api_version));
  x.kinds = read_kinds(list);
  return {};
}

result<std::vector<kind>> discovery::find_word(std::string_view word) {
  auto wanted = ascii::lower(word);
  auto dot = wanted.find('.');
  auto name = wanted.substr(0, dot);
  std::vector<kind> members;
  for (auto& x : versions_) {
    if (dot != wanted.npos
        && !is_suffix_of(std::string_view{wanted}.substr(dot + 1),
                         x.api_version))
      continue;
    EVENTD_TRY(load_kinds(x));
    for (auto& each : *x.kinds) {
      if (each.is_called(name))
        return std::vector{each};
      auto& categories = each.categories;
      auto is_new = std::ranges::none_of(members, [&](auto& known) {
        return known.qualified() == each.qualified();
      });
      if (is_new && std::ranges::find(categories, name) != categories.end())
        members.push_back(each);
    }
  }
  if (members.empty())
    return unknown_word(word);
  return members;
}

failure discovery::unknown_word(std::string_view word) {
  if (word.starts_with("exchange") || word.starts_with("vhost"))
    return {ec::invalid_config,
            "exchanges are channels here, and virtual hosts are namespaces"};
  std::vector<std::string> known;
  for (auto& x : versions_) {
    EVENTD_TRY(load_kinds(x));
    for (auto& each : *x.kinds)
      if (std::ranges::find(known, each.plural) == known.end())
        known.push_back(each.plural);
  }
  return {ec::invalid_config,
          "'" + std::string{word} + "' is not a kind: " + joined(known)};
}

result<std::vector<kind>> discovery::find(std::string_view words) {
  EVENTD_TRY(load_versions());
  std::vector<kind> out;
  for (size_t begin = 0; begin <= words.size();) {
    auto end = std::min(words.find(',', begin), words.size());
    auto some = EVENTD_TRY(find_word(words.substr(begin, end - begin)));
    out.insert(out.end(), some.begin(), some.end());
    begin = end + 1;
  }
  return out;
}

result<std::vector<target>>
discovery::targets(const std::vector<std::string>& words,
                   const tools::name_scope& scope) {
  std::vector<target> out;
  auto in_one_word = are_pairs(words);
  auto has_names = name_objects(words);
  for (size_t i = has_names && !in_one_word ? 1 : 0; i < words.size(); ++i) {
    auto slashes = std::ranges::count(words[i], '/');
    if (in_one_word && slashes == 0)
      return failure{ec::invalid_config,
                     "write either KIND NAME… or KIND/NAME…, not both"};
    std::string_view rest = words[i];
    auto has_ns = slashes > (in_one_word ? 1 : 0);
    auto ns = has_ns ? std::string{take_word(rest, '/')} : scope.ns();
    if (auto ok = scope.check(ns, words[i]); has_ns && !ok)
      return ok.error();
    auto found
      = EVENTD_TRY(find(in_one_word ? take_word(rest, '/') : words.front()));
    for (const auto& x : found) {
      auto name
        = EVENTD_TRY(has_names ? stored_name(x, rest, has_ns) : std::string{});
      out.push_back({x, ns, name});
    }
  }
  return out;
}

result<kind> discovery::find_manifest(std::string_view api_version,
                                      std::string_view name) {
  EVENTD_TRY(load_versions());
  std::vector<std::string> known;
  for (auto& x : versions_) {
    known.push_back(x.api_version);
    if (x.api_version != api_version)
      continue;
    EVENTD_TRY(load_kinds(x));
    known.clear();
    for (auto& each : *x.kinds) {
      if (each.name == name)
        return each;
      known.push_back(each.name);
    }
    return failure{ec::not_found,
                   "the server has no kind '" + std::string{name} + "' in "
                     + x.api_version + ", only " + joined(known),
                   "kind"};
  }
  return failure{ec::not_found,
                 "the server has no apiVersion '" + std::string{api_version}
                   + "', only " + joined(known),
                 "apiVersion"};
}

result<bool> discovery::has_tables() {
  EVENTD_TRY(load_versions());
  return !is_first_;
}

} // namespace eventd::eventctl
