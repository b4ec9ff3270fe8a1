// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/sources.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/text/utf8.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

std::string reason_for(const failure& why) {
  std::string made;
  auto is_start = true;
  for (auto c : name_of(why.code)) {
    if (c != '_')
      made += is_start ? ascii::upper(c) : c;
    is_start = c == '_';
  }
  return made;
}

source_report readable(source_report x) {
  for (auto* text : {&x.reason, &x.message})
    *text = readable(std::move(*text));
  for (auto* members : {&x.statistics, &x.status})
    if (auto text = json::serialize(*members); !is_utf8(text)) {
      auto read = parse_document(readable(std::move(text)));
      *members = read ? std::move(*read) : json::object{};
    }
  return x;
}

} // namespace eventd::actors
