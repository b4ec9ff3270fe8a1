// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/dialects.hpp"

#include <algorithm>
#include <array>

#include "actors/base/filter/characters.hpp"
#include "actors/base/filter/expression.hpp"
#include "actors/base/object/schema_types.hpp"

namespace eventd::actors {

namespace {

constexpr schema nested_filters{value_type::list, {}, &schemas::open_object};
// The schema is open, so that a misspelt field reaches this file and is
// refused. If it were dropped, the filter would let more events through.
constexpr open_schema one_dialect({
  {"exact", &schemas::text_map,
   "Matches if each of these attributes has exactly the given value."},
  {"prefix", &schemas::text_map,
   "Matches if each of these attributes begins with the given text."},
  {"suffix", &schemas::text_map,
   "Matches if each of these attributes ends with the given text."},
  {"all", &nested_filters, "Matches if all of these filters match."},
  {"any", &nested_filters, "Matches if at least one of these filters matches."},
  {"not", &schemas::open_object, "Matches if this filter does not match."},
  {"cesql", &schemas::text, "A condition in CloudEvents SQL."},
  {"sql", &schemas::text, "Another name for cesql."},
});
constexpr open_schema source_and_type({
  {"source", &schemas::text, "The source. Any, or no value, matches all."},
  {"type", &schemas::text, "The type. Any, or no value, matches all."},
});
constexpr auto attribute_filter_fields = std::to_array<field>({
  {"attributes", &schemas::text_map,
   "The attributes that an event must have, with their values. An empty value "
   "matches any value."},
  {"sourceAndType", &source_and_type,
   "The 2019 format: the source and type that an event must have. It cannot be "
   "set together with attributes."},
});

/// Returns an expression whose value is exactly this text.
std::string text_expression(std::string_view text) {
  std::string out = "'";
  bool is_split = false;
  for (size_t i = 0; i < text.size(); ++i) {
    // A literal cannot have a single backslash in front of a quote.
    auto next = text.find_first_not_of('\\', i);
    if (text[i] == '\\' && (next == text.npos || text[next] == '\'')) {
      out += R"(', TRIM('\ '), ')";
      is_split = true;
    } else {
      out.append(text[i] == '\'' ? 2 : 1, text[i]);
    }
  }
  return is_split ? "CONCAT(" + out + "')" : out + '\'';
}

/// If the attribute is missing, the condition is false and raises no error.
std::string attribute_condition(std::string_view dialect, std::string_view name,
                                std::string_view wanted) {
  auto attribute = cesql::spell_attribute(name);
  if (wanted.empty())
    return "EXISTS " + attribute;
  auto test = attribute;
  if (dialect == "prefix" || dialect == "suffix")
    test = (dialect == "prefix" ? "LEFT(" : "RIGHT(") + attribute + ", "
           + std::to_string(cesql::count_characters(wanted)) + ')';
  test += " = " + text_expression(wanted);
  if (name == "type" || name == "source" || name == "id")
    return test;
  return "(EXISTS " + attribute + " AND " + test + ')';
}

std::string chain_of(const std::vector<std::string>& parts, const char* word) {
  std::string out;
  for (const auto& x : parts)
    out += (out.empty() ? "" : word) + x;
  return parts.size() > 1 ? '(' + out + ')' : out;
}

event_filter parse_member(strict_reader& in, std::string_view key,
                          const std::string& text) {
  auto made = event_filter::parse(text);
  if (made)
    return *made;
  in.refuse(key, made.error().detail.substr(std::size("filter:")));
  return {};
}

// The functions below return CESQL that can be an operand of AND and OR, or an
// empty text if the member is empty. They recurse as deep as the document is
// nested.

std::string translate_map(strict_reader& in, std::string_view dialect) {
  auto members = in.object(dialect);
  if (!members.present())
    return {};
  std::vector<std::string> parts;
  for (const auto& x : in.any(dialect)->get_object()) {
    std::string_view name = x.key();
    auto wanted = members.string(name);
    if (name.empty()
        || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789")
             != name.npos)
      members.refuse(
        name,
        "the name of an attribute may have only lower-case letters and digits");
    else if (!wanted || (wanted->empty() && dialect != "attributes"))
      members.refuse(name, "must not be empty");
    else if (wanted->size() > filter_bytes_max)
      members.refuse(name, "is longer than a filter may be");
    else
      parts.push_back(attribute_condition(dialect, name, *wanted));
  }
  // Sorted, so that the order of the members does not change the filter.
  std::ranges::sort(parts);
  return chain_of(parts, " AND ");
}

std::string translate_source_and_type(strict_reader members) {
  std::vector<std::string> parts;
  for (const auto* name : {"source", "type"}) {
    auto wanted = members.string(name).value_or("");
    if (wanted.size() > filter_bytes_max)
      members.refuse(name, "is longer than a filter may be");
    else if (!wanted.empty() && wanted != "Any")
      parts.push_back(attribute_condition("exact", name, wanted));
  }
  members.done();
  return chain_of(parts, " AND ");
}

std::string translate_filter(strict_reader in, bool is_required);

std::string translate_list(strict_reader& in, std::string_view key,
                           bool is_required) {
  const auto* list = in.any(key);
  if (list && !list->is_array())
    in.refuse(key, mismatch("a list", *list));
  if (!list || !list->is_array())
    return {};
  std::vector<std::string> parts;
  for (const auto& x : list->get_array()) {
    auto path = in.path_of(key) + '[' + std::to_string(parts.size()) + ']';
    parts.push_back(translate_filter(strict_reader::open(x, path, in.problem()),
                                     is_required));
  }
  return chain_of(parts, key == "any" ? " OR " : " AND ");
}

std::string translate_dialect(strict_reader& in, std::string_view dialect,
                              bool is_required) {
  if (dialect == "all" || dialect == "any")
    return translate_list(in, dialect, is_required && dialect == "all");
  if (dialect == "not")
    return "NOT (" + translate_filter(in.object(dialect), false) + ')';
  if (!dialect.ends_with("sql"))
    return translate_map(in, dialect);
  auto filter = parse_member(in, dialect, in.string(dialect).value_or(""));
  // As in Knative, an error makes only this expression false.
  return (is_required ? "(" : "TRY(") + std::string{filter.text()} + ')';
}

/// @param is_required true if an event must match this filter to match at all
std::string translate_filter(strict_reader in, bool is_required) {
  auto is_filled = [&](const field& x) {
    const auto* given = in.any(x.name);
    return given
           && (x.name == "not"
               || (*given != json::object{} && *given != json::array{}
                   && *given != ""));
  };
  // As in Knative, an empty dialect beside a filled one does not count.
  auto has_filled = std::ranges::any_of(one_dialect.fields, is_filled);
  std::string dialect;
  for (const auto& x : one_dialect.fields) {
    if (!in.any(x.name) || (has_filled && !is_filled(x)))
      continue;
    if (!dialect.empty())
      in.refuse("multiple dialects found: " + dialect + " and "
                + std::string{x.name}
                + "; put each into its own item of a list");
    dialect = x.name;
  }
  in.done();
  if (dialect.empty())
    in.refuse(
      "must have one of exact, prefix, suffix, all, any, not and cesql");
  if (in.problem())
    return {};
  auto made = translate_dialect(in, dialect, is_required);
  if (made.empty())
    in.refuse(dialect, "must not be empty");
  return made;
}

} // namespace

const schema schemas::attribute_filter{.type = value_type::object,
                                       .fields = attribute_filter_fields,
                                       .is_open = true};
const schema schemas::filter_list{value_type::list, {}, &one_dialect};

std::string exact_condition(std::string_view name, std::string_view value) {
  return attribute_condition("exact", name, value);
}

result<event_filter> filter_of_spec(const json::object& spec) {
  std::optional<failure> problem;
  strict_reader in{spec, "spec", problem};
  auto simple = in.object("filter");
  auto attributes = translate_map(simple, "attributes");
  if (auto old = simple.object("sourceAndType"); old.present()) {
    if (!attributes.empty())
      simple.refuse("must have only one of attributes and sourceAndType");
    attributes = translate_source_and_type(old);
  }
  simple.done();
  auto list = translate_list(in, "filters", true);
  event_filter made;
  if (!list.empty())
    made = parse_member(in, "filters", list);
  else if (!attributes.empty())
    made = parse_member(in, "filter", attributes);
  if (problem)
    return *problem;
  return made;
}

} // namespace eventd::actors
