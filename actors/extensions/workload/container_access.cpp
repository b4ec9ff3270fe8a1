// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/container_access.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// It keeps only the passwords. Other members of docker's file name programs,
/// which the container runtime would run.
pull_login login_in(const std::string& name,
                    const std::optional<json::object>& secret) {
  if (!secret)
    return {name, {}, "it does not exist"};
  const auto& data = object_at(*secret, "data");
  auto is_old = !data.contains(".dockerconfigjson");
  auto values
    = strings_in(data.if_contains(is_old ? ".dockercfg" : ".dockerconfigjson"));
  if (values.empty())
    return {name, {}, "it has no key .dockerconfigjson"};
  auto text = from_base64(values[0]).value_or("");
  if (std::string_view mark = "\xef\xbb\xbf"; text.starts_with(mark))
    text.erase(0, mark.size());
  auto config = parse_document(text);
  if (!config)
    return {name, {}, "its value is not a JSON object in UTF-8"};
  json::object logins;
  for (const auto& entry : is_old ? *config : object_at(*config, "auths")) {
    const auto* given = entry.value().if_object();
    if (!given)
      continue;
    std::string auth{string_at(*given, "auth")};
    if (std::string user{string_at(*given, "username")};
        auth.empty() && !user.empty())
      auth = to_base64(user.append(":").append(string_at(*given, "password")));
    if (!auth.empty())
      logins[entry.key()].emplace_object()["auth"] = auth;
  }
  if (logins.empty())
    return {name, {}, "it has no user and password"};
  return {
    name, json::serialize(json::object{{"auths", std::move(logins)}}), {}};
}

/// Returns the cluster URL for a URL of a channel on loopback, or else `url`.
std::string cluster_url_for(const std::string& url, const launch_context& in) {
  std::string_view rest = url;
  auto scheme = take_word(rest, ':');
  if ((scheme != "http" && scheme != "https")
      || !(rest.starts_with("//127.0.0.1:")
           || rest.starts_with("//localhost:")))
    return url;
  const auto origin = url.substr(0, url.find('/', sizeof "https://"));
  auto target = channel_target_of(url, {&origin, 1});
  // The short path of a Channel might also be a page of another local server.
  auto is_short
    = target && url.substr(origin.size() + 1, target->key.size()) == target->key
      && std::ranges::count(target->key, '/') == 1;
  if (!target
      || (is_short && !origin.ends_with(':' + std::to_string(in.node_port))))
    return url;
  auto log = named_by(kind_role::log, target->key);
  if (!log.kind
      || !in.find({log.kind->api_version(), std::string{log.kind->name},
                   std::string{log.namespace_name}, std::string{log.name}}))
    return url;
  return channel_url(log.namespace_name, log.kind->run_name(log.name))
         + (url.ends_with('/') ? "/" : "");
}

void use_cluster_urls(std::string& text, const launch_context& in,
                      std::string& notes) {
  constexpr size_t notes_bytes_max = 2'048;
  constexpr std::string_view in_url
    = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._:/";
  if (text.find('\0') != text.npos)
    return;
  std::string changed;
  size_t done = 0;
  for (auto at = text.find("http"); at != text.npos;
       at = text.find("http", done)) {
    auto url = text.substr(at, text.find_first_not_of(in_url, at) - at);
    auto inside = cluster_url_for(url, in);
    if (inside != url && notes.size() < notes_bytes_max
        && notes.find(url + ' ') == notes.npos)
      notes.append("eventd: ")
        .append(url)
        .append(" is ")
        .append(inside)
        .append(" in this container\n");
    changed.append(text, done, at - done).append(inside);
    done = at + url.size();
  }
  text.replace(0, done, changed);
}

} // namespace

void add_container_access(run_program& launch, const program_spec& spec,
                          const launch_context& in) {
  const auto& space = spec.account.namespace_name;
  auto account = in.find(spec.account).value_or(json::object{});
  launch.account = {space, spec.account.name, {}};
  if (spec.account.name != "default")
    launch.account.uid = string_at(account, "metadata.uid");
  auto secrets = spec.pull_secrets;
  if (secrets.empty())
    for (const auto* x : objects_at(account, "imagePullSecrets"))
      secrets.emplace_back(string_at(*x, "name"));
  for (const auto& name : secrets) {
    if (launch.pull_logins.size() == pull_logins_max) {
      launch.pull_logins.push_back({name, {}, "eventd tries only the first 8"});
      break;
    }
    launch.pull_logins.push_back(
      login_in(name, in.find({"v1", "Secret", space, name})));
  }
  for (auto* list : {&launch.environment, &launch.command, &launch.arguments})
    for (auto& word : *list)
      use_cluster_urls(word, in, launch.notes);
  for (auto& file : launch.files)
    use_cluster_urls(file.content, in, launch.notes);
}

} // namespace eventd::actors
