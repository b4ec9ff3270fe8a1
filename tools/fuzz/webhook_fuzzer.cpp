// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "actors/base/text/utf8.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/webhook/receiver.hpp"
#include "runtime/gateway/delivery/redaction.hpp"
#include "runtime/gateway/delivery/secret_headers.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/words.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

hook_request request_in(std::string_view text) {
  hook_request request;
  request.uuid = "uuid";
  for (auto line = take_word(text, '\n'); !line.empty();
       line = take_word(text, '\n')) {
    std::string name{take_word(line, ':')};
    request.headers.emplace_back(std::move(name), line);
  }
  request.body = text;
  return request;
}

/// The event has clean attributes, and the body as its data.
void check_event(const hook_answer& answer, const hook_request& request) {
  if (answer.status != 200)
    std::abort();
  if (answer.events.empty())
    return; // Slack's challenge.
  auto batch = to_batch(answer.events, {}, {});
  if (batch.size() != 1 || batch[0].data() != request.body)
    std::abort();
  for (const auto& x : batch[0].attributes())
    if (x.value.empty() || !is_utf8(x.value) || !is_clean_string(x.value))
      std::abort();
}

void check_provider(const char* name, const hook_request& request) {
  webhooks::receiver source{*webhooks::provider_named(name)};
  source.source = "/fuzzer";
  auto& scheme = source.rules.authentication;

  source.secrets = {{"secret"}, {std::string(32, '\x5a'), true}};
  if (scheme.kind == webhooks::proof::signature
      && source.answer(request, 0).status != 401)
    std::abort();
  if (scheme.kind == webhooks::proof::token)
    source.answer(request, 0);
  if (auto secrets = webhooks::read_secrets(scheme, request.body);
      secrets && secrets->empty())
    std::abort();
  scheme.kind = webhooks::proof::none;
  source.rules.subject.fields.emplace_back("alerts.0.labels.a/b");
  check_event(source.answer(request, 0), request);
}

/// No value of a Secret can end a header.
void check_secret_headers(const hook_request& request) {
  json::object data;
  for (const auto& [name, value] : request.headers)
    data[name] = to_base64(value);
  auto headers = runtime::read_secret_headers(json::object{{"data", data}});
  if (!headers)
    return;
  auto body = request.body;
  for (const auto& [name, value] : *headers) {
    if ((name + value).find_first_of("\r\n") != std::string::npos)
      std::abort();
    runtime::redact(body, {value});
  }
}

} // namespace

/// Called by libFuzzer with each input: lines of NAME:VALUE, an empty line, and
/// the body of a webhook.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  auto request = request_in({reinterpret_cast<const char*>(data), size});
  for (const auto* name : {"stripe", "shopify", "gitlab", "slack", "standard",
                           "hmac", "token", "none"})
    check_provider(name, request);
  check_secret_headers(request);
  return 0;
}
