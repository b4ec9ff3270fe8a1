// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <map>
#include <sstream>
#include <vector>

#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/kube_api/openapi_schema.hpp"
#include "tools/reference/pages.hpp"

namespace eventd::reference {

namespace {

using actors::resource_kind;
using actors::schema;
using actors::value_type;
using runtime::common_schema;

/// Joins words: "a, b or c".
std::string join(const std::vector<std::string>& all, std::string_view last) {
  std::string made;
  for (size_t i = 0; i < all.size(); ++i)
    made += (i == 0                ? ""
             : i + 1 == all.size() ? std::string{last}
                                   : ", ")
            + all[i];
  return made;
}

std::string code(std::string_view text) {
  return '`' + std::string{text} + '`';
}

/// Returns null if the schema has no name of its own.
const common_schema* find_common(const schema& x) {
  auto all = runtime::common_schemas();
  auto found = std::ranges::find(all, &x, &common_schema::fields);
  return found == all.end() ? nullptr : &*found;
}

/// Returns "Destination" for "dev.knative.duck.v1.Destination".
std::string title(const common_schema& x) {
  return std::string{x.name.substr(x.name.rfind('.') + 1)};
}

std::string lower(std::string text) {
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
  });
  return text;
}

std::string link(const std::string& heading) {
  return '[' + heading + "](#" + lower(heading) + ')';
}

std::string text_type(const schema& x) {
  std::vector<std::string> words;
  for (auto word : x.words)
    words.push_back(code(word));
  if (!words.empty())
    return join(words, " or ");
  if (x.format == "date-time")
    return "time";
  if (x.format == "uri")
    return "URL";
  if (x.format == "byte")
    return "base64";
  return x.format.empty() ? "text" : std::string{x.format};
}

std::string type_of(const schema& x) {
  if (const auto* common = find_common(x))
    return link(title(*common));
  switch (x.type) {
  case value_type::any:
    return "anything";
  case value_type::text:
    return text_type(x);
  case value_type::integer:
    return "number";
  case value_type::boolean:
    return "`true` or `false`";
  case value_type::object:
    return "object";
  case value_type::list:
    return "list of " + type_of(*x.items);
  case value_type::map:
    return x.items->type == value_type::any ? "object"
                                            : "map of " + type_of(*x.items);
  case value_type::number_or_text:
    break;
  }
  return "number or text";
}

/// Writes a row for each field, and for the fields of nested objects.
void add_rows(std::ostream& out, const schema& x, const std::string& prefix) {
  for (const auto& row : x.fields) {
    auto path = prefix + std::string{row.name};
    out << "| " << code(path) << " | " << type_of(*row.type)
        << (row.required ? ", required" : "")
        << (row.read_only ? ", read-only" : "") << " | " << row.about << " |\n";
    const auto* inner = row.type;
    for (; inner->items && !find_common(*inner); inner = inner->items)
      path += inner->type == value_type::list ? "[]" : ".*";
    if (!find_common(*inner))
      add_rows(out, *inner, path + '.');
  }
}

void add_fields(std::ostream& out, const schema& x) {
  out << "\n| field | type | meaning |\n|---|---|---|\n";
  add_rows(out, x, "");
}

/// "Name, URL and Age; with `-o wide` also Reason".
std::string columns_of(const resource_kind& kind) {
  std::vector<std::string> always;
  std::vector<std::string> wide;
  for (const auto& x : kind.columns)
    (x.wide ? wide : always).emplace_back(x.name);
  return join(always, " and ")
         + (wide.empty() ? "" : "; with `-o wide` also " + join(wide, " and "));
}

std::vector<std::string> codes(std::initializer_list<std::string_view> first,
                               std::span<const std::string_view> others) {
  std::vector<std::string> made;
  for (auto x : first)
    made.push_back(code(x));
  for (auto x : others)
    made.push_back(code(x));
  return made;
}

void add_kind(std::ostream& out, const resource_kind& kind) {
  out << "\n## " << kind.name << "\n\n"
      << kind.about << "\n\n- Version: " << code(kind.api_version());
  if (!kind.aliases.empty())
    out << ", also " << join(codes({}, kind.aliases), " and ");
  out << "\n- Names: "
      << join(codes({kind.plural, kind.singular()}, kind.short_names), " or ")
      << "\n- Columns: " << columns_of(kind) << '\n';
  if (!kind.is_namespaced)
    out << "- It belongs to no namespace.\n";
  add_fields(out, *kind.fields);
}

/// Writes one table of all kinds. Kinds of two API groups can have the same
/// name. A number then tells their headings apart, as on GitHub.
void add_contents(std::ostream& out) {
  out << "| kind | group | meaning |\n|---|---|---|\n";
  std::map<std::string_view, int> seen;
  for (const auto* kind : actors::kinds()) {
    auto n = seen[kind->name]++;
    out << "| [" << kind->name << "](#" << lower(std::string{kind->name})
        << (n ? '-' + std::to_string(n) : "") << ") | "
        << (kind->group.empty() ? "core" : kind->group) << " | " << kind->about
        << " |\n";
  }
}

} // namespace

std::string kinds_page() {
  std::ostringstream out;
  out << "# Kinds and fields\n\n"
         "These are all kinds of objects, with the fields that eventd accepts"
         " and those that it\nfills in. `kubectl explain channel.spec` prints"
         " the same. Each object also has `apiVersion`,\n`kind` and"
         " [`metadata`](#objectmeta).\n\n";
  add_contents(out);
  for (const auto* kind : actors::kinds())
    add_kind(out, *kind);
  for (const auto& x : runtime::common_schemas())
    if (out.str().find("](#" + lower(title(x)) + ')') != std::string::npos) {
      out << "\n## " << title(x) << "\n\n" << x.about << '\n';
      add_fields(out, *x.fields);
    }
  out << "\n`eventd-reference` makes this page from the code of the kinds in\n"
         "[actors/kind](../../actors/kind/kind.hpp). The test `reference` "
         "fails if"
         " it is out of date.\n";
  return out.str();
}

} // namespace eventd::reference
