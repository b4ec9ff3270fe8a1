// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/data_flag.hpp"

#include <iostream>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"

namespace eventd::eventctl {

namespace {

/// Accepts what `tools::guess_type` takes for JSON.
result<void> check_json_data(const result<std::string_view>& text) {
  if (!text)
    return text.error();
  runtime::cloudevents::json_reader in{*text, limits::json_depth_max - 2};
  runtime::cloudevents::json_value value;
  if (in.read_value(value) && in.at_end())
    return {};
  return runtime::failure_at(*text, in.position(),
                             std::string{"the JSON "} + in.problem());
}

/// True for `{a` and `["a`, but not for a line of a log, such as `[info] a`.
bool begins_like_json(std::string_view text) {
  auto at = text.find_first_not_of(" \t\r\n[");
  return at != std::string_view::npos
         && (text[at] == '{' || (text[at] == '"' && text.find('[') < at));
}

} // namespace

result<std::string> data_of(const std::string& flag,
                            const std::string& content_type) {
  auto data = tools::read_data(flag);
  if (!data || !content_type.empty())
    return data;
  std::string memory;
  auto text = runtime::decoded(*data, memory);
  auto checked = check_json_data(text);
  if (checked)
    return data;
  auto is_file = flag.starts_with('@');
  auto name = is_file       ? tools::shown_path(flag.substr(1))
              : flag == "-" ? tools::shown_path(flag)
                            : "--data";
  auto problem = name + ": " + checked.error().detail;
  if (is_file && ascii::lower(name).ends_with(".json"))
    return failure{ec::invalid_config,
                   problem + "; to send it as it is, give --content-type"};
  if (begins_like_json(text ? *text : *data))
    std::cerr << "warning: " << tools::printable(problem)
              << "; it is not sent as JSON\n";
  return data;
}

} // namespace eventd::eventctl
