// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <utility>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/secret_value.hpp"
#include "actors/source/webhook/receiver.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace webhooks {

namespace {

constexpr word_schema provider_names({"stripe", "shopify", "gitlab", "slack",
                                      "standard", "hmac", "token", "none"});
constexpr word_schema algorithms({"sha256", "sha1", "sha512"});

constexpr object_schema token_shape({
  {"secretKeyRef", &shapes::secret_key,
   "The Secret and key that hold the secret.", 0, true},
});

constexpr object_schema place_shape({
  {"field", &schemas::text,
   "A path in a JSON body, such as data.id or alerts.0.status, or a field of "
   "a form."},
  {"header", &schemas::text, "A header of the request."},
});
constexpr object_schema
  id_shape(place_shape, {{"bodyHash", &schemas::boolean,
                          "Use the SHA-256 of the body. Then requests with the "
                          "same body are stored once."}});
constexpr object_schema
  text_shape(place_shape, {{"value", &schemas::text,
                            "This text, if there is no field or header."}});

constexpr object_schema spec_shape({
  {"provider", &provider_names,
   "The webhook provider. standard is Standard Webhooks. hmac and token are "
   "for other senders. With none, requests are not authenticated.",
   0, true},
  {"secretToken", &token_shape,
   "The secret that the sender signs with, or its token. Each line of the "
   "value is one secret, so write two during a rotation. Required unless the "
   "provider is none."},
  {"header", &schemas::text,
   "For hmac and token: the header with the signature or token. By default, "
   "X-Signature or Authorization."},
  {"algorithm", &algorithms, "For hmac: the hash. By default, sha256."},
  {"signedContent", &schemas::text,
   "For hmac: what is signed, such as {timestamp}.{body}. By default, {body}."},
  {"timestampHeader", &schemas::text,
   "For hmac: the header with the {timestamp}. By default, it is the item t=, "
   "ts= or timestamp= beside the signature."},
  {"id", &id_shape,
   "Where the id of the event is, by which retries are recognised. By default, "
   "where the provider has it."},
  {"type", &text_shape, "Where the type of the event is."},
  {"subject", &text_shape, "Where the subject of the event is."},
  {"partitionKey", &place_shape,
   "Where the extension partitionkey is, by which events are ordered."},
  shapes::sink,
  shapes::overrides,
});

constexpr object_schema status_shape(
  shapes::source_status,
  {{"url", &schemas::text,
    "The URL to give to the sender. Without --public-url, only its path."}});

constexpr shapes::spec_and_status
  whole(spec_shape, "The webhook provider, and where the events go.",
        status_shape);

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Provider", "spec.provider", "The webhook provider."},
  {"URL", "status.url", "Where they are sent."},
  {"Sink", "status.sinkUri", "Where the events go.", true},
  age_column,
  ready_column,
  reason_column,
});

/// The `spec`, before the Secret is looked up.
struct webhook_spec {
  receiver wanted;
  secret_key secret_token; ///< Its name is empty if there is none.
};

/// Returns one name, or none if the field is not set (RFC 9110 section 5.1).
names read_header_name(strict_reader& fields, std::string_view key) {
  auto name = fields.string(key);
  if (!name)
    return {};
  if (!is_alnum_or(*name, "!#$%&'*+-.^_`|~", 256))
    fields.refuse(key, "must be the name of a header, such as X-Request-Id");
  return {*name};
}

bool has_credential(const scheme& rules, const std::string& header) {
  auto is_it = [&](std::string_view x) { return ascii::iequals(x, header); };
  return is_it("Authorization") || is_it("Proxy-Authorization")
         || is_it("Cookie") || std::ranges::any_of(rules.headers, is_it);
}

void read_selector(strict_reader fields, const scheme& rules, selector& out) {
  if (!fields.present())
    return;
  out = {.headers = read_header_name(fields, "header"),
         .fixed = fields.string("value").value_or("")};
  if (auto path = fields.string("field")) {
    if (path->empty() || path->starts_with('.') || path->starts_with("$."))
      fields.refuse("field", "must be a path such as data.id or items.0.id");
    out.fields = {*path};
  }
  const auto* hashes = fields.any("bodyHash");
  out.hashes_body = hashes != nullptr && *hashes == true;
  if (!out.headers.empty() && has_credential(rules, out.headers.front()))
    fields.refuse("header", "has a credential, which must not be stored");
  if (out.fields.empty() && out.headers.empty() && out.fixed.empty()
      && !out.hashes_body)
    fields.refuse("must name a field or a header");
}

void read_signed_content(strict_reader& spec, scheme& rules) {
  rules.digest = spec.string("algorithm").value_or(rules.digest);
  rules.signed_text = spec.string("signedContent").value_or(rules.signed_text);
  rules.timestamp_headers = read_header_name(spec, "timestampHeader");
  const auto& text = rules.signed_text;
  auto body = text.find("{body}");
  if (body == text.npos || body != text.rfind("{body}") || text.size() > 256
      || text.find("{id}") != text.npos)
    spec.refuse("signedContent",
                "must be a short text with {body} once, and perhaps "
                "{timestamp}, such as v0:{timestamp}:{body}");
  if (!rules.timestamp_headers.empty() && text.find("{timestamp}") == text.npos)
    spec.refuse("timestampHeader", "needs {timestamp} in spec.signedContent");
}

