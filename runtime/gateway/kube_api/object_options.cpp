// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/object_options.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/base/text/yaml.hpp"
#include "runtime/gateway/kube_api/protobuf.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

using actors::object_request;
using actors::object_verb;
using actors::patch_kind;

/// All parameters that Kubernetes has. Each request uses those that apply to
/// it, and ignores the others. Any other name is refused, because a deletion
/// with a misspelt selector would delete everything.
constexpr auto option_names
  = std::to_array<std::string_view>({"allowWatchBookmarks",
                                     "continue",
                                     "dryRun",
                                     "fieldManager",
                                     "fieldSelector",
                                     "fieldValidation",
                                     "force",
                                     "gracePeriodSeconds",
                                     "includeObject",
                                     "labelSelector",
                                     "limit",
                                     "orphanDependents",
                                     "pretty",
                                     "propagationPolicy",
                                     "resourceVersion",
                                     "resourceVersionMatch",
                                     "sendInitialEvents",
                                     "timeout",
                                     "timeoutSeconds",
                                     "watch"});

/// Handles one parameter, and may set a failure.
using option_setter
  = std::function<void(const std::string& key, const std::string& value)>;

/// Go's clients write a space as a plus.
std::optional<std::string> decoded_option(std::string_view text) {
  std::string spaced{text};
  std::ranges::replace(spaced, '+', ' ');
  return percent_decoded(spaced);
}

failure unknown_option(const std::string& key) {
  std::string known;
  for (auto name : option_names)
    known.append(known.empty() ? "" : ", ").append(name);
  return {ec::invalid_request,
          "query parameter " + key + ": is not known; known are " + known, key};
}

result<void> read_options_in(std::string_view query,
                             std::optional<failure>& problem,
                             const option_setter& set) {
  while (!query.empty()) {
    auto part = take_word(query, '&');
    if (part.empty())
      continue;
    auto key = decoded_option(take_word(part, '='));
    auto value = decoded_option(part);
    if (!key || !value)
      return failure{ec::invalid_request,
                     "the query has a percent sign without two hex digits"};
    if (std::ranges::find(option_names, *key) == option_names.end())
      return unknown_option(*key);
    set(*key, *value);
    if (problem)
      return *problem;
  }
  return {};
}

failure refused(const std::string& key, const std::string& why) {
  return {ec::invalid_request, "query parameter " + key + ": " + why, key};
}

/// Whether the client wants a Table, and prefers it.
bool wants_table(std::string_view accept) {
  auto first = accept.substr(0, accept.find(','));
  return first.find("as=Table") != first.npos
         && first.find("v=v1beta1") == first.npos;
}

/// Reads `continue`: "100:prod/orders".
std::optional<failure> read_page(const std::string& text, read_options& out) {
  if (text.empty())
    return {};
  auto colon = text.find(':');
  auto version = parse_number(text.substr(0, colon));
  if (!version || colon == text.npos)
    return refused("continue", "it must be the value from the previous page");
  out.page_version = version;
  out.after = text.substr(colon + 1);
  return {};
}

} // namespace

result<read_options> read_options_of(const api_request& request,
                                     std::string_view accept) {
  read_options x;
  x.is_table = wants_table(accept);
  std::string labels;
  std::string fields;
  std::optional<failure> problem;
  auto number = [&](const std::string& key, const std::string& value) {
    auto found = parse_number(value);
    if (!found && !value.empty())
      problem = refused(key, "'" + value + "' must be a whole number");
    return found.value_or(0);
  };
  auto ok
    = read_options_in(request.query, problem,
                      [&](const std::string& key, const std::string& value) {
                        if (key == "watch")
                          x.watch = is_true(value);
                        else if (key == "labelSelector")
                          labels = value;
                        else if (key == "fieldSelector")
                          fields = value;
                        else if (key == "limit")
                          x.limit = number(key, value);
                        else if (key == "continue")
                          problem = read_page(value, x);
                        else if (key == "resourceVersion" && !value.empty())
                          x.version = number(key, value);
                        else if (key == "allowWatchBookmarks")
                          x.bookmarks = is_true(value);
                        else if (key == "sendInitialEvents")
                          x.initial_events = is_true(value);
                        else if (key == "timeoutSeconds")
                          x.timeout_s = number(key, value);
                        else if (key == "includeObject")
                          x.object = value == "Object" ? row_object::whole
                                     : value == "None" ? row_object::none
                                                       : row_object::metadata;
                      });
  if (!ok)
    return ok.error();
  auto select
    = EVENTD_TRY(selector::parse(labels, fields, *request.kind->fields));
  x.select = std::move(select);
  x.fresh = !(x.version && *x.version == 0);
  if (x.version && (*x.version == 0 || x.initial_events))
    x.version.reset();
  return x;
}

// -- changes ------------------------------------------------------------------

