// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/dead_letter.hpp"

#include <algorithm>

#include "actors/channel/lineage.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

error_extensions make_error_extensions(std::string url,
                                       const delivery_outcome& outcome) {
  error_extensions x;
  x.dest = std::move(url);
  x.code = outcome.status == 0 ? 500 : outcome.status;
  auto data
    = outcome.status == 0 ? "dispatch error: " + outcome.error : outcome.body;
  if (!outcome.reply_error.empty()) {
    x.code = bad_reply_code;
    data = "dispatch error: the reply is not a valid event: "
           + outcome.reply_error;
  }
  x.data
    = to_base64(std::string_view{data}.substr(0, limits::error_data_bytes_max));
  return x;
}

header_list extra_attributes_of(const delivery_request& request) {
  header_list out;
  if (request.leg != delivery_leg::dead_letter || !request.error)
    return out;
  out.emplace_back("knativeerrordest", request.error->dest);
  out.emplace_back("knativeerrorcode", std::to_string(request.error->code));
  if (!request.error->data.empty())
    out.emplace_back("knativeerrordata", request.error->data);
  std::erase_if(out, [](const auto& x) {
    return x.second.empty()
           || std::ranges::any_of(x.second, [](unsigned char c) {
                return (c < 0x20 && c != '\t') || c == 0x7f;
              });
  });
  return out;
}

bool ends_loop(const delivery_outcome& outcome) {
  return outcome.error.starts_with(loop_error);
}

std::string describe(std::string_view url, const delivery_outcome& outcome) {
  std::string text;
  if (!outcome.reply_error.empty())
    text = "a reply that is not a valid event (" + outcome.reply_error + ")";
  else if (outcome.status == 0)
    text = outcome.error.empty() ? "no answer" : outcome.error;
  else
    text = "status " + std::to_string(outcome.status);
  text += " from ";
  text += url;
  if (ends_loop(outcome))
    text += ": " + outcome.error;
  if (text.size() > limits::given_up_reason_bytes_max)
    text.resize(limits::given_up_reason_bytes_max);
  return text;
}

} // namespace eventd::actors
