// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/document.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/parser.hpp>

#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

const char* type_name(const json::value& x) {
  switch (x.kind()) {
  case json::kind::null:
    return "null";
  case json::kind::bool_:
    return "a boolean";
  case json::kind::int64:
  case json::kind::uint64:
  case json::kind::double_:
    return "a number";
  case json::kind::string:
    return "a string";
  case json::kind::array:
    return "a list";
  case json::kind::object:
    return "an object";
  }
  return "unknown";
}

} // namespace

std::string mismatch(std::string_view wanted, const json::value& is) {
  auto made = "must be " + std::string{wanted} + ", is " + type_name(is);
  if (wanted == "a string" && (is.is_number() || is.is_bool()))
    return made + "; quote it";
  if (wanted == "an integer" && is.is_number())
    return made + " out of range or with a fraction";
  bool is_plain
    = is.is_string()
      && ((wanted == "an integer" && parse_number(is.get_string()))
          || (wanted == "a boolean"
              && (is.get_string() == "true" || is.get_string() == "false")));
  return made + (is_plain ? "; write it without quotes" : "");
}

std::string path_to(const std::string& path, std::string_view key) {
  // A key with dots stands in brackets, as Kubernetes writes annotations.
  if (key.find_first_of("./") != key.npos)
    return path + '[' + std::string{key} + ']';
  return path.empty() ? std::string{key} : path + '.' + std::string{key};
}

failure invalid_field(const std::string& path, const std::string& why) {
  return {ec::invalid_resource, path + ": " + why, path};
}

strict_reader strict_reader::open(const json::value& x, std::string path,
                                  std::optional<failure>& problem) {
  strict_reader made{std::move(path), problem};
  if (x.is_object())
    made.members_ = &x.get_object();
  else if (!x.is_null())
    made.refuse(mismatch("an object", x));
  return made;
}

const json::value* strict_reader::any(std::string_view key) {
  asked_.emplace_back(key);
  if (!members_)
    return nullptr;
  auto* x = members_->if_contains(key);
  return x && !x->is_null() ? x : nullptr;
}

std::optional<std::string> strict_reader::string(std::string_view key) {
  auto* x = any(key);
  if (x && x->is_string())
    return std::string{x->get_string()};
  if (x)
    refuse(key, mismatch("a string", *x));
  return {};
}

std::optional<int64_t> strict_reader::integer(std::string_view key) {
  auto* x = any(key);
  if (x && x->is_int64())
    return x->get_int64();
  if (x)
    refuse(key, mismatch("an integer", *x));
  return {};
}

strict_reader strict_reader::object(std::string_view key) {
  auto* x = any(key);
  if (!x)
    return {path_of(key), *problem_};
  return open(*x, path_of(key), *problem_);
}

json::object strict_reader::strings(std::string_view key) {
  auto inner = object(key);
  if (!inner.members_)
    return {};
  for (auto& [name, x] : *inner.members_)
    if (!x.is_string())
      inner.refuse(name, mismatch("a string", x));
  return *inner.members_;
}

void strict_reader::done() {
  if (!members_)
    return;
  for (auto& member : *members_) {
    std::string_view key = member.key();
    if (std::find(asked_.begin(), asked_.end(), key) == asked_.end())
      refuse(key, "is not a field of this kind");
  }
}

bool strict_reader::has(std::string_view key) const {
  auto* x = members_ ? members_->if_contains(key) : nullptr;
  return x && !x->is_null();
}

void strict_reader::refuse(std::string_view key, const std::string& text) {
  refuse(invalid_field(path_of(key), text));
}

void strict_reader::refuse(const std::string& text) {
  refuse(invalid_field(path_.empty() ? "document" : path_, text));
}

void strict_reader::refuse(failure why) {
  if (!*problem_)
    *problem_ = std::move(why);
}

const json::value* find_path(const json::object& document,
                             std::string_view path) {
  const auto* members = &document;
  for (;;) {
    auto dot = path.find('.');
    auto* x = members->if_contains(path.substr(0, dot));
    if (!x || dot == path.npos)
      return x;
    if (!x->is_object())
      return nullptr;
    members = &x->get_object();
    path.remove_prefix(dot + 1);
  }
}

std::string_view string_at(const json::object& document,
                           std::string_view path) {
  auto* x = find_path(document, path);
  return x && x->is_string() ? std::string_view{x->get_string()}
                             : std::string_view{};
}

std::string annotation_of(const json::object& document, std::string_view key,
                          std::string_view absent) {
  const auto* x = object_at(document, "metadata.annotations").if_contains(key);
  return std::string{x && x->is_string() ? std::string_view{x->get_string()}
                                         : absent};
}

uint64_t number_at(const json::object& document, std::string_view path) {
  auto* x = find_path(document, path);
  if (!x)
    return 0;
  if (x->is_uint64())
    return x->get_uint64();
  return x->is_int64() && x->get_int64() > 0
           ? static_cast<uint64_t>(x->get_int64())
           : 0;
}

bool is_true_at(const json::object& document, std::string_view path) {
  auto* x = find_path(document, path);
  return x && x->is_bool() && x->get_bool();
}

const json::array& array_at(const json::object& document,
                            std::string_view path) {
  static const json::array nothing;
  auto* x = find_path(document, path);
  return x && x->is_array() ? x->get_array() : nothing;
}

const json::object& object_at(const json::object& document,
                              std::string_view path) {
  static const json::object nothing;
  auto* x = find_path(document, path);
  return x && x->is_object() ? x->get_object() : nothing;
}

std::vector<const json::object*> objects_at(const json::object& document,
                                            std::string_view path) {
  std::vector<const json::object*> found;
  for (const auto& x : array_at(document, path))
    if (x.is_object())
      found.push_back(&x.get_object());
  return found;
}

std::vector<std::string> strings_in(const json::value* x) {
  std::vector<std::string> found;
  if (x && x->is_string())
    found.emplace_back(x->get_string());
  if (x && x->is_array())
    for (const auto& item : x->get_array())
      if (item.is_string())
        found.emplace_back(item.get_string());
  return found;
}

result<json::value> parse_json(std::string_view text) {
  json::parse_options options;
  options.max_depth = limits::json_depth_max;
  // The usual way is off by a bit for a quarter of all numbers, so that what
  // was stored would not be what is sent again.
  options.numbers = json::number_precision::precise;
  json::parser parser{{}, options};
  boost::system::error_code error;
  auto read = parser.write_some(text.data(), text.size(), error);
  auto end = text.find_first_not_of(" \t\r\n", read);
  if (!error && end != text.npos)
    error = json::error::extra_data;
  if (error)
    return failure{ec::invalid_request, "the body is not JSON at byte "
                                          + std::to_string(read) + ": "
                                          + error.message()};
  return parser.release();
}

result<json::object> parse_document(std::string_view text) {
  auto document = parse_json(text);
  if (!document)
    return document.error();
  if (!document->is_object())
    return failure{ec::invalid_request, "the body must be a JSON object, is "
                                          + std::string{type_name(*document)}};
  return std::move(document->get_object());
}

} // namespace eventd::actors
