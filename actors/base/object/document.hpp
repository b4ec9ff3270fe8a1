// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "storage/model/error.hpp"

/// Documents of the resource API, read strictly. Pure; never blocks.
namespace eventd::actors {

namespace json = boost::json;

/// What is wrong with a value that is not `wanted`, and what to write: "must be
/// a string, is a number; quote it".
/// @param wanted "a string", "an integer", "an object"…
std::string mismatch(std::string_view wanted, const json::value& is);

/// Path of a member: "spec.delivery.retry", or "labels[example.com/a]" if the
/// key could be taken for a path.
std::string path_to(const std::string& path, std::string_view key);

/// Returns the `ec::invalid_resource` error for a field: "PATH: why".
failure invalid_field(const std::string& path, const std::string& why);

/// Reads the members of one JSON object and remembers the first thing that is
/// wrong, with its path. A member that is null counts as absent. After
/// `string("name")` and `done()`, the object {"name": "a", "nane": "b"} at
/// "spec" has set the failure to: spec.nane is not a field of this kind.
/// The object, and the failure that all readers of a document share, live on.
class strict_reader {
public:
  /// Reads nothing: every member is absent.
  strict_reader(std::string path, std::optional<failure>& problem)
    : path_(std::move(path)), problem_(&problem) {}

  strict_reader(const json::object& members, std::string path,
                std::optional<failure>& problem)
    : members_(&members), path_(std::move(path)), problem_(&problem) {}

  /// Reads `x` if it is an object, and refuses it if it is not one.
  static strict_reader open(const json::value& x, std::string path,
                            std::optional<failure>& problem);

  std::optional<std::string> string(std::string_view key);
  std::optional<int64_t> integer(std::string_view key);
  /// The member, of whatever type; none if it is absent.
  const json::value* any(std::string_view key);
  /// A reader that reads nothing if the member is absent.
  strict_reader object(std::string_view key);
  /// An object with strings only, as labels are; empty if it is absent.
  json::object strings(std::string_view key);

  /// Refuses every member that nobody asked for.
  void done();

  bool has(std::string_view key) const;
  bool present() const { return members_ != nullptr; }

  /// Keeps the failure, if it is the first: "PATH.key: text".
  void refuse(std::string_view key, const std::string& text);
  /// The same, of this object itself.
  void refuse(const std::string& text);
  void refuse(failure why);

  std::string path_of(std::string_view key) const {
    return path_to(path_, key);
  }
  std::optional<failure>& problem() { return *problem_; }

private:
  const json::object* members_ = nullptr;
  std::string path_;
  std::optional<failure>* problem_;
  std::vector<std::string> asked_;
};

/// The member at "a.b.c", or null if something on the way is not there.
const json::value* find_path(const json::object& document,
                             std::string_view path);
/// The string there, or empty.
std::string_view string_at(const json::object& document, std::string_view path);
/// The annotation `key` of an object, or `absent` if it has none.
std::string annotation_of(const json::object& document, std::string_view key,
                          std::string_view absent = {});
/// The unsigned number there, or 0.
uint64_t number_at(const json::object& document, std::string_view path);
/// Whether the value there is the boolean `true`.
bool is_true_at(const json::object& document, std::string_view path);
/// The list there, or an empty one.
const json::array& array_at(const json::object& document,
                            std::string_view path);
/// The object there, or an empty one.
const json::object& object_at(const json::object& document,
                              std::string_view path);

/// The objects in the list there.
std::vector<const json::object*> objects_at(const json::object& document,
                                            std::string_view path);

/// Returns `x` as an object. Any other value is replaced by an empty object.
inline json::object& ensure_object(json::value& x) {
  return x.is_object() ? x.get_object() : x.emplace_object();
}

/// The strings in a list, or the one that `x` is. Null has none.
std::vector<std::string> strings_in(const json::value* x);

/// The JSON value in `text`.
/// @errors as `parse_document`
result<json::value> parse_json(std::string_view text);

/// The JSON object in `text`.
/// @errors `ec::invalid_request`: not JSON, not an object, or nested deeper
///   than `limits::json_depth_max`; the detail says where.
result<json::object> parse_document(std::string_view text);

} // namespace eventd::actors
