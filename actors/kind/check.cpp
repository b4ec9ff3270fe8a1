// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/check.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "actors/base/object/duration.hpp"
#include "actors/base/object/object_meta.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

const field* schema_field(const schema& shape, std::string_view name) {
  auto found = std::ranges::find(shape.fields, name, &field::name);
  return found == shape.fields.end() ? nullptr : &*found;
}

/// Whether it is base64. Like Kubernetes, it allows line breaks.
bool is_base64(std::string_view text) {
  std::string line{text};
  std::erase_if(line, [](char c) { return c == '\n' || c == '\r'; });
  return from_base64(line).has_value();
}

/// Returns "linear or exponential", or "a, b or c".
std::string choice_of(std::span<const std::string_view> words) {
  std::string made;
  for (const auto& word : words) {
    if (!made.empty())
      made += &word == &words.back() ? " or " : ", ";
    made += word;
  }
  return made;
}

/// Finds the first wrong field of a document.
class checker {
public:
  void check_fields(const schema& shape, const json::object& members,
                    const std::string& path) {
    for (const auto& x : shape.fields) {
      if (problem)
        return;
      const auto* given = members.if_contains(x.name);
      if (x.read_only)
        continue;
      if (given && !given->is_null())
        check_value(*x.type, *given, path_to(path, x.name));
      else if (path.empty() && !x.required
               && x.type->type == value_type::object)
        // If the whole spec is missing, the error names its required field.
        check_fields(*x.type, {}, std::string{x.name});
      bool is_missing = !given || given->is_null()
                        || (given->is_string() && given->get_string().empty());
      if (x.required && is_missing)
        refuse(path_to(path, x.name), "is required");
    }
  }

  std::optional<failure> problem;

private:
  void refuse(const std::string& path, const std::string& why) {
    if (!problem)
      problem = invalid_field(path, why);
  }

  void check_value(const schema& shape, const json::value& x,
                   const std::string& path) {
    switch (shape.type) {
    case value_type::any:
      return;
    case value_type::text:
      return check_text(shape, x, path);
    case value_type::integer:
      return check_integer(shape, x, path);
    case value_type::boolean:
      return expect(x.is_bool(), "a boolean", x, path);
    case value_type::number_or_text:
      return expect(x.is_int64() || x.is_string(), "an integer or a string", x,
                    path);
    case value_type::object:
      if (x.is_object())
        return check_fields(shape, x.get_object(), path);
      return expect(false, "an object", x, path);
    case value_type::map:
      return check_map(shape, x, path);
    case value_type::list:
      return check_list(shape, x, path);
    }
  }

  void expect(bool is_so, std::string_view wanted, const json::value& x,
              const std::string& path) {
    if (!is_so)
      refuse(path, mismatch(wanted, x));
  }

  void check_integer(const schema& shape, const json::value& x,
                     const std::string& path) {
    expect(x.is_int64(), "an integer", x, path);
    using int32 = std::numeric_limits<int32_t>;
    if (!problem && shape.format == "int32"
        && (x.get_int64() < int32::min() || x.get_int64() > int32::max()))
      refuse(path, "must be " + std::to_string(int32::min()) + " to "
                     + std::to_string(int32::max()));
  }

  void check_text(const schema& shape, const json::value& x,
                  const std::string& path) {
    if (shape.format == "quantity" && x.is_number())
      return;
    if (!x.is_string())
      return refuse(path, mismatch("a string", x));
    std::string_view text = x.get_string();
    if (shape.format == "byte" && !is_base64(text))
      refuse(path, "must be base64");
    if (shape.format == "duration")
      if (auto parsed = parse_duration(text); !parsed)
        refuse(path, parsed.error().detail);
    if (shape.format == "date-time" && !parse_rfc3339(text))
      refuse(path, "'" + std::string{text}
                     + "' must be an RFC 3339 time such as "
                       "2026-01-31T12:00:00Z");
    if (!shape.words.empty()
        && std::ranges::find(shape.words, text) == shape.words.end())
      refuse(path,
             "'" + std::string{text} + "' must be " + choice_of(shape.words));
  }

  void check_map(const schema& shape, const json::value& x,
                 const std::string& path) {
    if (!x.is_object())
      return refuse(path, mismatch("an object", x));
    if (shape.items->type == value_type::any)
      return;
    for (const auto& [key, value] : x.get_object())
      if (!value.is_null())
        check_value(*shape.items, value, path_to(path, key));
  }

  void check_list(const schema& shape, const json::value& x,
                  const std::string& path) {
    if (!x.is_array())
      return refuse(path, mismatch("a list", x));
    if (shape.items->type == value_type::any)
      return;
    size_t i = 0;
    for (const auto& value : x.get_array())
      check_value(*shape.items, value, path + '[' + std::to_string(i++) + ']');
  }
};

/// Removes unknown fields, and collects their paths.
struct unknown_finder {
  void look(const schema& shape, json::value& x, const std::string& path) {
    if (auto* members = x.if_object()) {
      if (shape.type == value_type::object)
        look_at_fields(shape, *members, path);
      else if (shape.type == value_type::map
               && shape.items->type != value_type::any)
        for (auto& [key, value] : *members)
          look(*shape.items, value, path_to(path, key));
    } else if (auto* list = x.if_array();
               list && shape.type == value_type::list) {
      size_t i = 0;
      for (auto& value : *list)
        look(*shape.items, value, path + '[' + std::to_string(i++) + ']');
    }
  }

  void look_at_fields(const schema& shape, json::object& members,
                      const std::string& path) {
    std::vector<std::string> unknown;
    for (auto& [key, value] : members) {
      const auto* known = schema_field(shape, key);
      if (!known && path.empty())
        known = schema_field(schemas::every_object, key);
      if (!known && !shape.is_open)
        unknown.emplace_back(key);
      else if (known && !known->read_only)
        look(*known->type, value, path_to(path, key));
    }
    for (const auto& key : unknown) {
      found.push_back(path_to(path, key));
      members.erase(key);
    }
  }

  std::vector<std::string> found;
};

} // namespace

result<void> check(const schema& shape, const json::object& document) {
  checker all;
  all.check_fields(shape, document, "");
  if (all.problem)
    return *all.problem;
  return {};
}

std::vector<std::string> unknown_fields(const schema& shape,
                                        const json::object& document) {
  auto copy = document;
  return drop_unknown_fields(shape, copy);
}

std::vector<std::string> drop_unknown_fields(const schema& shape,
                                             json::object& document) {
  unknown_finder finder;
  finder.look_at_fields(shape, document, "");
  return finder.found;
}

failure immutable(const std::string& path, const std::string& was,
                  const std::string& is) {
  return {ec::immutable_field,
          path + ": validation failed: Immutable fields changed (-old +new): -"
            + was + " +" + is,
          path};
}

} // namespace eventd::actors
