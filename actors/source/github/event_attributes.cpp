// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/event_attributes.hpp"

#include <algorithm>
#include <array>

#include "actors/base/text/utf8.hpp"

namespace eventd::actors {

namespace {

namespace github_tables {

struct subject_row {
  std::string_view event;
  std::string_view path; ///< Where the subject is in the payload.
  bool is_url = false;   ///< The subject is the part after the last slash.
};

// As in pkg/common/events.go of knative-extensions/eventing-github.
constexpr auto subjects = std::to_array<subject_row>({
  {"commit_comment", "comment.html_url", true},
  {"create", "ref_type"},
  {"delete", "ref_type"},
  {"deployment_status", "deployment.id"},
  {"fork", "forkee.id"},
  {"installation_repositories", "installation.id"},
  {"integration_installation", "installation.id"},
  {"integration_installation_repositories", "installation.id"},
  {"issue_comment", "comment.html_url", true},
  {"issues", "issue.number"},
  {"label", "label.name"},
  {"membership", "member.id"},
  {"milestone", "milestone.number"},
  {"org_block", "action"},
  {"organization", "action"},
  {"page_build", "id"},
  {"ping", "hook_id"},
  {"project", "action"},
  {"project_card", "action"},
  {"project_column", "action"},
  {"public", "repository.id"},
  {"pull_request", "pull_request.number"},
  {"pull_request_review", "review.id"},
  {"pull_request_review_comment", "comment.id"},
  {"push", "compare", true},
  {"release", "release.tag_name"},
  {"repository_vulnerability_alert", "alert.id"},
  {"security_advisory", "security_advisory.ghsa_id"},
  {"status", "sha"},
  {"team_add", "repository.id"},
  {"watch", "repository.id"},
});

struct extension_row {
  std::string_view name;
  std::string_view path;
};

// If a name has several paths, the first one with a value wins.
constexpr auto extensions = std::to_array<extension_row>({
  {"owner", "repository.owner.login"},
  {"owner", "organization.login"},
  {"repository", "repository.name"},
  {"sender", "sender.login"},
  {"installation", "installation.id"},
  {"action", "action"},
  {"assignee", "assignee.login"},
  {"context", "context"},
  {"created", "created"},
  {"deleted", "deleted"},
  {"forced", "forced"},
  {"label", "label.name"},
  {"name", "name"},
  {"number", "number"},
  {"pusher", "pusher.name"},
  {"ref", "ref"},
  {"release", "release.name"},
  {"review", "review.state"},
  {"scope", "scope"},
  {"state", "state"},
});

} // namespace github_tables

/// Returns a string, number or boolean as text. Anything else becomes empty.
std::string scalar_at(const json::object& payload, std::string_view path) {
  const auto* found = find_path(payload, path);
  if (found == nullptr)
    return {};
  if (found->is_string())
    return attribute_text(std::string_view{found->get_string()});
  if (found->is_int64())
    return std::to_string(found->get_int64());
  if (found->is_uint64())
    return std::to_string(found->get_uint64());
  if (found->is_bool())
    return found->get_bool() ? "true" : "false";
  return {};
}

/// Returns the wiki pages that a `gollum` event is about: "Home,Install".
std::string pages_of(const json::object& payload) {
  std::string names;
  for (const auto* page : objects_at(payload, "pages"))
    names.append(names.empty() ? "" : ",")
      .append(string_at(*page, "page_name"));
  return attribute_text(names);
}

} // namespace

std::string subject_of(std::string_view event, const json::object& payload) {
  if (event == "gollum")
    return pages_of(payload);
  const auto* row = std::ranges::find(github_tables::subjects, event,
                                      &github_tables::subject_row::event);
  if (row == github_tables::subjects.end())
    return scalar_at(payload, std::string{event} + ".id");
  auto text = scalar_at(payload, row->path);
  return row->is_url ? text.substr(text.rfind('/') + 1) : text;
}

std::vector<std::pair<std::string, std::string>>
extensions_of(const json::object& payload) {
  std::vector<std::pair<std::string, std::string>> extensions;
  for (const auto& [name, path] : github_tables::extensions) {
    if (!extensions.empty() && extensions.back().first == name)
      continue;
    if (auto value = scalar_at(payload, path); !value.empty())
      extensions.emplace_back(name, std::move(value));
  }
  return extensions;
}

} // namespace eventd::actors
