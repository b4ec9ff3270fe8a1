// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/user_rights.hpp"

namespace eventd::runtime::access {

namespace {

/// For one connection. Beyond that, it forgets all names.
constexpr size_t allowed_names_max = 128;

} // namespace

name_rule::name_rule(const std::string& text) : allows_all_(text == ".*") {
  if (allows_all_)
    return;
  if (auto compiled = actors::name_pattern::compile(text.empty() ? "^$" : text))
    pattern_ = *compiled;
}

bool name_rule::allows(std::string_view name) const {
  return allows_all_ || (pattern_ && pattern_->matches(name).value_or(false));
}

user_rights::user_rights(const boost::json::object& document)
  : user(actors::read_user(document)),
    uid(actors::string_at(document, "metadata.uid")) {
  for (const auto& x : user.permissions)
    by_namespace.emplace(actors::namespace_of_vhost(x.vhost),
                         vhost_rights{x.vhost,
                                      {name_rule{x.configure},
                                       name_rule{x.write}, name_rule{x.read}}});
  for (const auto& x : user.topics) {
    auto rule = [&](const std::string& text) {
      return name_rule{actors::expand_topic_pattern(text, user.name, x.vhost)};
    };
    if (auto host = by_namespace.find(actors::namespace_of_vhost(x.vhost));
        host != by_namespace.end())
      host->second.topics.emplace(
        x.exchange,
        vhost_rights::rules{rule(".*"), rule(x.write), rule(x.read)});
  }
}

const vhost_rights* user_rights::in(std::string_view space) const {
  auto found = by_namespace.find(space);
  return found == by_namespace.end() ? nullptr : &found->second;
}

bool allowed_names::allows(const name_rule& rule, std::string_view name) {
  if (rule.allows_all() || known_[&rule].contains(name))
    return true;
  if (!rule.allows(name))
    return false;
  if (++count_ > allowed_names_max)
    *this = {};
  known_[&rule].emplace(name);
  return true;
}

} // namespace eventd::runtime::access
