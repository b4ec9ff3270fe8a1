// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/headers.hpp"

#include <algorithm>
#include <array>

#include "runtime/base/net/response.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"

namespace eventd::replay {

namespace {

/// These frame the request, or say which event it holds.
constexpr auto reserved_headers = std::to_array<std::string_view>(
  {"host", "connection", "content-length", "content-type", "content-encoding",
   "transfer-encoding", "expect", "upgrade", "te", "trailer", "ce-id",
   "ce-source", "ce-type", "ce-specversion"});

result<void> read_header(std::string_view line, tools::header_list& out) {
  auto refusal = [](const std::string& why) {
    return failure{ec::invalid_config, "--header " + why};
  };
  auto value = line;
  std::string name{take_word(value, ':')};
  if (name == line || !runtime::is_token(name))
    return refusal("must be 'NAME: VALUE', or @FILE with such lines");
  auto begin = value.find_first_not_of(" \t");
  if (begin == value.npos)
    return refusal(name + " has no value");
  if (!runtime::is_safe_value(value))
    return refusal(name + " holds a line break or another control character");
  if (std::ranges::count(reserved_headers, ascii::lower(name)) > 0)
    return refusal(name + " cannot be set: it belongs to the event or to HTTP");
  out.emplace_back(name, value.substr(begin));
  return {};
}

result<void> read_header_file(const std::string& path,
                              tools::header_list& out) {
  auto text = EVENTD_TRY(tools::read_text(path));
  auto before = out.size();
  for (std::string_view rest = text; !rest.empty();) {
    auto line = take_word(rest, '\n');
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    if (line.empty())
      continue;
    EVENTD_TRY(read_header(line, out));
  }
  if (out.size() == before)
    return failure{ec::invalid_config, "--header: " + path + " is empty"};
  return {};
}

} // namespace

result<tools::header_list> read_headers(const std::vector<std::string>& flags) {
  tools::header_list out;
  for (const auto& flag : flags) {
    EVENTD_TRY(flag.starts_with('@') ? read_header_file(flag.substr(1), out)
                                     : read_header(flag, out));
  }
  return out;
}

tools::header_list with_headers(tools::header_list own,
                                const tools::header_list& extra) {
  for (const auto& added : extra)
    std::erase_if(
      own, [&](const auto& x) { return ascii::iequals(x.first, added.first); });
  own.insert(own.end(), extra.begin(), extra.end());
  return own;
}

} // namespace eventd::replay