namespace {

object_verb verb_of_change(request_verb x) {
  switch (x) {
  case request_verb::update:
    return object_verb::replace;
  case request_verb::patch:
    return object_verb::patch;
  case request_verb::remove:
  case request_verb::remove_all:
    return object_verb::remove;
  default:
    return object_verb::create;
  }
}

/// Returns the media type without parameters, in lower case.
std::string type_alone(std::string_view content_type) {
  std::string made;
  for (auto c : content_type.substr(0, content_type.find(';')))
    if (c != ' ' && c != '\t')
      made += ascii::lower(c);
  return made;
}

struct patch_type {
  std::string_view media_type;
  patch_kind kind;
};
constexpr auto patch_types = std::to_array<patch_type>({
  {"application/apply-patch+yaml", patch_kind::manifest},
  {"application/json-patch+json", patch_kind::json},
  {"application/merge-patch+json", patch_kind::merge},
  {"application/strategic-merge-patch+json", patch_kind::strategic},
});

/// Returns the format of the body. For a patch, it also sets `out.patch`.
result<manifest_format> format_of(object_request& out,
                                  std::string_view content_type) {
  auto type = type_alone(content_type);
  if (out.verb == object_verb::patch) {
    for (const auto& known : patch_types)
      if (type == known.media_type) {
        out.patch = known.kind;
        return known.kind == patch_kind::manifest ? manifest_format::guess
                                                  : manifest_format::json;
      }
    return failure{ec::unsupported_media,
                   "PATCH does not take '" + type
                     + "'; use application/apply-patch+yaml, "
                       "application/merge-patch+json or "
                       "application/json-patch+json",
                   "Content-Type"};
  }
  if (type.empty())
    return manifest_format::guess;
  if (type == "application/json")
    return manifest_format::json;
  if (type == "application/yaml" || type == "application/x-yaml"
      || type == "text/yaml")
    return manifest_format::yaml;
  return failure{ec::unsupported_media,
                 "'" + type
                   + "' is not supported; use application/json or "
                     "application/yaml",
                 "Content-Type"};
}

/// Returns the one document in a body, or null for a deletion without one.
result<boost::json::value> document_in(object_request& out,
                                       std::string_view content_type,
                                       std::string_view body) {
  if (type_alone(content_type) == protobuf_media_type) {
    auto made = EVENTD_TRY(decode_protobuf(body));
    // Braces would make a list of it.
    return boost::json::value(std::move(made));
  }
  auto is_removal = out.verb == object_verb::remove;
  auto format
    = EVENTD_TRY(is_removal ? result<manifest_format>{manifest_format::guess}
                            : format_of(out, content_type));
  auto all = EVENTD_TRY(parse_manifests(body, format));
  if (all.empty() && is_removal)
    return boost::json::value{};
  if (all.size() != 1)
    return failure{ec::invalid_request,
                   "the body must hold one document, but it holds "
                     + std::to_string(all.size())};
  return std::move(all.front());
}

/// Refuses unknown words, so that a typo cannot delete what should be kept.
bool read_propagation(std::string_view word, object_request& out) {
  if (word == "Orphan")
    out.dependents = actors::propagation::orphan;
  else if (word == "Foreground")
    out.dependents = actors::propagation::foreground;
  else if (word != "Background")
    return false;
  return true;
}

result<void> read_change_query(std::string_view query, object_request& out) {
  std::optional<failure> problem;
  return read_options_in(
    query, problem, [&](const std::string& key, const std::string& value) {
      if (key == "dryRun") {
        if (value != "All")
          problem = refused(key, "'" + value + "' must be All");
        out.dry_run = true;
      } else if (key == "fieldManager") {
        out.field_manager = value;
      } else if (key == "force") {
        out.force = is_true(value);
      } else if (key == "fieldValidation") {
        if (value == "Warn")
          out.validation = actors::field_validation::warn;
        else if (value == "Ignore")
          out.validation = actors::field_validation::ignore;
        else if (value != "Strict" && !value.empty())
          problem
            = refused(key, "'" + value + "' must be Strict, Warn or Ignore");
      } else if (key == "propagationPolicy") {
        if (!read_propagation(value, out))
          problem = refused(key, "'" + value
                                   + "' must be Background, Foreground or "
                                     "Orphan");
      } else if (key == "orphanDependents" && is_true(value)) {
        out.dependents = actors::propagation::orphan;
      }
    });
}

/// Reads Kubernetes' DeleteOptions.
result<void> read_removal(const boost::json::object& options,
                          object_request& out) {
  auto policy = actors::string_at(options, "propagationPolicy");
  if (!policy.empty() && !read_propagation(policy, out))
    return failure{ec::invalid_request,
                   "propagationPolicy: '" + std::string{policy}
                     + "' must be Background, Foreground or Orphan",
                   "propagationPolicy"};
  if (actors::is_true_at(options, "orphanDependents"))
    out.dependents = actors::propagation::orphan;
  out.uid = actors::string_at(options, "preconditions.uid");
  out.version_wanted
    = actors::string_at(options, "preconditions.resourceVersion");
  out.dry_run = out.dry_run || !actors::array_at(options, "dryRun").empty();
  return {};
}

} // namespace

result<object_request> change_of(const api_request& request,
                                 std::string_view content_type,
                                 std::string_view body) {
  object_request made;
  made.verb = verb_of_change(request.verb);
  made.group = request.group;
  made.version = request.version;
  made.plural = request.resource;
  made.namespace_name = request.namespace_name;
  made.name = request.name;
  made.subresource = request.subresource;
  EVENTD_TRY(read_change_query(request.query, made));
  if (made.verb == object_verb::remove && body.empty())
    return made;
  auto document = EVENTD_TRY(document_in(made, content_type, body));
  if (made.verb == object_verb::remove) {
    if (document.is_object())
      EVENTD_TRY(read_removal(document.get_object(), made));
    return made;
  }
  if (made.patch == patch_kind::manifest && !made.field_manager.empty()
      && made.verb == object_verb::patch)
    made.patch = patch_kind::apply;
  made.body = boost::json::serialize(document);
  return made;
}

} // namespace eventd::runtime
