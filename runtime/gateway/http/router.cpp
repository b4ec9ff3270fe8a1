// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/router.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "runtime/base/net/url.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

// -- patterns -----------------------------------------------------------------

struct segment {
  std::string_view word = {};
  /// The member that gets this segment of a path. It is null for a plain word.
  std::string_view api_request::* field = nullptr;
};

constexpr auto placeholders = std::to_array<segment>({
  {"{group}", &api_request::group},
  {"{version}", &api_request::version},
  {"{rancher}", &api_request::version},
  {"{resource}", &api_request::resource},
  {"{namespace}", &api_request::namespace_name},
  {"{name}", &api_request::name},
  {"{item}", &api_request::item},
});

constexpr size_t segments_max = 8;

struct pattern {
  std::array<segment, segments_max> segments{};
  size_t size = 0;
};

pattern read_pattern(std::string_view text) {
  pattern parsed;
  while (!text.empty()) {
    EVENTD_ASSERT(parsed.size < segments_max);
    auto word = text.substr(1, text.find('/', 1) - 1);
    const auto* found = std::ranges::find(placeholders, word, &segment::word);
    parsed.segments[parsed.size++]
      = found == placeholders.end() ? segment{word} : *found;
    text.remove_prefix(word.size() + 1);
  }
  return parsed;
}

/// The segments of a path. A longer path is cut, but still matches no pattern.
struct path_segments {
  std::array<std::string_view, segments_max + 1> parts;
  size_t size = 0;
  bool ends_in_slash = false;
};

path_segments split_path(std::string_view path) {
  path_segments split;
  path.remove_prefix(1);
  if (path.ends_with('/')) {
    path.remove_suffix(1);
    split.ends_in_slash = true;
  }
  while (split.size < split.parts.size()) {
    auto slash = path.find('/');
    split.parts[split.size++] = path.substr(0, slash);
    if (slash == path.npos)
      break;
    path.remove_prefix(slash + 1);
    // The core group has no name, and its paths have no place for one.
    if (split.size == 1 && split.parts[0] == "api") {
      split.parts[0] = "apis";
      ++split.size;
    }
  }
  return split;
}

bool matches(const pattern& expected, const path_segments& path) {
  if (expected.size != path.size)
    return false;
  for (size_t i = 0; i < expected.size; ++i) {
    const auto& [word, field] = expected.segments[i];
    if (field ? path.parts[i].empty() && field != &api_request::group
              : word != path.parts[i])
      return false;
    if (word == "{rancher}" && path.parts[i] != "v1"
        && path.parts[i] != "v2-beta" && path.parts[i] != "v3")
      return false;
  }
  return true;
}

void clear_names(api_request& request) {
  request.group = request.version = request.resource = request.namespace_name
    = request.name = request.item = {};
}

/// @pre they match
void fill_in(const pattern& expected, const path_segments& path,
             api_request& out) {
  clear_names(out);
  for (size_t i = 0; i < expected.size; ++i)
    if (auto field = expected.segments[i].field)
      out.*field = path.parts[i];
}

// -- what a row is about ------------------------------------------------------

/// Returns the role that these kinds share, if there is one.
constexpr std::optional<actors::kind_role> role_of(route_kinds kinds) {
  switch (kinds) {
  case route_kinds::logs:
    return actors::kind_role::log;
  case route_kinds::subscriptions:
    return actors::kind_role::subscription;
  case route_kinds::sources:
    return actors::kind_role::source;
  case route_kinds::groups:
    return actors::kind_role::group;
  case route_kinds::flows:
    return actors::kind_role::flow;
  default:
    return {};
  }
}

const actors::resource_kind* find_role(actors::kind_role role,
                                       std::string_view plural) {
  for (const auto* kind : actors::kinds())
    if (kind->role == role && (plural.empty() || kind->plural == plural))
      return kind;
  return nullptr;
}

/// Returns the kind that the row and the path name, or null.
const actors::resource_kind* find_kind_of(const http_route& row,
                                          const api_request& request) {
  if (auto role = role_of(row.kinds))
    return find_role(*role, request.resource);
  auto kind
    = actors::find_kind(request.group, request.version, request.resource);
  auto wants_namespace = row.kinds == route_kinds::namespaced;
  return kind && (*kind)->is_namespaced == wants_namespace ? *kind : nullptr;
}

