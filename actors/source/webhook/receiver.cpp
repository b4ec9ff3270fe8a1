// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/webhook/receiver.hpp"

#include "actors/base/text/utf8.hpp"
#include "actors/source/origin_reply.hpp"
#include "actors/source/webhook/request_values.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors::webhooks {

namespace {

/// Shopify and Slack ask for exactly this status.
constexpr int32_t success = 200;

hook_answer unauthorized(const scheme& rules, const failure& why) {
  auto answer = hook_answer::to_stranger(401, why.reason, why.detail);
  // Some senders send their password only after this challenge.
  if (rules.kind == proof::token
      && ascii::iequals(rules.headers.front(), "Authorization"))
    answer.headers = {{"WWW-Authenticate", "Basic realm=\"webhook\""}};
  return answer;
}

/// Slack's Events API, "url_verification".
hook_answer echo_challenge(request_values& values) {
  hook_answer answer{success, values.field("challenge"), {}};
  answer.headers = {{"Content-Type", "text/plain; charset=utf-8"},
                    {"X-Content-Type-Options", "nosniff"}};
  return answer;
}

/// Slack checks the certificate of a slash command with a short, unsigned form.
bool is_ssl_check(const hook_request& request, request_values& values) {
  return request.body.size() < 256
         && request.body.find("ssl_check=1") != std::string::npos
         && values.field("ssl_check") == "1";
}

/// Cutting or cleaning could make two ids equal, so such an id is hashed.
std::string usable_id(const std::string& id) {
  return attribute_text(id) == id ? id : ascii::hex(sha256_of(id));
}

} // namespace

hook_answer receiver::answer(hook_request request, int64_t now_ms) const {
  if (request.is_too_large)
    return hook_answer::to_stranger(
      413, "TooLarge",
      "its body is larger than eventd accepts: see "
      "--body-bytes-max");
  request_values values{request};
  if (rules.has_challenge && is_ssl_check(request, values))
    return {success, {}, {}};
  if (auto ok = authenticate(rules.authentication, secrets, request, now_ms);
      !ok)
    return unauthorized(rules.authentication, ok.error());
  if (rules.has_challenge && values.field("type") == "url_verification")
    return echo_challenge(values);
  hook_answer answer{success, {}, {}};
  auto& event = answer.events.emplace_back();
  event.id = usable_id(values.find(rules.id));
  if (event.id.empty() && expects_id)
    answer.warning = "a request has no value where spec.id says, so its "
                     "retries are stored as new events";
  if (event.id.empty())
    event.id = request.uuid;
  event.source = source;
  event.type = attribute_text(values.find(rules.type));
  if (event.type.empty())
    event.type = "webhook";
  auto add = [&event](std::string_view name, std::string_view value) {
    if (auto text = attribute_text(value); !text.empty())
      event.attributes.emplace_back(name, std::move(text));
  };
  add("subject", values.find(rules.subject));
  add("partitionkey", usable_id(values.find(rules.partition_key)));
  add(rules.extension_name, values.find(rules.extension));
  if (const auto& field = values.unreadable_field(); !field.empty())
    answer.warning
      = "the field " + field
        + " of a request is not in its charset, so it was not "
          "used; the sender must use UTF-8, or declare its charset";
  add("time", to_rfc3339(now_ms));
  add("datacontenttype", header_in(request.headers, "Content-Type"));
  event.kind = request.body.empty() ? data_kind::none : data_kind::binary;
  event.data = std::move(request.body);
  return answer;
}

} // namespace eventd::actors::webhooks
