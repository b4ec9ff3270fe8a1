// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/kind.hpp"

#include <algorithm>

#include "storage/model/ascii.hpp"
#include "tools/client/address.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

std::vector<std::string> texts_at(const json::value& from, const char* key) {
  std::vector<std::string> out;
  for (auto& x : array_at(from, {key}))
    if (x.is_string())
      out.emplace_back(std::string_view{x.get_string()});
  return out;
}

bool contains(const std::vector<std::string>& all, std::string_view x) {
  return std::ranges::find(all, x) != all.end();
}

} // namespace

std::string_view group_of(std::string_view api_version) {
  auto slash = api_version.find('/');
  return slash == api_version.npos ? "" : api_version.substr(0, slash);
}

std::string qualified_kind(std::string_view api_version,
                           std::string_view name) {
  auto group = group_of(api_version);
  return ascii::lower(name) + (group.empty() ? "" : "." + std::string{group});
}

std::string kind::qualified() const {
  return qualified_kind(api_version, name);
}

std::string kind::path(std::string_view ns) const {
  // Only the core group, "v1", has no name, and a prefix of its own.
  auto out = (group_of(api_version).empty() ? "/api/" : "/apis/") + api_version;
  if (is_namespaced && !ns.empty())
    out += "/namespaces/" + tools::percent_encoded(ns);
  return out + "/" + plural;
}

bool kind::is_called(std::string_view word) const {
  return word == plural || word == singular || word == ascii::lower(name)
         || contains(short_names, word)
         || (word == "users" && name == "AmqpUser");
}

std::vector<kind> read_kinds(const json::value& list) {
  std::vector<kind> out;
  for (auto& x : array_at(list, {"resources"})) {
    auto plural = text_at(x, {"name"});
    if (plural.find('/') != plural.npos
        || !contains(texts_at(x, "verbs"), "get"))
      continue;
    out.push_back({text_at(list, {"groupVersion"}), text_at(x, {"kind"}),
                   plural, text_at(x, {"singularName"}),
                   texts_at(x, "shortNames"), texts_at(x, "categories"),
                   text_at(x, {"namespaced"}) == "true"});
  }
  return out;
}

const std::vector<kind>& first_kinds() {
  static const std::vector<kind> all{
    {"messaging.knative.dev/v1", "Channel", "channels", "channel", {"ch"}},
    {"messaging.knative.dev/v1",
     "Subscription",
     "subscriptions",
     "subscription",
     {"sub"}},
  };
  return all;
}

bool is_first_kind(const kind& x) {
  return std::ranges::any_of(first_kinds(), [&](auto& first) {
    return first.api_version == x.api_version && first.name == x.name;
  });
}

} // namespace eventd::eventctl
