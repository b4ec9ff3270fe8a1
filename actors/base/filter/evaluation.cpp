// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/evaluation.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <memory>
#include <string>

#include <simdjson.h>

#include "actors/base/text/utf8.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors::cesql {

namespace {

template <class Number>
value written_number(evaluation& run, Number x) {
  std::array<char, 32> buffer{};
  auto* end
    = std::to_chars(buffer.data(), buffer.data() + buffer.size(), x).ptr;
  return number_value(static_cast<double>(x),
                      run.join({}, {buffer.data(), end}));
}

value value_of_string(evaluation& run, std::string_view text) {
  if (!text.starts_with(huge_number_mark))
    return {type::string, 0, text};
  auto written = text.substr(huge_number_mark.size());
  if (!run.spend(written.size()))
    return {};
  auto number = std::strtod(std::string{written}.c_str(), nullptr);
  if (written.find_first_not_of("0123456789+-.eE") != written.npos
      || std::abs(number) < 0x1p63)
    return {type::string, 0, text};
  return {type::decimal, number, written};
}

value value_of_json(evaluation& run, simdjson::dom::element x) {
  using json_type = simdjson::dom::element_type;
  switch (x.type()) {
  case json_type::STRING:
    return value_of_string(run, x.get_string().value_unsafe());
  case json_type::BOOL:
    return {type::boolean, x.get_bool().value_unsafe() ? 1.0 : 0.0};
  case json_type::INT64:
    return written_number(run, x.get_int64().value_unsafe());
  case json_type::UINT64:
    return written_number(run, x.get_uint64().value_unsafe());
  case json_type::DOUBLE:
    return written_number(run, x.get_double().value_unsafe());
  default:
    run.fail(error_kind::cast);
    return {type::string, 0, x.is_array() ? "array" : "object"}; // For TYPEOF.
  }
}

/// Moves `at` to its member or element, and charges the steps for the search.
bool descend(evaluation& run, simdjson::dom::element& at,
             const data_path::value_type& step) {
  if (const auto* name = std::get_if<std::string>(&step)) {
    simdjson::dom::object members;
    return !at.get(members) && run.spend(members.size())
           && !members.at_key(*name).get(at);
  }
  auto index = std::get<size_t>(step);
  simdjson::dom::array elements;
  return !at.get(elements) && run.spend(std::min(index, elements.size()))
         && !elements.at(index).get(at);
}

std::optional<simdjson::dom::element>
element_at(evaluation& run, const simdjson::dom::document& json,
           const data_path& path) {
  auto at = json.root();
  for (const auto& step : path)
    if (!descend(run, at, step))
      return {};
  return at;
}

} // namespace

bool is_added_by_reads(std::string_view name) {
  return name == "eventdoffset" || name == "eventdtime"
         || name == "eventdpartition";
}

value number_value(double x, std::string_view text) {
  bool fits = x >= INT32_MIN && x <= INT32_MAX && x == std::trunc(x);
  return {fits ? type::integer : type::decimal, x, text};
}

std::optional<value> read_number(std::string_view text) {
  auto digits = text.substr(text.starts_with('+') || text.starts_with('-'));
  if (digits.empty() || digits[0] < '0' || digits[0] > '9')
    return {};
  double x = 0;
  const auto* end = digits.data() + digits.size();
  auto read = std::from_chars(digits.data(), end, x, std::chars_format::fixed);
  if (read.ec != std::errc{} || read.ptr != end)
    return {};
  auto made = number_value(text[0] == '-' ? -x : x);
  if (digits.find('.') != digits.npos)
    made.is = type::decimal;
  return made;
}

std::string_view evaluation::join(std::string_view front,
                                  std::string_view back) {
  thread_local const auto buffer
    = std::make_unique_for_overwrite<char[]>(made_text_bytes_max);
  auto size = front.size() + back.size();
  auto* end = buffer.get() + made_bytes_;
  // The text that was made last grows in place.
  if (made_bytes_ > 0 && front.data() + front.size() == end)
    front = {};
  auto more = front.size() + back.size();
  if (!spend(more) || more > made_text_bytes_max - made_bytes_)
    return fail(error_kind::generic).text;
  made_bytes_ += more;
  end += front.copy(end, front.size());
  end += back.copy(end, back.size());
  return {end - size, size};
}

value evaluation::convert(const value& x, type to) {
  if (to == type::string) {
    if (!x.text.empty())
      return {to, 0, x.text};
    if (x.is == type::boolean)
      return {to, 0, x.number != 0 ? "true" : "false"};
    return {to, 0, written_number(*this, static_cast<int64_t>(x.number)).text};
  }
  if (to == type::boolean) {
    bool is_true
      = x.is == type::string ? ascii::iequals(x.text, "true") : x.number != 0;
    if (x.is == type::string && !is_true && !ascii::iequals(x.text, "false"))
      return fail(error_kind::cast);
    return {to, is_true ? 1.0 : 0.0};
  }
  if (!spend(x.text.size()))
    return {};
  auto made
    = x.is == type::string ? read_number(x.text) : number_value(x.number);
  if (!made || (to == type::integer && made->is != to))
    return fail(error_kind::cast);
  return {to, made->number};
}

std::optional<attribute_view> find_attribute(const event_view& event,
                                             std::string_view name) {
  if (auto found = event.find(name))
    return found;
  if (name == "schemaurl")
    return event.find("dataschema");
  auto type
    = name == "datamediatype" ? event.find("datacontenttype") : std::nullopt;
  if (type) {
    auto bare = type->value.substr(0, type->value.find(';'));
    type->value = bare.substr(0, bare.find_last_not_of(" \t") + 1);
  }
  return type;
}

value evaluation::read(const node& x) {
  using namespace std::string_view_literals;
  if (x.what == node::kind::data)
    return read_data(x.path);
  if (x.text == "type"sv)
    return {type::string, 0, event_.type()};
  if (x.text == "source"sv)
    return {type::string, 0, event_.source()};
  if (x.text == "specversion"sv)
    return {type::string, 0, to_string(event_.version())};
  // The search jumps from name to name, so it reads only some of the bytes.
  spend((event_.record().size() - event_.data().size()) / 8);
  auto found = find_attribute(event_, x.text);
  if (!found)
    return miss(is_added_by_reads(x.text) ? error_kind::not_stored
                                          : error_kind::missing_attribute);
  value made{type::string, 0, found->value};
  if (found->type == attribute_type::integer)
    made = cast(made, type::integer);
  else if (found->type == attribute_type::boolean)
    made = cast(made, type::boolean);
  made.text = found->value;
  return made;
}

value evaluation::read_data(const data_path& path) {
  auto data = event_.data();
  if (data.empty())
    return miss(error_kind::null);
  if (path.empty())
    return spend(data.size() / 8) && is_utf8(data)
             ? value{type::string, 0, data}
             : fail(error_kind::cast);
  if (!json_) {
    // Cached data takes the same steps, so no reader depends on the others.
    if (charges_parsing && !spend(data.size() / 8))
      return {};
    json_ = parse_event_data(event_);
  }
  if (!*json_)
    return fail(error_kind::not_json);
  auto found = element_at(*this, **json_, path);
  return found && !found->is_null() ? value_of_json(*this, *found)
                                    : miss(error_kind::null);
}

std::optional<bool> evaluation::has(const node& x) {
  if (x.what == node::kind::attribute)
    return find_attribute(event_, x.text).has_value();
  if (event_.data().empty())
    return false;
  if (!json_ || !*json_)
    return {};
  return element_at(*this, **json_, x.path).has_value();
}

} // namespace eventd::actors::cesql
