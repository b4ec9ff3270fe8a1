// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/webhook.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include <boost/url/parse_query.hpp>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "actors/source/github/event_attributes.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

char lower_letter(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

/// GitHub's names are the same in upper and lower case.
bool is_same_name(std::string_view x, std::string_view y) {
  return std::ranges::equal(x, y, {}, lower_letter, lower_letter);
}

/// The value of a header; empty if the request does not have it.
std::string_view header_of(const hook_request& x, std::string_view name) {
  for (const auto& [given, value] : x.headers)
    if (is_same_name(given, name))
      return value;
  return {};
}

/// The JSON in the body. A webhook can be set to send it as a form with the
/// field `payload`.
std::optional<std::string> payload_of(const hook_request& x) {
  constexpr std::string_view form = "application/x-www-form-urlencoded";
  auto type = header_of(x, "Content-Type");
  if (!is_same_name(type.substr(0, form.size()), form))
    return x.body;
  auto fields = boost::urls::parse_query(x.body);
  if (!fields)
    return {};
  for (auto field : *fields)
    if (field.key == "payload")
      return field.value.decode(boost::urls::encoding_opts{true});
  return {};
}

/// Whose event is it? Some, such as `security_advisory`, are nobody's.
/// @returns "owner/repository", "owner" or nothing
std::string origin_of(const json::object& payload) {
  if (auto name = string_at(payload, "repository.full_name"); !name.empty())
    return std::string{name};
  return std::string{string_at(payload, "organization.login")};
}

bool is_from(const webhook_rules& rules, std::string_view origin) {
  if (origin.empty())
    return true;
  auto slash = std::min(origin.find('/'), origin.size());
  if (!is_same_name(origin.substr(0, slash), rules.owner))
    return false;
  return rules.repository.empty() || slash == origin.size()
         || is_same_name(origin.substr(slash + 1), rules.repository);
}

/// GitHub sends a `ping` for each new webhook, whatever it is to send later.
bool is_wanted(const webhook_rules& rules, std::string_view event) {
  return event == "ping"
         || std::ranges::any_of(rules.event_types, [&](const auto& x) {
              return x == "*" || x == event;
            });
}

hook_answer lacks(const std::string& header) {
  return {400, "header " + header + " is missing", {}};
}

/// Takes the same time wherever the first difference is, so that nobody finds a
/// signature byte by byte.
bool is_equal(std::string_view x, std::string_view y) {
  return x.size() == y.size()
         && CRYPTO_memcmp(x.data(), y.data(), x.size()) == 0;
}

/// No signature covers the headers, and an event takes values from them.
bool is_word(std::string_view x) {
  return x.size() <= 100
         && std::ranges::all_of(x, [](char c) { return c > ' ' && c < 0x7f; });
}

} // namespace

std::string webhook_rules::origin() const {
  return repository.empty() ? owner : owner + '/' + repository;
}

std::string github_event_type(std::string_view event) {
  return "dev.knative.source.github." + std::string{event};
}

std::string github_event_source(const webhook_rules& rules) {
  return "https://github.com/" + rules.origin();
}

std::string signature_of(std::string_view body, std::string_view secret) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> code{};
  unsigned size = 0;
  const auto* made
    = HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
           reinterpret_cast<const unsigned char*>(body.data()), body.size(),
           code.data(), &size);
  if (made == nullptr)
    return {};
  std::string text = "sha256=";
  for (unsigned i = 0; i < size; ++i) {
    constexpr std::string_view digits = "0123456789abcdef";
    text += digits[code[i] >> 4U];
    text += digits[code[i] & 15U];
  }
  return text;
}

hook_answer answer_webhook(const webhook_rules& rules,
                           const hook_request& request, int64_t now_ms) {
  auto signature = header_of(request, "X-Hub-Signature-256");
  if (signature.empty())
    return {400,
            "header X-Hub-Signature-256 is missing: give the webhook the "
            "secret of this source",
            {}};
  if (!is_equal(signature, signature_of(request.body, rules.secret)))
    return {401,
            "the signature is wrong: give the webhook the secret of this "
            "source",
            {}};
  auto event = header_of(request, "X-GitHub-Event");
  if (event.empty() || !is_word(event))
    return lacks("X-GitHub-Event");
  auto id = header_of(request, "X-GitHub-Delivery");
  if (id.empty() || !is_word(id))
    return lacks("X-GitHub-Delivery");
  if (!is_wanted(rules, event))
    return {
      200, "ignored: " + std::string{event} + " is not in eventTypes", {}};
  auto text = payload_of(request);
  if (!text)
    return {400, "the form has no field payload", {}};
  auto payload = parse_document(*text);
  if (!payload)
    return {400, payload.error().detail, {}};
  if (auto origin = origin_of(*payload); !is_from(rules, origin))
    return {403,
            "this source takes events of " + rules.origin() + ", not of "
              + origin,
            {}};
  source_event made;
  made.id = id;
  made.source = github_event_source(rules);
  made.type = github_event_type(event);
  made.attributes = extensions_of(*payload);
  if (auto subject = subject_of(event, *payload); !subject.empty())
    made.attributes.emplace_back("subject", std::move(subject));
  made.attributes.emplace_back("time", to_rfc3339(now_ms));
  made.attributes.emplace_back("datacontenttype", "application/json");
  made.kind = data_kind::binary;
  made.data = std::move(*text);
  return {202, {}, {std::move(made)}};
}

} // namespace eventd::actors
