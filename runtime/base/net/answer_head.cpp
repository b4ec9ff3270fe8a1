// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/answer_head.hpp"

#include "storage/model/words.hpp"

namespace eventd::runtime {

bool is_partial_head(std::string_view answer) {
  constexpr std::string_view protocol = "HTTP/1.";
  return protocol.starts_with(answer.substr(0, protocol.size()))
         && answer.find("\n\r\n") == answer.npos
         && answer.find("\n\n") == answer.npos;
}

unsigned status_in(std::string_view answer) {
  constexpr size_t begin = sizeof "HTTP/1.1";
  auto end = answer.find_first_of(" \r\n", begin);
  if (end != begin + 3 || !answer.starts_with("HTTP/1.")
      || answer.find('\n') == answer.npos)
    return 0;
  return static_cast<unsigned>(
    parse_number(answer.substr(begin, 3)).value_or(0));
}

std::optional<std::string> with_usual_head(std::string_view answer) {
  std::string usual;
  auto rest = answer;
  for (auto is_end = false; !is_end;) {
    if (rest.find('\n') == rest.npos)
      return {};
    auto line = take_word(rest, '\n');
    if (line.ends_with('\r'))
      line.remove_suffix(1);
    auto lacks_space
      = usual.empty() && line.size() == sizeof "HTTP/1.1 200" - 1;
    usual.append(line).append(lacks_space ? " \r\n" : "\r\n");
    is_end = line.empty();
  }
  if (usual.size() + rest.size() == answer.size())
    return {};
  return usual.append(rest);
}

} // namespace eventd::runtime
