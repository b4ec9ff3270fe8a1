// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/names.hpp"

#include <algorithm>
#include <array>
#include <iostream>

#include "actors/kind/queues/queues.hpp"
#include "actors/kind/rbac/user.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/problem.hpp"

namespace eventd::tools {

namespace {

/// The kinds of channels share their names, so each of them finds all.
constexpr auto kind_aliases
  = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"ch", "channel"},
     {"imc", "channel"},
     {"inmemorychannel", "channel"},
     {"kafkachannel", "channel"},
     {"natsjetstreamchannel", "channel"},
     {"sub", "subscription"}});

failure bad_name(std::string_view text, const std::string& why) {
  return {ec::invalid_config, "'" + std::string{text} + "' " + why};
}

failure malformed_name(std::string_view text, const name_kinds& kinds) {
  std::string words;
  for (const auto* some : {&kinds.implied, &kinds.others})
    for (const auto& x : *some)
      words += (words.empty() ? "" : ", ") + x.substr(0, x.size() - 1);
  return bad_name(text, "is not a name: write NAME, NAMESPACE/NAME, KIND/NAME "
                        "or NAMESPACE/KIND/NAME with lower-case letters, "
                        "digits and '-'; KIND can be "
                          + words);
}

bool is_in_amqp(const object_ref& x) {
  return x.plural == "queues" || x.plural == "channels";
}

/// Adds `x` if an object of its kind can have its name.
void add_candidate(object_ref x, std::vector<object_ref>& out) {
  if (is_in_amqp(x) && !x.name.empty() && !is_label(x.name))
    x.amqp_name = std::exchange(x.name, actors::object_name_for(x.name));
  if (is_subdomain(x.name))
    out.push_back(std::move(x));
}

/// Adds the meanings of NAME or KIND/NAME.
void add_candidates(const std::string& ns, std::string_view text,
                    const name_kinds& kinds, std::vector<object_ref>& out) {
  if (text.find('/') != text.npos) {
    if (auto plural = plural_of(take_word(text, '/'), kinds); !plural.empty())
      add_candidate({ns, plural, std::string{text}, "", true}, out);
    return;
  }
  auto plurals = kinds.implied;
  // Celery declares an exchange with the name of each queue.
  if (!is_label(text))
    std::stable_partition(plurals.begin(), plurals.end(),
                          [](const auto& x) { return x == "queues"; });
  for (const auto& plural : plurals)
    add_candidate({ns, plural, std::string{text}}, out);
}

/// Fails if the path is missing or forbidden, or if nobody answers.
result<void> look_at(http_client& server, const std::string& path) {
  auto answer = EVENTD_TRY(server.send({.target = path}));
  if (answer.status == 403 || answer.status == 404)
    return failure_of(answer.status, answer.body);
  return {};
}

} // namespace

std::string name_scope::ns() const {
  if (!flag.empty())
    return actors::namespace_of_vhost(flag);
  return context.empty() ? "default" : context;
}

result<void> name_scope::check_exact() const {
  if (flag.empty() || is_label(flag))
    return {};
  return bad_name(flag, "is not a namespace: it " + std::string{label_rule}
                          + ". For that virtual host, write -n " + ns());
}

result<void> name_scope::check(std::string_view given,
                               std::string_view text) const {
  if (!is_label(given))
    return bad_name(text, "is not a name: its namespace '" + std::string{given}
                            + "' " + std::string{label_rule}
                            + ". Name a virtual host with -n");
  if (!flag.empty() && given != ns())
    return bad_name(text,
                    "and -n " + flag
                      + " name different namespaces; leave out one of them");
  return {};
}

void add_namespace_flag(command to, name_scope& out) {
  to.add_option("-n,--namespace", &out.flag,
                "Namespace or virtual host for unqualified names; default: the "
                "kubeconfig's, or 'default'");
}

