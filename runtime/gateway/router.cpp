// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/router.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/object/metadata.hpp"
#include "runtime/cloudevents/text.hpp"
#include "runtime/gateway/http_session.hpp"
#include "runtime/gateway/route_list.hpp"
#include "runtime/net/url.hpp"

namespace eventd::runtime {

namespace {

// What has no row in the http_routes.
constexpr auto nothing = for_identified({"", "", handle_nothing});
constexpr auto no_object = for_identified({"", "", handle_no_object});
constexpr auto no_channel = for_identified({"", "", handle_no_channel});

// -- patterns -----------------------------------------------------------------

/// What a segment of a pattern is.
enum class part : uint8_t {
  word,
  group,
  version,
  resource,
  namespace_name,
  name,
  item,
  rancher,
};

struct segment {
  part what = part::word;
  std::string_view word = {};
};

constexpr size_t segments_max = 8;

struct pattern {
  std::array<segment, segments_max> segments{};
  size_t size = 0;
};

constexpr part part_of(std::string_view word) {
  return word == "{group}"       ? part::group
         : word == "{version}"   ? part::version
         : word == "{resource}"  ? part::resource
         : word == "{namespace}" ? part::namespace_name
         : word == "{name}"      ? part::name
         : word == "{item}"      ? part::item
         : word == "{rancher}"   ? part::rancher
                                 : part::word;
}

consteval auto read_patterns() {
  std::array<pattern, http_routes.size()> made{};
  for (size_t i = 0; i < http_routes.size(); ++i) {
    auto text = http_routes[i].pattern.substr(1);
    for (auto& size = made[i].size;;) {
      auto word = text.substr(0, text.find('/'));
      made[i].segments[size++] = {part_of(word), word};
      if (word.size() == text.size())
        break;
      text.remove_prefix(word.size() + 1);
    }
  }
  return made;
}

constexpr auto patterns = read_patterns();

/// The segments of a path: one more than any pattern has, if it is longer.
struct path_parts {
  std::array<std::string_view, segments_max + 1> parts;
  size_t size = 0;
  bool ends_in_slash = false;
};

path_parts split_path(std::string_view path) {
  path_parts x;
  path.remove_prefix(1);
  if (path.ends_with('/')) {
    path.remove_suffix(1);
    x.ends_in_slash = true;
  }
  while (x.size < x.parts.size()) {
    auto slash = path.find('/');
    x.parts[x.size++] = path.substr(0, slash);
    if (slash == path.npos)
      break;
    path.remove_prefix(slash + 1);
    // The core group has no name, and its paths have no place for one.
    if (x.size == 1 && x.parts[0] == "api") {
      x.parts[0] = "apis";
      ++x.size;
    }
  }
  return x;
}

bool matches(const pattern& x, const path_parts& path) {
  if (x.size != path.size)
    return false;
  for (size_t i = 0; i < x.size; ++i) {
    const auto& [what, word] = x.segments[i];
    if (what == part::word ? word != path.parts[i]
                           : path.parts[i].empty() && what != part::group)
      return false;
    if (what == part::rancher && path.parts[i] != "v1"
        && path.parts[i] != "v2-beta" && path.parts[i] != "v3")
      return false;
  }
  return true;
}

void clear_names(api_request& x) {
  x.group = x.version = x.resource = x.namespace_name = x.name = x.item = {};
}

/// @pre they match
void fill_in(const pattern& x, const path_parts& path, api_request& out) {
  clear_names(out);
  for (size_t i = 0; i < x.size; ++i) {
    switch (x.segments[i].what) {
    case part::word:
      break;
    case part::group:
      out.group = path.parts[i];
      break;
    case part::version:
    case part::rancher:
      out.version = path.parts[i];
      break;
    case part::resource:
      out.resource = path.parts[i];
      break;
    case part::namespace_name:
      out.namespace_name = path.parts[i];
      break;
    case part::item:
      out.item = path.parts[i];
      break;
    case part::name:
      out.name = path.parts[i];
      break;
    }
  }
}

// -- what a row is about ------------------------------------------------------

const actors::resource_kind* find_role(actors::kind_role role,
                                       std::string_view plural) {
  for (const auto* kind : actors::kinds())
    if (kind->role == role && (plural.empty() || kind->plural == plural))
      return kind;
  return nullptr;
}

/// Finds the kind that the row and the path name; null: there is none.
const actors::resource_kind* find_kind_of(const http_route& row,
                                          const api_request& x) {
  if (auto role = role_of(row.kinds))
    return find_role(*role, x.resource);
  auto kind = actors::find_kind(x.group, x.version, x.resource);
  auto wants_namespace = row.kinds == route_kinds::namespaced;
  return kind && (*kind)->is_namespaced == wants_namespace ? *kind : nullptr;
}

/// Sets "namespace/name": as it stands in the target, if it does.
void set_key(api_request& x) {
  const auto* end = x.namespace_name.data() + x.namespace_name.size();
  if (x.name.data() == end + 1) {
    x.key
      = {x.namespace_name.data(), x.namespace_name.size() + 1 + x.name.size()};
    return;
  }
  x.text = std::make_unique<std::string>(
    actors::run_key(*x.kind, x.namespace_name, x.name));
  x.key = *x.text;
}

request_verb verb_of(std::string_view method, bool is_collection) {
  if (method == "GET" || method == "HEAD")
    return is_collection ? request_verb::list : request_verb::get;
  if (method == "PUT")
    return request_verb::update;
  if (method == "PATCH")
    return request_verb::patch;
  if (method == "DELETE")
    return is_collection ? request_verb::remove_all : request_verb::remove;
  return request_verb::create;
}

/// Takes the row for the request, unless it is about another kind.
bool take(const http_route& row, std::string_view method, routed& out) {
  auto& x = out.request;
  if (row.kinds == route_kinds::none) {
    x.resource = row.resource;
    x.group = x.resource.empty() ? "" : "eventd.dev";
  } else {
    x.kind = find_kind_of(row, x);
    if (x.kind == nullptr)
      return false;
    x.group = x.kind->group;
    x.resource = x.kind->plural;
  }
  if (role_of(row.kinds)) {
    x.version = x.kind->version;
    if (x.key.empty())
      set_key(x);
  }
  x.subresource = row.subresource;
  auto is_collection = x.kind != nullptr && x.name.empty();
  x.verb = verb_of(method, is_collection);
  if (x.verb == request_verb::list && asks_to_watch(x.query))
    x.verb = request_verb::watch;
  out.row = &row;
  out.is_allowed = row.allows(method);
  return true;
}

/// Takes the percent signs out of the path of an object.
/// @returns false if one is not followed by two hex digits, or hides a slash
bool decode(path_parts& path, api_request& out) {
  if (out.path.find('%') == out.path.npos)
    return true;
  out.text = std::make_unique<std::string>();
  out.text->reserve(out.path.size()); // The views into it must stay.
  for (size_t i = 0; i < path.size; ++i) {
    auto decoded = percent_decoded(path.parts[i]);
    if (!decoded || decoded->find('/') != decoded->npos)
      return false;
    auto begin = out.text->size();
    out.text->append(*decoded);
    path.parts[i] = std::string_view{*out.text}.substr(begin);
  }
  return true;
}

void refuse(const http_route& row, routed& out) {
  clear_names(out.request);
  out.row = &row;
  out.is_allowed = true; // Its answer is the same for all methods.
}

/// What is sent to a channel gets 400 if neither the path nor the host has the
/// form of one (Knative's channels do the same); all else gets 404.
void refuse_path(std::string_view method, routed& out) {
  auto is_event = method == "POST" || method == "OPTIONS";
  refuse(is_event ? no_channel : nothing, out);
}

} // namespace

bool http_route::allows(std::string_view method) const {
  constexpr std::string_view comma = ", ";
  for (auto rest = methods;;) {
    auto end = std::min(rest.find(comma), rest.size());
    if (rest.substr(0, end) == method)
      return true;
    if (end == rest.size())
      return false;
    rest.remove_prefix(end + comma.size());
  }
}

bool takes_events(const http_route& row) {
  return row.answer == handle_events;
}

std::optional<std::string> channel_of_host(std::string_view host) {
  constexpr std::string_view domain = ".svc.cluster.local";
  auto take_end = [](std::string_view& x, std::string_view end) {
    if (!x.ends_with(end)
        && (x.size() < end.size()
            || !cloudevents::equals_lowered(x.substr(x.size() - end.size()),
                                            end)))
      return false;
    x.remove_suffix(end.size());
    return true;
  };
  host = host.substr(0, std::min(host.find(':'), host.size()));
  if (host.size() > 253 || host.find('/') != host.npos
      || !take_end(host, domain))
    return std::nullopt;
  auto dot = host.find('.');
  if (dot == host.npos || host.find('.', dot + 1) != host.npos)
    return std::nullopt;
  auto service = host.substr(0, dot);
  auto space = host.substr(dot + 1);
  auto is_broker = take_end(service, "-kn-broker");
  if (!is_broker && !take_end(service, "-kn-channel")
      && !take_end(service, "-channel"))
    return std::nullopt;
  if (service.empty() || space.empty())
    return std::nullopt;
  std::string key;
  key.reserve(space.size() + 1 + service.size());
  key.append(space).append(is_broker ? "/brokers/" : "/").append(service);
  std::transform(key.begin(), key.end(), key.begin(), cloudevents::lower);
  return key;
}

routed route(std::string_view method, std::string_view target,
             std::string_view host) {
  routed out;
  auto& x = out.request;
  auto mark = std::min(target.find('?'), target.size());
  x.verb = verb_of(method, false);
  x.path = target.substr(0, mark);
  x.query = target.substr(std::min(mark + 1, target.size()));
  if (x.path == "/" || x.path == "*") {
    if (auto key = channel_of_host(host)) {
      x.text = std::make_unique<std::string>(std::move(*key));
      x.key = *x.text;
      auto log = actors::named_by(actors::kind_role::log, x.key);
      x.resource = log.kind->plural;
      x.namespace_name = log.namespace_name;
      x.name = log.name;
      take(http_routes.front(), method, out);
    } else {
      refuse_path(method, out);
    }
    return out;
  }
  auto path = split_path(x.path);
  auto is_reserved = actors::is_reserved_namespace(path.parts[0]);
  auto is_object = path.parts[0] == "apis";
  if (is_object && !decode(path, x)) {
    refuse(no_object, out);
    return out;
  }
  // If the name in a URL is forgotten, the rest is the URL of the collection.
  auto lacks_name = path.ends_in_slash && method == "DELETE";
  for (size_t i = 0; i < http_routes.size() && !lacks_name; ++i) {
    auto any_namespace = patterns[i].segments[0].what == part::namespace_name;
    if (any_namespace == is_reserved || !matches(patterns[i], path))
      continue;
    fill_in(patterns[i], path, x);
    if (take(http_routes[i], method, out))
      return out;
  }
  if (is_object)
    refuse(no_object, out);
  else if (is_reserved)
    refuse(nothing, out);
  else
    refuse_path(method, out);
  return out;
}

} // namespace eventd::runtime