void read_scheme(strict_reader& spec, provider& out) {
  if (auto header = read_header_name(spec, "header"); !header.empty()) {
    if (out.name != "hmac" && out.name != "token")
      spec.refuse("header", "is only for the providers hmac and token");
    out.authentication.headers = std::move(header);
  }
  if (out.name == "hmac")
    return read_signed_content(spec, out.authentication);
  for (const auto* key : {"algorithm", "signedContent", "timestampHeader"})
    if (spec.has(key))
      spec.refuse(key, "is only for the provider hmac");
}

result<webhook_spec> read_spec(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, /*path=*/"", problem}.object("spec");
  const auto* known = provider_named(spec.string("provider").value_or(""));
  if (known == nullptr)
    return invalid_field("spec.provider", "is required: name the sender");
  webhook_spec out{{*known}, {}};
  auto& rules = out.wanted.rules;
  read_scheme(spec, rules);
  const auto& authentication = rules.authentication;
  auto token = spec.object("secretToken");
  if (token.present())
    out.secret_token = read_secret_key(token.object("secretKeyRef"));
  if (token.present() == (authentication.kind == proof::none))
    spec.refuse("secretToken",
                token.present()
                  ? "must not be set, because the provider none checks nothing"
                  : "is required; to accept requests from everybody, choose "
                    "the provider none");
  out.wanted.expects_id = spec.has("id");
  read_selector(spec.object("id"), authentication, rules.id);
  read_selector(spec.object("type"), authentication, rules.type);
  read_selector(spec.object("subject"), authentication, rules.subject);
  read_selector(spec.object("partitionKey"), authentication,
                rules.partition_key);
  if (problem)
    return *problem;
  return out;
}

/// 0.13 took an unknown placeholder for text, so only a new value is refused.
result<void> admit(const json::object& given, const json::object* current) {
  EVENTD_TRY(admit_after<read_spec>(given, current));
  auto text = string_at(given, "spec.signedContent");
  if (current && string_at(*current, "spec.signedContent") == text)
    return {};
  auto whole = text;
  for (take_word(text, '{'); text.find('}') != text.npos; take_word(text, '{'))
    if (auto name = text.substr(0, text.find('}'));
        name != "body" && name != "timestamp" && is_alnum_or(name, "_-. "))
      return invalid_field("spec.signedContent",
                           "has the unknown placeholder {" + std::string{name}
                             + "}; there are {body} and {timestamp}");
  for (const std::string name : {"{body", "{timestamp"})
    if (whole.find(name) != whole.find(name + '}'))
      return invalid_field("spec.signedContent",
                           "has " + name + " without its closing brace");
  return {};
}

result<std::shared_ptr<const source_plan>> plan(const json::object& document,
                                                const source_context& in) {
  auto spec = EVENTD_TRY(read_spec(document));
  auto& wanted = spec.wanted;
  std::string space{string_at(document, "metadata.namespace")};
  if (const auto& from = spec.secret_token; !from.name.empty()) {
    auto text = EVENTD_TRY(secret_value(in, space, from));
    auto secrets = read_secrets(wanted.rules.authentication, text);
    if (!secrets) {
      auto why = secrets.error();
      why.detail.insert(0, "the value '" + from.key + "' of Secret '"
                             + from.name + "' ");
      return why;
    }
    wanted.secrets = std::move(*secrets);
  }
  wanted.source = path_of_source(document, "webhooksources");
  auto planned = std::make_shared<source_plan>();
  planned->status["url"] = without_end_slashes(in.public_url) + '/' + space
                           + "/webhooksources/"
                           + std::string{string_at(document, "metadata.name")};
  planned->delivery.policy.retry = 0; // The sender retries what a URL refuses.
  planned->receive
    = [wanted = std::move(wanted)](hook_request request, const source_marks&,
                                   int64_t now_ms) {
        return wanted.answer(std::move(request), now_ms);
      };
  return planned;
}

std::vector<std::string> warn(const json::object& document) {
  std::vector<std::string> found;
  if (string_at(document, "spec.provider") == "none")
    found.emplace_back("everybody who can reach eventd can publish through "
                       "this source, because its provider is none");
  auto manifest = read_sink(document);
  auto to = manifest ? manifest->sink.ref : std::nullopt;
  if (!to || !to->is_channel()
      || to->namespace_name != string_at(document, "metadata.namespace"))
    found.emplace_back("spec.sink is not a Channel or Broker in this "
                       "namespace, so it may get the retries of a sender as "
                       "duplicates");
  return found;
}

/// Stripe retries for three days, and Standard Webhooks suggests 76 hours.
constexpr int64_t retry_window_ms = 4 * 24 * 3'600'000LL;

} // namespace

} // namespace webhooks

const resource_kind webhook_source_kind = as_source({
  .group = "eventd.dev",
  .version = "v1",
  .name = "WebhookSource",
  .plural = "webhooksources",
  .about = "Verifies the webhooks of a sender such as Stripe or Slack, and "
           "stores each as an event.",
  .since = feature::webhooks,
  .fields = &webhooks::whole,
  .columns = webhooks::columns,
  .admit = webhooks::admit,
  .warn = webhooks::warn,
  .read_source = webhooks::plan,
  .takes_webhooks = true,
  .retry_window_ms = webhooks::retry_window_ms,
});

} // namespace eventd::actors