std::string plural_of(std::string_view word, const name_kinds& kinds) {
  auto name = ascii::lower(take_word(word, '.'));
  if (name.ends_with('s'))
    name.pop_back();
  for (auto [alias, kind] : kind_aliases)
    if (name == alias)
      name = kind;
  name += 's';
  auto count = std::ranges::count(kinds.implied, name)
               + std::ranges::count(kinds.others, name);
  return count > 0 ? name : "";
}

result<std::vector<object_ref>> parse_name(std::string_view text,
                                           const name_scope& scope,
                                           const name_kinds& kinds) {
  EVENTD_TRY(scope.check(scope.ns(), text));
  std::vector<object_ref> out;
  result<void> namespace_fits;
  if (auto slash = text.find('/'); slash != text.npos) {
    std::string ns{text.substr(0, slash)};
    namespace_fits = scope.check(ns, text);
    if (namespace_fits)
      add_candidates(ns, text.substr(slash + 1), kinds, out);
  }
  add_candidates(scope.ns(), text, kinds, out);
  if (out.empty() && !namespace_fits && !scope.is_strict)
    return parse_name(text, {}, kinds);
  if (!out.empty())
    return out;
  return namespace_fits ? malformed_name(text, kinds) : namespace_fits.error();
}

result<object_ref>
first_found(const std::vector<object_ref>& candidates,
            const std::function<result<void>(const object_ref&)>& attempt) {
  std::optional<failure> refusal;
  for (const auto& x : candidates) {
    // A forbidden channel may exist, so its events must not go to a queue.
    if (refusal && *refusal == ec::forbidden && !x.has_kind && is_in_amqp(x))
      continue;
    auto done = attempt(x);
    if (done)
      return x;
    auto why = done.error();
    if (why != ec::not_found && why != ec::forbidden)
      return why;
    if (!x.amqp_name.empty())
      why.detail += "; '" + x.amqp_name
                    + "' was read as an AMQP name, because any other name "
                    + std::string{label_rule};
    if (!refusal || x.has_kind)
      refusal = why;
  }
  return refusal.value_or(failure{ec::not_found, "nothing is named"});
}

const object_ref& likeliest(const std::vector<object_ref>& candidates) {
  return candidates.back().has_kind ? candidates.back() : candidates.front();
}

void mention_queue(http_client& server, std::string_view text,
                   const object_ref& found) {
  object_ref queue{found.ns, "queues", found.name};
  if (is_label(text) && found.plural == "channels"
      && look_at(server, queue.path() + "/events?from=latest&limit=1"))
    std::cerr << "note: this is the channel " << text
              << "; for the queue with that name, write queue/" << text << '\n';
}

result<channel_name> find_channel(http_client& server, std::string_view text,
                                  const name_scope& scope) {
  auto all = EVENTD_TRY(parse_name(text, scope, log_kinds));
  if (all.size() == 1)
    return all.front().channel();
  auto look = [&server](const object_ref& x) {
    return look_at(server, x.path() + "/events?from=latest&limit=1");
  };
  auto found = first_found(all, look);
  if (!found && found.error() == ec::forbidden)
    return likeliest(all).channel();
  if (!found)
    return found.error();
  mention_queue(server, text, *found);
  return found->channel();
}

result<object_ref> find_group(http_client& server, std::string_view text,
                              const name_scope& scope) {
  auto all = EVENTD_TRY(parse_name(text, scope, {{"groups"}}));
  const auto& first = all.front();
  if (all.size() == 1)
    return first;
  // A group may not exist until a member joins, so the namespace decides.
  auto seen = look_at(server, "/api/v1/namespaces/" + first.ns);
  if (!seen && seen.error() == ec::forbidden)
    seen = look_at(server, first.path() + "/members");
  if (!seen && seen.error() != ec::forbidden && seen.error() != ec::not_found)
    return seen.error();
  return seen ? first : all.back();
}

} // namespace eventd::tools
