// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/json_patch.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/object/document.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Kubernetes has the same limit. More is refused with `ec::invalid_request`.
constexpr size_t operations_max = 10'000;

/// The most bytes that a patch may copy, plus the list elements that it shifts.
/// Without a limit, ten copies of a document into itself would make it a
/// thousand times as large. More is refused with `ec::invalid_request`.
constexpr size_t work_max = size_t{16} << 20;

/// The names and indexes of a JSON Pointer (RFC 6901).
using pointer = std::vector<std::string>;

std::optional<std::string> unescape(std::string_view token) {
  std::string made;
  for (size_t i = 0; i < token.size(); ++i) {
    if (token[i] != '~') {
      made += token[i];
      continue;
    }
    auto next = ++i < token.size() ? token[i] : '\0';
    if (next != '0' && next != '1')
      return {};
    made += next == '0' ? '~' : '/';
  }
  return made;
}

std::optional<pointer> parse_pointer(std::string_view text) {
  pointer made;
  if (!text.empty() && text.front() != '/')
    return {};
  while (!text.empty()) {
    text.remove_prefix(1);
    auto end = std::min(text.find('/'), text.size());
    auto token = unescape(text.substr(0, end));
    if (!token)
      return {};
    made.push_back(std::move(*token));
    text.remove_prefix(end);
  }
  return made;
}

/// Parses an index below `end`. A negative one counts back from `end`.
std::optional<size_t> index_of(std::string_view token, size_t end) {
  auto is_negative = token.starts_with('-');
  token.remove_prefix(is_negative ? 1 : 0);
  auto n = parse_number(token);
  if (!n || *n > end || (token.size() > 1 && token.front() == '0'))
    return {};
  auto index = static_cast<size_t>(is_negative ? end - *n : *n);
  return index < end ? std::optional{index} : std::nullopt;
}

struct extent {
  size_t depth = 1; ///< 1 if it has no members.
  size_t bytes = 0; ///< An estimate of its size in memory.
};

extent measure(const json::value& x) {
  extent made{1, sizeof(json::value)};
  auto add = [&](const json::value& inner) {
    auto more = measure(inner);
    made.depth = std::max(made.depth, more.depth + 1);
    made.bytes += more.bytes;
  };
  if (x.is_string())
    made.bytes += x.get_string().size();
  else if (x.is_array())
    for (const auto& inner : x.get_array())
      add(inner);
  else if (x.is_object())
    for (const auto& [key, inner] : x.get_object()) {
      made.bytes += key.size();
      add(inner);
    }
  return made;
}

/// JSON has only one type of number, so 1 equals 1.0.
bool is_same(const json::value& x, const json::value& y) {
  if (x.is_number() && y.is_number())
    return x == y || x.to_number<double>() == y.to_number<double>();
  return x == y;
}

/// Applies one operation to the document.
class json_operation {
public:
  json_operation(json::value& document, size_t number, size_t& work)
    : document_(document), number_(number), work_(work) {}

  result<void> run(const json::value& x) {
    if (!x.is_object())
      return wrong("must be an object");
    const auto& members = x.get_object();
    op_ = string_at(members, "op");
    auto path = EVENTD_TRY(read_pointer(members, "path"));
    path_ = string_at(members, "path");
    if (op_ == "remove") {
      auto taken = take(path);
      return taken ? result<void>{} : taken.error();
    }
    if (op_ == "move" || op_ == "copy")
      return transfer(members, path);
    if (op_ != "add" && op_ != "replace" && op_ != "test")
      return wrong("op must be add, remove, replace, move, copy or test");
    const auto* value = members.if_contains("value");
    if (!value)
      return wrong("value is required");
    if (op_ == "add")
      return put(path, *value);
    auto* place = find(path, path.size());
    if (!place && !is_in_object(path))
      return missing();
    if (op_ == "test")
      return (place ? is_same(*place, *value) : value->is_null())
               ? result<void>{}
               : unfit("the field has a different value");
    if (!place)
      return put(path, *value);
    EVENTD_TRY(spend(path, *value));
    *place = *value;
    return {};
  }

private:
  failure wrong(const std::string& why) const {
    return {ec::invalid_request,
            "operation " + std::to_string(number_) + " of the patch: " + why};
  }

  failure unfit(const std::string& why) const {
    return {ec::invalid_resource,
            "operation " + std::to_string(number_) + " of the patch, "
              + std::string{op_} + " '" + std::string{path_} + "': " + why,
            std::string{path_}};
  }

  failure missing() const { return unfit("there is no such field"); }

