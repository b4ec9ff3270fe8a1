// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/report.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/text/utf8.hpp"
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

std::string encode(const source_report& x) {
  return readable(json::serialize(
    json::object{{"uid", x.uid},
                 {"name", x.name},
                 {"kind", x.kind},
                 {"standing", static_cast<uint64_t>(x.standing)},
                 {"reason", x.reason},
                 {"message", x.message},
                 {"events", x.events},
                 {"failures", x.failures},
                 {"figures", x.figures},
                 {"status", x.status}}));
}

result<source_report> decode_source_report(std::string_view text) {
  auto document = parse_document(text);
  if (!document)
    return document.error();
  source_report made;
  made.uid = string_at(*document, "uid");
  made.name = string_at(*document, "name");
  made.kind = string_at(*document, "kind");
  made.standing = static_cast<source_standing>(
    std::min<uint64_t>(number_at(*document, "standing"),
                       static_cast<uint64_t>(source_standing::broken)));
  made.reason = string_at(*document, "reason");
  made.message = string_at(*document, "message");
  made.events = number_at(*document, "events");
  made.failures = number_at(*document, "failures");
  made.figures = object_at(*document, "figures");
  made.status = object_at(*document, "status");
  return made;
}

} // namespace eventd::actors
