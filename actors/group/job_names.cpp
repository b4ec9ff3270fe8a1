// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/job_names.hpp"

#include <cstring>

#include "actors/base/object/document.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

job_label label_for(std::string_view name, std::string resource) {
  // A type without an id names no resource.
  if (resource.ends_with('/'))
    resource.clear();
  return {std::string{take_word(name, ';')}, std::move(resource)};
}

} // namespace

job_label label_of(const event_view& event) {
  auto subject = event.find("subject");
  return label_for(event.type(), std::string{subject ? subject->value : ""});
}

job_label label_of(const call_body& body) {
  auto x = parse_document(body.bytes);
  if (!x)
    return {};
  std::string resource{string_at(*x, "resourceType")};
  if (!resource.empty())
    resource += '/';
  resource += string_at(*x, "resourceId");
  return label_for(string_at(*x, "name"), std::move(resource));
}

/// We avoid `fnmatch`, which backtracks and takes seconds for a long text.
bool fits_pattern(std::string_view text, std::string_view pattern) {
  if (pattern.find('*') == pattern.npos)
    return text == pattern;
  auto first = take_word(pattern, '*');
  if (!text.starts_with(first))
    return false;
  text.remove_prefix(first.size());
  while (pattern.find('*') != pattern.npos) {
    auto piece = take_word(pattern, '*');
    const auto* found = static_cast<const char*>(
      ::memmem(text.data(), text.size(), piece.data(), piece.size()));
    if (!found)
      return false;
    text.remove_prefix(found - text.data() + piece.size());
  }
  return text.ends_with(pattern);
}

bool takes_name(const group_member& member, std::string_view name) {
  if (member.names.empty() || name.empty())
    return true;
  for (std::string_view rest = member.names; !rest.empty();)
    if (fits_pattern(name, take_word(rest)))
      return true;
  return false;
}

} // namespace eventd::actors