  result<pointer> read_pointer(const json::object& members,
                               std::string_view key) const {
    const auto* x = members.if_contains({key.data(), key.size()});
    auto made = x && x->is_string() ? parse_pointer(string_at(members, key))
                                    : std::nullopt;
    if (!made)
      return wrong(std::string{key}
                   + " must be a JSON Pointer such as "
                     "/metadata/labels/app");
    return std::move(*made);
  }

  /// Returns the value at the first `n` names of the path, or null.
  json::value* find(const pointer& path, size_t n) {
    auto* x = &document_;
    for (size_t i = 0; x && i < n; ++i) {
      auto* members = x->if_object();
      auto* list = x->if_array();
      auto at = list ? index_of(path[i], list->size()) : std::nullopt;
      x = members ? members->if_contains(path[i])
          : at    ? &(*list)[*at]
                  : nullptr;
    }
    return x;
  }

  /// @pre the path is not empty
  bool is_in_object(const pointer& path) {
    const auto* parent = find(path, path.size() - 1);
    return parent && parent->is_object();
  }

  /// Charges the work of putting this value at the path.
  result<void> spend(const pointer& path, const json::value& x) {
    auto size = measure(x);
    if (path.size() + size.depth > limits::json_depth_max)
      return unfit("the object would be nested deeper than "
                   + std::to_string(limits::json_depth_max) + " levels");
    return spend(size.bytes);
  }

  result<void> spend(size_t work) {
    work_ += work;
    if (work_ > work_max)
      return wrong(
        "the patch copies or moves too much; replace the whole object instead");
    return {};
  }

  /// Removes the value at the path from the document, and returns it.
  result<json::value> take(const pointer& path) {
    if (path.empty())
      return unfit("the whole object cannot be removed by a patch");
    auto* x = find(path, path.size());
    if (!x)
      return missing();
    auto taken = std::move(*x);
    auto* parent = find(path, path.size() - 1);
    if (parent->is_object()) {
      parent->get_object().erase(path.back());
      return taken;
    }
    auto& list = parent->get_array();
    EVENTD_TRY(spend(list.size()));
    list.erase(list.begin() + (x - list.data()));
    return taken;
  }

  result<void> put(const pointer& path, json::value x) {
    EVENTD_TRY(spend(path, x));
    if (path.empty()) {
      document_ = std::move(x);
      return {};
    }
    auto* parent = find(path, path.size() - 1);
    if (parent && parent->is_object()) {
      parent->get_object()[path.back()] = std::move(x);
      return {};
    }
    if (!parent || !parent->is_array())
      return unfit(
        "the parent of this field is missing, or is not an object or a list");
    auto& list = parent->get_array();
    auto at = path.back() == "-" ? list.size()
                                 : index_of(path.back(), list.size() + 1);
    if (!at)
      return unfit("the list has " + std::to_string(list.size()) + " elements");
    EVENTD_TRY(spend(list.size()));
    list.insert(list.begin() + static_cast<std::ptrdiff_t>(*at), std::move(x));
    return {};
  }

  result<void> transfer(const json::object& members, const pointer& path) {
    auto from = EVENTD_TRY(read_pointer(members, "from"));
    auto* x = find(from, from.size());
    if (!x)
      return unfit("there is no '" + std::string{string_at(members, "from")}
                   + "'");
    if (op_ == "copy")
      return put(path, *x);
    if (from.size() < path.size()
        && std::equal(from.begin(), from.end(), path.begin()))
      return unfit("a field cannot be moved into itself");
    if (from == path)
      return {};
    auto taken = EVENTD_TRY(take(from));
    return put(path, std::move(taken));
  }

  json::value& document_;
  size_t number_;
  size_t& work_;
  std::string_view op_;
  std::string_view path_;
};

} // namespace

result<void> apply_json_patch(json::value& document,
                              const json::value& operations) {
  if (!operations.is_array())
    return failure{ec::invalid_request,
                   "a JSON Patch must be a list of operations"};
  const auto& all = operations.get_array();
  if (all.size() > operations_max)
    return failure{ec::invalid_request, "a JSON Patch can have at most "
                                          + std::to_string(operations_max)
                                          + " operations"};
  size_t work = 0;
  for (size_t i = 0; i < all.size(); ++i)
    EVENTD_TRY(json_operation{document, i, work}.run(all[i]));
  return {};
}

void apply_merge_patch(boost::json::value& target,
                       const boost::json::value& patch) {
  if (!patch.is_object()) {
    target = patch;
    return;
  }
  if (!target.is_object())
    target.emplace_object();
  auto& members = target.get_object();
  for (const auto& [key, x] : patch.get_object())
    if (x.is_null())
      members.erase(key);
    else
      apply_merge_patch(members[key], x);
}

} // namespace eventd::actors
