// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/reviews.hpp"

#include <algorithm>
#include <array>

#include <boost/json/array.hpp>

#include "actors/base/object/schema_types.hpp"

namespace eventd::runtime {

namespace {

using actors::object_schema;

/// The fields of the questions, with the numbers that Kubernetes gave them.
/// Named, because the files of a folder may be compiled as one.
namespace questions {

using actors::schemas::text;

constexpr std::string_view authorization = "authorization.k8s.io/v1";
constexpr std::string_view authentication = "authentication.k8s.io/v1";

constexpr object_schema resource({
  {"namespace", &text, "Empty: all.", 1},
  {"verb", &text, "Such as get, list, create or delete.", 2},
  {"group", &text, "API group; * for all.", 3},
  {"version", &text, "API version; * for all.", 4},
  {"resource", &text, "Such as channels; * for all.", 5},
  {"subresource", &text, "Such as status.", 6},
  {"name", &text, "Empty: all.", 7},
});
constexpr object_schema path({
  {"path", &text, "Such as /metrics.", 1},
  {"verb", &text, "HTTP method in lower case.", 2},
});
constexpr object_schema access({
  {"resourceAttributes", &resource, "Asks about objects.", 1},
  {"nonResourceAttributes", &path, "Asks about another path.", 2},
});
constexpr object_schema access_review({
  {"spec", &access, "What the user wants to do.", 2},
});

constexpr object_schema rules({
  {"namespace", &text, "Where.", 1},
});
constexpr object_schema rules_review({
  {"spec", &rules, "The namespace to ask about.", 2},
});

constexpr object_schema subject_review({
  {"status", &actors::schemas::open_object, "The answer.", 2},
});

constexpr object_schema bound({
  {"kind", &text, "Kind of the object.", 1},
  {"apiVersion", &text, "Its version.", 2},
  {"name", &text, "Its name.", 3},
  {"uid", &text, "Its uid.", 4},
});
constexpr object_schema token({
  {"audiences", &actors::schemas::texts, "The audiences of the token.", 1},
  {"boundObjectRef", &bound,
   "The token becomes invalid when this object is deleted.", 3},
  {"expirationSeconds", &actors::schemas::integer, "How long it is valid.", 4},
});
constexpr object_schema token_request({
  {"spec", &token, "What the token is for.", 2},
});

} // namespace questions

constexpr auto review_table = std::to_array<review>({
  {"/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
   questions::authorization, "SelfSubjectAccessReview",
   "Asks whether the user may do one thing.", &questions::access_review,
   review_topic::access},
  {"/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
   questions::authorization, "SelfSubjectRulesReview",
   "Asks what the user may do in a namespace.", &questions::rules_review,
   review_topic::rules},
  {"/apis/authentication.k8s.io/v1/selfsubjectreviews",
   questions::authentication, "SelfSubjectReview", "Asks who the user is.",
   &questions::subject_review, review_topic::user},
  // kubectl 1.27 asks for this version.
  {"/apis/authentication.k8s.io/v1beta1/selfsubjectreviews",
   "authentication.k8s.io/v1beta1", "SelfSubjectReview",
   "Asks who the user is.", &questions::subject_review, review_topic::user},
  {"/api/v1/namespaces/*/serviceaccounts/*/token", questions::authentication,
   "TokenRequest", "Creates a token for a ServiceAccount.",
   &questions::token_request, review_topic::token},
});

bool fits(std::string_view pattern, std::string_view path) {
  for (;;) {
    auto wanted = pattern.substr(0, pattern.find('/'));
    auto given = path.substr(0, path.find('/'));
    if (wanted == "*" ? given.empty() : wanted != given)
      return false;
    pattern.remove_prefix(wanted.size());
    path.remove_prefix(given.size());
    if (pattern.empty() || path.empty())
      return pattern.empty() && path.empty();
    pattern.remove_prefix(1);
    path.remove_prefix(1);
  }
}

} // namespace

std::span<const review> reviews() {
  return review_table;
}

const review* find_review(std::string_view path) {
  const auto* found = std::ranges::find_if(
    review_table, [&](const review& x) { return fits(x.path, path); });
  return found == review_table.end() ? nullptr : found;
}

} // namespace eventd::runtime
