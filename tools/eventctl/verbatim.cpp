// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/verbatim.hpp"

#include "runtime/base/cloudevents/json_reader.hpp"
#include "storage/model/limits.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace ce = runtime::cloudevents;

/// The depth of the user's JSON, plus the levels that the server adds.
constexpr size_t answer_depth_max = limits::json_depth_max + 8;

std::string unescaped(std::string_view raw) {
  if (raw.starts_with('"'))
    if (auto text = parse_answer(raw))
      return text_of(*text);
  return std::string{raw};
}

} // namespace

std::string_view raw_at(std::string_view object, std::string_view name) {
  ce::json_reader in{object, answer_depth_max};
  if (in.open_object())
    for (ce::json_member x; in.next_member(x);)
      if (x.name.escaped ? unescaped(x.name.raw) == name
                         : x.name.inside() == name)
        return x.value.raw;
  return {};
}

std::string string_at(std::string_view object, std::string_view name) {
  return unescaped(raw_at(object, name));
}

std::string cell_at(std::string_view object, std::string_view name) {
  return tools::printable(string_at(object, name));
}

std::vector<std::string_view> elements_at(std::string_view object,
                                          std::string_view name) {
  std::vector<std::string_view> found;
  ce::json_reader in{raw_at(object, name), answer_depth_max};
  if (in.open_array())
    for (ce::json_value x; in.next_element() && in.read_value(x);)
      found.push_back(x.raw);
  return found;
}

std::string document_of(std::string_view object, output_format format) {
  std::string line{object};
  std::erase_if(line, [](char c) { return c == '\n' || c == '\r'; });
  line += '\n';
  if (format != output_format::yaml)
    return line;
  // JSON that is too deep to parse is printed as it is, which is valid YAML.
  auto tree = parse_answer(object);
  return "---\n" + (tree ? to_yaml(*tree) : line);
}

} // namespace eventd::eventctl
