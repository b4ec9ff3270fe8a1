// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/github/webhook.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <span>

#include <boost/url/parse_query.hpp>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "actors/base/text/parsing.hpp"
#include "actors/source/github/event_attributes.hpp"
#include "actors/source/origin_reply.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Returns the JSON in the body. A webhook can also send it as a form with the
/// field `payload`.
std::optional<std::string> payload_of(const hook_request& request) {
  constexpr std::string_view form = "application/x-www-form-urlencoded";
  auto type = header_in(request.headers, "Content-Type");
  if (!ascii::iequals(type.substr(0, form.size()), form))
    return request.body;
  auto fields = boost::urls::parse_query(request.body);
  if (!fields)
    return {};
  for (auto field : *fields)
    if (field.key == "payload")
      return field.value.decode(
        boost::urls::encoding_opts{/*space_as_plus_=*/true});
  return {};
}

/// Returns "owner/repository" or "owner". The result is empty for events that
/// have no owner, such as `security_advisory`.
std::string origin_of(const json::object& payload) {
  if (auto name = string_at(payload, "repository.full_name"); !name.empty())
    return std::string{name};
  return std::string{string_at(payload, "organization.login")};
}

/// GitHub ignores the case of names.
bool is_from(const webhook_rules& rules, std::string_view origin) {
  if (origin.empty())
    return true;
  auto slash = std::min(origin.find('/'), origin.size());
  if (!ascii::iequals(origin.substr(0, slash), rules.owner))
    return false;
  return rules.repository.empty() || slash == origin.size()
         || ascii::iequals(origin.substr(slash + 1), rules.repository);
}

/// The mark is "NAME ID", plus " NEW-NAME" after a rename. NAME comes from the
/// `spec`, so the id no longer matches once the user changes the name there.
constexpr std::string_view origin_mark = "origin";

/// Returns GitHub's id of the repository or owner in the payload, or 0.
uint64_t origin_id_of(const webhook_rules& rules, const json::object& payload) {
  if (!rules.repository.empty())
    return number_at(payload, "repository.id");
  auto id = number_at(payload, "repository.owner.id");
  return id != 0 ? id : number_at(payload, "organization.id");
}

/// Accepts a payload by the name of its origin, or else by the id that this
/// name had before. The answer has no event yet.
hook_answer check_origin(const webhook_rules& rules,
                         const json::object& payload,
                         const source_marks& marks) {
  auto origin = origin_of(payload);
  auto id = origin_id_of(rules, payload);
  std::string known{mark_value(marks, origin_mark)};
  auto mark = rules.origin() + ' ' + std::to_string(id);
  hook_answer answer;
  if (!is_from(rules, origin)) {
    if (!(known + ' ').starts_with(mark + ' '))
      return {403,
              "this source accepts events of " + rules.origin() + ", not of "
                + origin + "; after a rename, change ownerAndRepository",
              {}};
    auto name
      = rules.repository.empty() ? origin.substr(0, origin.find('/')) : origin;
    mark += ' ' + name;
    if (mark != known)
      answer.warning = rules.origin() + " is called " + name
                       + " now: change ownerAndRepository";
  }
  if (id != 0 && mark != known)
    answer.marks.emplace(origin_mark, std::move(mark));
  return answer;
}

/// The gateway passes on only the headers of a request that is too large.
bool has_lost_body(const hook_request& request) {
  auto length = header_in(request.headers, "Content-Length");
  return request.body.empty()
         && (!header_in(request.headers, "Transfer-Encoding").empty()
             || (!length.empty() && length != "0"));
}

/// GitHub sends a `ping` for each new webhook, whichever events it selects.
bool is_wanted(const webhook_rules& rules, std::string_view event) {
  return event == "ping"
         || std::ranges::any_of(rules.event_types, [&](const auto& x) {
              return x == "*" || x == event;
            });
}

hook_answer lacks(const std::string& header) {
  return {400, "header " + header + " is missing", {}};
}

/// Compares in constant time, so that nobody can guess a signature byte by
/// byte.
bool is_equal(std::string_view x, std::string_view y) {
  return x.size() == y.size()
         && CRYPTO_memcmp(x.data(), y.data(), x.size()) == 0;
}

/// The longest id or event name. The signature does not cover their headers, so
/// the source checks them before it puts them into an event.
constexpr size_t github_word_bytes_max = 100;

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
  const auto* mac
    = HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
           reinterpret_cast<const unsigned char*>(body.data()), body.size(),
           code.data(), &size);
  if (mac == nullptr)
    return {};
  return "sha256=" + ascii::hex(std::span{code}.first(size));
}

hook_answer answer_webhook(const webhook_rules& rules,
                           const hook_request& request, int64_t now_ms,
                           const source_marks& marks) {
  if (has_lost_body(request))
    return hook_answer::to_stranger(
      413, "TooLarge",
      "its body is larger than eventd accepts: see body-bytes-max");
  auto signature = header_in(request.headers, "X-Hub-Signature-256");
  if (signature.empty())
    return hook_answer::to_stranger(
      400, "MissingSignature",
      "header X-Hub-Signature-256 is missing: give the webhook the secret of "
      "this source");
  if (!is_equal(signature, signature_of(request.body, rules.secret)))
    return hook_answer::to_stranger(
      401, "BadSignature",
      "the signature is wrong: give the webhook the secret of this source");
  auto name = header_in(request.headers, "X-GitHub-Event");
  if (!is_printable_word(name, github_word_bytes_max))
    return lacks("X-GitHub-Event");
  auto id = header_in(request.headers, "X-GitHub-Delivery");
  if (!is_printable_word(id, github_word_bytes_max))
    return lacks("X-GitHub-Delivery");
  if (!is_wanted(rules, name))
    return {200, "ignored: " + std::string{name} + " is not in eventTypes", {}};
  auto text = payload_of(request);
  if (!text)
    return {400, "the form has no field payload", {}};
  auto payload = parse_document(*text);
  if (!payload)
    return {400, payload.error().detail, {}};
  auto answer = check_origin(rules, *payload, marks);
  if (answer.status >= 400)
    return answer;
  source_event event;
  event.id = id;
  event.source = github_event_source(rules);
  event.type = github_event_type(name);
  event.attributes = extensions_of(*payload);
  if (auto subject = subject_of(name, *payload); !subject.empty())
    event.attributes.emplace_back("subject", std::move(subject));
  event.attributes.emplace_back("time", to_rfc3339(now_ms));
  event.attributes.emplace_back("datacontenttype", "application/json");
  event.kind = data_kind::binary;
  event.data = std::move(*text);
  answer.events.push_back(std::move(event));
  return answer;
}

} // namespace eventd::actors
