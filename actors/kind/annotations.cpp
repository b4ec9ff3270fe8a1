// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/annotations.hpp"

#include "actors/base/object/duration.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr std::string_view prefix = "eventd.dev/";

std::string full(std::string_view name) {
  return std::string{prefix} + std::string{name};
}

} // namespace

std::optional<std::string> annotation_reader::text(std::string_view name) {
  asked_ += std::string{name} + ' ';
  return fields_.string(full(name));
}

std::optional<uint64_t> annotation_reader::number(std::string_view name,
                                                  uint64_t least,
                                                  uint64_t most) {
  auto given = text(name);
  if (!given)
    return {};
  auto x = parse_number(*given);
  if (x && *x >= least && *x <= most)
    return x;
  auto size = parse_size(*given);
  refuse(name,
         "'" + *given + "' must be a whole number from " + std::to_string(least)
           + " to " + std::to_string(most)
           + (size && *size <= most ? ": write " + std::to_string(*size) : ""));
  return {};
}

std::optional<int64_t> annotation_reader::duration(std::string_view name,
                                                   std::string_view zero) {
  auto given = text(name);
  if (!given)
    return {};
  if (!zero.empty() && ascii::iequals(*given, zero))
    return 0;
  auto ms = parse_typed_duration(*given);
  if (ms)
    return *ms;
  refuse(name, ms.error().detail
                 + (zero.empty() ? "" : "; for no limit, write ")
                 + std::string{zero});
  return {};
}

std::optional<size_t>
annotation_reader::choice(std::string_view name,
                          std::initializer_list<std::string_view> words) {
  auto given = text(name);
  if (!given)
    return {};
  size_t i = 0;
  std::string list;
  for (auto word : words) {
    if (*given == word)
      return i;
    list += (i++ ? ", " : "") + std::string{word};
  }
  refuse(name, "'" + *given + "' must be one of: " + list);
  return {};
}

void annotation_reader::refuse(std::string_view name, const std::string& why) {
  fields_.refuse(full(name), why);
}

void annotation_reader::done() {
  for (auto& member : annotations_) {
    std::string_view key{member.key().data(), member.key().size()};
    if (!key.starts_with(prefix))
      continue;
    auto name = std::string{key.substr(prefix.size())};
    if (asked_.find(' ' + name + ' ') == asked_.npos)
      fields_.refuse(key, "is not an annotation of this kind; known are:"
                            + asked_.substr(0, asked_.size() - 1));
  }
}

} // namespace eventd::actors
