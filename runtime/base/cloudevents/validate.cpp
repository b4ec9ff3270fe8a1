// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/validate.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/text/utf8.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/cloudevents/text.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime::cloudevents {

namespace {

/// The characters of a URI that have no rule of their own.
constexpr char_set plain_uri_chars{"-._~[]@!$&'()*+,;="};
constexpr char_set scheme_chars{"+-."};

bool is_scheme(std::string_view x) {
  return !x.empty() && is_alpha(x.front()) && scheme_chars.has_all(x);
}

const char* data_schema_problem(spec_version version, std::string_view value) {
  switch (version) {
  case spec_version::v1_0:
    return is_absolute_uri(value) ? nullptr : "must be an absolute URI";
  case spec_version::v0_3:
    return is_uri_reference(value) ? nullptr : "must be a URI reference";
  case spec_version::v0_2:
  case spec_version::v0_1:
    break;
  }
  return value.empty() ? "must not be empty" : nullptr;
}

const char* source_problem(spec_version version, std::string_view value) {
  if (value.empty())
    return "must not be empty";
  if (version < spec_version::v0_3 || is_uri_reference(value))
    return nullptr;
  return "must be a URI reference";
}

/// Rules of the attributes that CloudEvents itself names.
const char* named_problem(spec_version version, std::string_view name,
                          std::string_view value) {
  if (name == "source")
    return source_problem(version, value);
  if (name == "time")
    return parse_rfc3339(value)
             ? nullptr
             : "must be a timestamp of RFC 3339, such as 2026-01-31T12:00:00Z, "
               "with a T before the hour, and Z or an offset such as +01:00";
  if (name == "dataschema")
    return data_schema_problem(version, value);
  if (name == "datacontenttype")
    return parse_media_type(value) ? nullptr
                                   : "must be a media type of RFC 2046";
  return value.empty() ? "must not be empty" : nullptr;
}

} // namespace

bool is_named(std::string_view name) {
  switch (name.size()) {
  case 2:
    return name == "id";
  case 4:
    return name == "type" || name == "time";
  case 6:
    return name == "source";
  case 7:
    return name == "subject";
  case 10:
    return name == "dataschema";
  case 15:
    return name == "datacontenttype";
  default:
    return false;
  }
}

const char* name_problem(spec_version version, std::string_view name) {
  if (is_named(name))
    return nullptr;
  if (name.empty())
    return "has no name";
  if (name.size() > limits::attribute_name_bytes_max)
    return "has a name of more than 256 characters";
  // They would become something else where the event is written as JSON.
  if (name == "data" || name == "specversion" || name == "data_base64")
    return "has a reserved name";
  auto is_old = version < spec_version::v0_3;
  auto is_allowed = [&](char c) {
    return (c >= 'a' && c <= 'z') || is_digit(c)
           || (is_old && (c == '-' || c == '_'));
  };
  if (!std::all_of(name.begin(), name.end(), is_allowed))
    return "has a name with a character other than a-z and 0-9";
  return nullptr;
}

const char* value_problem(spec_version version, const attribute_view& x) {
  if (!actors::is_clean_string(x.value))
    return "holds a control character or noncharacter";
  if (!is_named(x.name))
    return nullptr;
  if (x.type != attribute_type::string)
    return "must be a string";
  return named_problem(version, x.name, x.value);
}

bool is_uri_reference(std::string_view x) {
  if (x.empty())
    return false;
  auto in_first_segment = true;
  auto in_fragment = false;
  for (size_t i = 0; i < x.size(); ++i) {
    auto c = x[i];
    if (plain_uri_chars.has(c))
      continue;
    switch (c) {
    case '%':
      if (x.size() - i < 3 || hex_value(x[i + 1]) < 0
          || hex_value(x[i + 2]) < 0)
        return false;
      continue;
    case ':':
      if (in_first_segment && !is_scheme(x.substr(0, i)))
        return false;
      break;
    case '#':
      if (std::exchange(in_fragment, true))
        return false;
      break;
    case '/':
    case '?':
      break;
    default:
      return false;
    }
    in_first_segment = false;
  }
  return true;
}

bool is_absolute_uri(std::string_view x) {
  auto first_segment = x.substr(0, x.find_first_of("/?#"));
  return is_uri_reference(x)
         && first_segment.find(':') != std::string_view::npos;
}

} // namespace eventd::runtime::cloudevents