/// Sets the key "namespace/name". The key is a view of the request's target if
/// the target contains it in one piece.
void set_key(api_request& request) {
  const auto* end
    = request.namespace_name.data() + request.namespace_name.size();
  if (request.name.data() == end + 1) {
    request.key = {request.namespace_name.data(),
                   request.namespace_name.size() + 1 + request.name.size()};
    return;
  }
  request.text = std::make_unique<std::string>(
    actors::run_key(*request.kind, request.namespace_name, request.name));
  request.key = *request.text;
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

/// Makes the row the request's route. Returns false if it is for other kinds.
bool take(const http_route& row, std::string_view method, routed& out) {
  auto& request = out.request;
  if (row.kinds == route_kinds::none) {
    request.resource = row.resource;
    request.group = request.resource.empty() ? "" : "eventd.dev";
  } else {
    if (!row.resource.empty())
      request.resource = row.resource;
    request.kind = find_kind_of(row, request);
    if (request.kind == nullptr)
      return false;
    request.group = request.kind->group;
    request.resource = request.kind->plural;
  }
  if (role_of(row.kinds)) {
    request.version = request.kind->version;
    if (request.key.empty())
      set_key(request);
  }
  request.subresource = row.subresource;
  auto is_collection = request.kind != nullptr && request.name.empty();
  request.verb = verb_of(method, is_collection);
  if (request.verb == request_verb::list && asks_to_watch(request.query))
    request.verb = request_verb::watch;
  out.row = &row;
  out.is_allowed = row.allows(method);
  return true;
}

/// Decodes the percent escapes in the path of an object.
/// @returns false if an escape is malformed or hides a slash
bool decode(path_segments& path, api_request& out) {
  if (out.path.find('%') == out.path.npos)
    return true;
  out.text = std::make_unique<std::string>();
  out.text->reserve(out.path.size()); // It must never move.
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

/// Kubernetes has only /api and versions below it, such as /api/v1.
bool is_other_api(std::string_view path) {
  constexpr std::string_view prefix = "/api/v";
  if (path.starts_with(prefix) && path.size() > prefix.size())
    return !ascii::is_digit(path[prefix.size()]);
  return path.starts_with("/api/") && path != "/api/";
}

void refuse(const http_route& row, routed& out) {
  clear_names(out.request);
  out.row = &row;
  out.is_allowed = true; // Its answer is the same for all methods.
}

} // namespace

struct router::entry {
  http_route row;
  pattern parts;
};

bool http_route::allows(std::string_view method) const {
  for (auto rest = methods; !rest.empty();)
    if (cloudevents::trimmed(take_word(rest, ',')) == method)
      return true;
  return false;
}

router::router(const std::vector<std::span<const http_route>>& tables,
               const fallback_handlers& fallbacks)
  : service_{"{service}", "", fallbacks.service},
    no_object_(for_identified({"", "", fallbacks.no_object})),
    no_channel_(for_identified({"", "", fallbacks.no_channel})),
    nothing_(for_identified({"", "", fallbacks.nothing})),
    root_(for_everybody({"", "", fallbacks.root})),
    other_api_(fallbacks.other_api) {
  for (auto table : tables) {
    for (const auto& row : table) {
      auto parts = read_pattern(row.pattern);
      auto has_namespace = parts.segments[0].word == "{namespace}";
      (has_namespace ? in_namespace_ : reserved_).push_back({row, parts});
    }
  }
}

router::router(const http_route& only)
  : no_object_(only), no_channel_(only), nothing_(only), root_(only) {}

router::~router() = default;

/// A publish gets 400 if neither its path nor its host names a channel, as with
/// Knative's channels. All other requests get 404.
const http_route& router::fallback_for(std::string_view method) const {
  return method == "POST" || method == "OPTIONS" ? no_channel_ : nothing_;
}

void router::route_by_host(std::string_view method, std::string_view host,
                           routed& out) const {
  auto key = actors::channel_of_host(host);
  // Only the name of a partition has a space.
  if (!key || !takes_events() || key->find(' ') != key->npos)
    return refuse(
      method == "GET" && out.request.path == "/" ? root_ : fallback_for(method),
      out);
  auto& request = out.request;
  request.text = std::make_unique<std::string>(std::move(*key));
  request.key = *request.text;
  auto log = actors::named_by(actors::kind_role::log, request.key);
  request.resource = log.kind->plural;
  request.namespace_name = log.namespace_name;
  request.name = log.name;
  for (const auto& candidate : in_namespace_)
    if (candidate.row.takes_events && take(candidate.row, method, out))
      return;
}

routed router::route_to(const actors::served_host& service,
                        std::string_view target) const {
  routed out{&service_, true, {}};
  auto& request = out.request;
  request.verb = request_verb::create;
  request.group = service.group;
  request.resource = service.resource();
  request.subresource = "proxy";
  request.path = take_word(target, '?');
  request.query = target;
  request.text = std::make_unique<std::string>(
    service.namespace_name + ' ' + service.name + ' ' + service.key);
  request.key = *request.text;
  request.namespace_name = take_word(request.key, ' ');
  request.name = take_word(request.key, ' ');
  return out;
}

routed router::route(std::string_view method, std::string_view target,
                     std::string_view host, bool wants_websocket) const {
  routed out;
  auto& request = out.request;
  request.verb = verb_of(method, /*is_collection=*/false);
  request.path = take_word(target, '?');
  request.query = target;
  if (request.path == "/" || request.path == "*") {
    route_by_host(method, host, out);
    return out;
  }
  auto path = split_path(request.path);
  auto is_reserved = actors::is_reserved_namespace(path.parts[0]);
  auto is_object = path.parts[0] == "apis";
  if (is_object && other_api_ && is_other_api(request.path)) {
    refuse(*other_api_, out);
    return out;
  }
  if (is_object && !decode(path, request)) {
    refuse(no_object_, out);
    return out;
  }
  // If a script leaves out the name by mistake, it must not delete the whole
  // collection.
  auto lacks_name = path.ends_in_slash && method == "DELETE";
  for (const auto& [row, parts] : is_reserved ? reserved_ : in_namespace_) {
    if (lacks_name || (row.needs_websocket && !wants_websocket)
        || !matches(parts, path))
      continue;
    fill_in(parts, path, request);
    if (take(row, method, out))
      return out;
  }
  if (is_object)
    refuse(no_object_, out);
  else
    refuse(is_reserved ? nothing_ : fallback_for(method), out);
  return out;
}

} // namespace eventd::runtime
