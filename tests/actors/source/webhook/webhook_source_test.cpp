// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/source/kinds.hpp"
#include "actors/source/webhook/receiver.hpp"
#include "actors/source/webhook/request_values.hpp"
#include "storage/model/base64.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::tests::webhook_cases {

using namespace eventd::actors;

namespace {

json::object source_with(const std::string& spec, bool has_secret = true) {
  auto fields = parse_document('{' + spec + '}').value();
  fields["sink"] = json::object{{"uri", "http://sink/"}};
  if (has_secret)
    fields["secretToken"].emplace_object()["secretKeyRef"]
      = json::object{{"name", "s"}, {"key", "k"}};
  return {{"apiVersion", "eventd.dev/v1"},
          {"kind", "WebhookSource"},
          {"metadata", json::object{{"namespace", "shop"}, {"name", "in"}}},
          {"spec", fields}};
}

result<std::shared_ptr<const source_plan>> plan_of(const std::string& spec,
                                                   const std::string& secret) {
  source_context in;
  in.find = [&](const reference&) {
    return json::object{{"data", json::object{{"k", to_base64(secret)}}}};
  };
  return webhook_source_kind.read_source(source_with(spec, !secret.empty()),
                                         in);
}

hook_answer answer_of(const std::string& spec, const std::string& secret,
                      hook_request request, int64_t now_s = 0) {
  request.uuid = "random";
  return plan_of(spec, secret).value()->receive(request, {}, now_s * 1'000);
}

struct signed_case {
  std::string spec;
  std::string secret;
  hook_request request;
  int64_t time_s = 0;
};

const std::string jefe = "what do ya want for nothing?";

/// The examples in Standard Webhooks' libraries, RFC 2202 and RFC 4231.
std::vector<signed_case> signed_cases() {
  return {
    {R"("provider":"standard")",
     "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw",
     {{{"webhook-signature",
        "v1,AAAA v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="},
       {"svix-id", "msg_p5jXN8AQM9LWM0D4loKWxJek"},
       {"Webhook-Timestamp", "1614265330"}},
      R"({"test": 2432232314})"},
     1'614'265'330},
    {R"("provider":"hmac")",
     "Jefe",
     {{{"x-signature", "sha256=5BDCC146BF60754E6A042426089575C75A003F089D27398"
                       "39DEC58B964EC3843"}},
      jefe}},
    {R"("provider":"shopify")",
     "Jefe",
     {{{"X-Shopify-Hmac-Sha256",
        "W9zBRr9gdU5qBCQmCJV1x1oAPwidJzmDnexYuWTsOEM="}},
      jefe}},
    {R"("provider":"hmac","algorithm":"sha1","header":"Sig",)"
     R"("signedContent":"what do {body}")",
     "Jefe",
     {{{"sig", "effcdf6ae5eb2fa2d27416d5f184df9c259a7c79"}}, jefe.substr(8)}},
  };
}

} // namespace

TEST_CASE("a signature fits only its body, its secret and its time",
          "[actors][source][webhook]") {
  auto [spec, secret, request, time_s]
    = signed_cases().at(GENERATE(0, 1, 2, 3));
  CAPTURE(spec);
  CHECK(answer_of(spec, secret, request, time_s).events.size() == 1);
  auto rotating = "\xef\xbb\xbfT3RoZXI=\r\n\r\n\xef\xbb\xbf" + secret + " \r\n";
  CHECK(answer_of(spec, rotating, request, time_s).status == 200);
  CHECK(answer_of(spec, "T3RoZXI=", request, time_s).reason == "BadSignature");
  for (int64_t off_s : {-301, -300, 300, 301})
    CHECK(answer_of(spec, secret, request, time_s + off_s).reason
          == (time_s > 0 && off_s % 2 != 0 ? "StaleTimestamp" : ""));
  request.body += ' ';
  auto changed = answer_of(spec, secret, request, time_s);
  CHECK(changed.status == 401);
  CHECK(changed.reason == "BadSignature");
  CHECK(changed.events.empty());
  request.headers.erase(request.headers.begin());
  CHECK(answer_of(spec, secret, request, time_s).reason == "MissingSignature");
}

TEST_CASE("a token counts by itself, as Bearer and as Basic",
          "[actors][source][webhook]") {
  auto [secret, header, reason]
    = GENERATE(table<std::string, std::string, std::string>({
      {"hush", "hush", ""},
      {"hush", "bearer  hush", ""},
      {"hush", "Basic " + to_base64("anybody:hush"), ""},
      {"ann:hush", "Basic " + to_base64("ann:hush"), ""},
      {"ann:hush", "Basic " + to_base64("bob:hush"), "BadToken"},
      {"hush", "Bearer hus", "BadToken"},
      {"hush", "Bearer", "BadToken"},
      {"hush", "Digest hush", "BadToken"},
      {"hush", "", "MissingToken"},
    }));
  CAPTURE(header);
  auto answer = answer_of(R"("provider":"token")", secret,
                          {{{"authorization", header}}, "x"});
  CHECK(answer.reason == reason);
  CHECK(answer.message.find("hus") == std::string::npos);
}

TEST_CASE("a field is found in JSON and in forms, or is empty",
          "[actors][source][webhook]") {
  auto [body, path, value]
    = GENERATE(table<std::string, std::string, std::string>({
      {R"({"a":{"b":"\u00fc"}})", "a.b", "\xc3\xbc"},
      {"\xef\xbb\xbf [{\"a/b\":true}]", "0.a/b", "true"},
      {R"({"id":18446744073709551617 })", "id", "18446744073709551617"},
      {R"({"a":null})", "a", ""},
      {R"({"a":{}})", "a", ""},
      {R"({"a":1})", "a.b", ""},
      {R"({"a":[1,"b":"x"})", "b", ""},
      {R"({"a":"x)", "a", ""},
      {"b=1&a=x+%2fy%zz%2", "a", "x /y%zz%2"},
      {"payload=%7B%22a%22%3A%22x%22%7D&a=y", "a", "x"},
      {"", "a", ""},
    }));
  CAPTURE(body);
  hook_request request{
    {{"content-type", "Application/x-www-form-urlencoded; charset=utf-8"}},
    body};
  webhooks::request_values values{request};
  CHECK(values.field("other").empty());
  CHECK(values.field(path) == value);
}

TEST_CASE("no request loses its event for its id or its type",
          "[actors][source][webhook]") {
  auto event_of = [](const std::string& spec, const std::string& body) {
    return answer_of(R"("provider":"none")" + spec, "", {{}, body});
  };
  auto plain = event_of("", R"({"id":"order-1"})");
  CHECK(plain.events.at(0).id == "random");
  CHECK(plain.events.at(0).type == "webhook");
  CHECK(plain.warning.empty());
  const std::string by_field = R"(,"id":{"field":"id"})";
  CHECK(event_of(by_field, "{}").warning.find("spec.id") != std::string::npos);
  auto odd = event_of(by_field, R"({"id":"a\n","type":"b\r\nc"})").events.at(0);
  CHECK(odd.id.size() == 64);
  CHECK(odd.type == "bc");
  CHECK(event_of(R"(,"id":{"bodyHash":true})", "")
          .events.at(0)
          .id.starts_with("e3b0c442"));
}

TEST_CASE("a WebhookSource names the field that is wrong",
          "[actors][source][webhook]") {
  auto [spec, has_secret, field]
    = GENERATE(table<std::string, bool, std::string>({
      {R"("provider":"stripe")", true, ""},
      {R"("provider":"none")", false, ""},
      {"", true, "spec.provider"},
      {R"("provider":"paypal")", true, "spec.provider"},
      {R"("provider":"stripe")", false, "spec.secretToken"},
      {R"("provider":"none")", true, "spec.secretToken"},
      {R"("provider":"stripe","header":"X")", true, "spec.header"},
      {R"("provider":"token","header":"X: y")", true, "spec.header"},
      {R"("provider":"token","algorithm":"sha1")", true, "spec.algorithm"},
      {R"("provider":"hmac","signedContent":"{timestamp}")", true,
       "spec.signedContent"},
      {R"("provider":"hmac","timestampHeader":"T")", true,
       "spec.timestampHeader"},
      {R"("provider":"gitlab","id":{"header":"x-gitlab-token"})", true,
       "spec.id.header"},
      {R"("provider":"none","type":{"header":"Authorization"})", false,
       "spec.type.header"},
      {R"("provider":"none","id":{"field":"$.id"})", false, "spec.id.field"},
      {R"("provider":"none","subject":{})", false, "spec.subject"},
    }));
  CAPTURE(spec);
  auto done
    = admit(webhook_source_kind, source_with(spec, has_secret), nullptr);
  CHECK((done ? "" : done.error().field) == field);
}

TEST_CASE("a secret that cannot work keeps its source from starting",
          "[actors][source][webhook]") {
  using namespace std::string_literals;
  auto secret = GENERATE("whsec_hush!"s, "whpk_aHVzaA=="s,
                         "\xff\xfe"
                         "h\0u\0"s,
                         "YQ==\nYg==\nYw==\nZA==\nZQ=="s, " "s);
  auto plan = plan_of(R"("provider":"standard")", secret);
  REQUIRE_FALSE(plan);
  CHECK(plan.error().reason == "BadSecret");
  CHECK(plan.error().detail.find("hush") == std::string::npos);
}

} // namespace eventd::tests::webhook_cases
