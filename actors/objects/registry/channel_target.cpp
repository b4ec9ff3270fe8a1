// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/registry/channel_target.hpp"

#include <algorithm>

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/destination.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Removes `end` from `x` if it is there, in upper or lower case.
bool remove_end(std::string_view& x, std::string_view end) {
  if (!ascii::iends_with(x, end))
    return false;
  x.remove_suffix(end.size());
  return true;
}

/// Returns what follows `base` and a slash in `url`, or else nothing.
std::string_view path_below(std::string_view url, std::string_view base) {
  return url.starts_with(base) && url.substr(base.size()).starts_with('/')
           ? url.substr(base.size() + 1)
           : std::string_view{};
}

/// Returns the `channel_url` for a path at which the gateway takes events:
/// "namespace/name" or "namespace/resource/name". Otherwise it is empty.
std::string channel_url_of_path(std::string_view path) {
  remove_end(path, "?");
  remove_end(path, "/");
  auto first = path.find('/');
  auto last = path.rfind('/');
  if (first == path.npos || first == 0 || first + 1 == last
      || last + 1 == path.size() || path.find('?') != path.npos
      || is_reserved_namespace(path.substr(0, first)))
    return {};
  for (const auto* kind : kinds())
    if (first == last
          ? kind->role == kind_role::log
          : (kind->role == kind_role::log || kind->role == kind_role::flow)
              && kind->plural == path.substr(first + 1, last - first - 1))
      return channel_url(path.substr(0, first),
                         kind->run_name(path.substr(last + 1)));
  return {};
}

/// Reads "/namespace/name", the path of a Broker at Knative's ingress.
std::optional<channel_target> broker_at_ingress(std::string_view path) {
  remove_end(path, "/");
  take_word(path, '/');
  auto space = take_word(path, '/');
  if (!is_label(space) || !is_label(path))
    return std::nullopt;
  return channel_target{std::string{space} + "/brokers/" + std::string{path},
                        "/", true};
}

} // namespace

bool is_broker_ingress(std::string_view host) {
  host = host.substr(0, host.find(':'));
  if (!remove_end(host, ".svc.cluster.local"))
    remove_end(host, ".svc");
  return remove_end(host, "broker-ingress.knative-eventing")
         && (host.empty() || ascii::iequals(host, "kafka-"));
}

std::optional<std::string> channel_of_host(std::string_view host) {
  constexpr std::string_view domain = ".svc.cluster.local";
  host = host.substr(0, std::min(host.find(':'), host.size()));
  if (host.size() > 253 || host.find('/') != host.npos
      || !remove_end(host, domain))
    return std::nullopt;
  auto dot = host.find('.');
  if (dot == host.npos || host.find('.', dot + 1) != host.npos)
    return std::nullopt;
  auto service = host.substr(0, dot);
  auto space = host.substr(dot + 1);
  const auto* row = std::ranges::find_if(log_hosts, [&](const log_host& x) {
    return remove_end(service, x.suffix);
  });
  if (row == std::end(log_hosts) || service.empty() || space.empty())
    return std::nullopt;
  std::string key;
  key.reserve(space.size() + 1 + row->prefix.size() + service.size());
  key.append(space).append("/").append(row->prefix).append(service);
  for (auto& c : key)
    c = ascii::lower(c);
  return key;
}

std::optional<channel_target>
channel_target_of(std::string_view url, std::span<const std::string> own_urls) {
  std::string inside;
  for (const auto& base : own_urls)
    if (inside.empty())
      inside = channel_url_of_path(path_below(url, base));
  if (!inside.empty())
    url = inside;
  auto parsed = boost::urls::parse_uri({url.data(), url.size()});
  // The HTTP client refuses these, and says why.
  if (!parsed || parsed->has_userinfo() || parsed->has_fragment()
      || (parsed->scheme_id() != boost::urls::scheme::http
          && parsed->scheme_id() != boost::urls::scheme::https)
      || (!parsed->port().empty() && parsed->port_number() == 0))
    return std::nullopt;
  std::string host = parsed->host_address();
  if (is_broker_ingress(host))
    return broker_at_ingress(parsed->encoded_path());
  auto key = channel_of_host(host);
  if (!key || !is_host_name(host))
    return std::nullopt;
  std::string path{parsed->encoded_target()};
  return channel_target{*key, path.starts_with('/') ? path : '/' + path};
}

bool may_be_channel(std::string_view url,
                    std::span<const std::string> own_urls) {
  for (const auto& base : own_urls)
    if (!path_below(url, base).empty())
      return true;
  auto host = url.substr(std::min(url.find("://") + 3, url.size()));
  host = host.substr(0, std::min(host.find('/'), host.find('?')));
  return host.find('%') != host.npos || channel_of_host(host).has_value()
         || is_broker_ingress(host);
}

failure no_such_channel(const std::string& key) {
  auto log = named_by(kind_role::log, key);
  if (!log.kind)
    return {ec::not_found, "there is no channel " + key};
  if (log.kind->name == "Queue")
    return {ec::not_found,
            "there is no log " + key
              + ": the queue does not exist, or is transient or exclusive"};
  return {ec::not_found, "there is no " + log.kind->singular() + ' '
                           + std::string{log.namespace_name} + '/'
                           + std::string{log.name}};
}

} // namespace eventd::actors
