// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pull_reader.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/source/pubsub/test_key.hpp"

/// Other tests use the same short names, so these have their own namespace.
namespace eventd::actors::pulls {

namespace {

const std::string base = "http://p.example/v1/projects/shop/";

pull_reader reader_of(std::optional<google_key> key = {},
                      const source_marks& marks = {}) {
  pull_order order{"http://p.example", "projects/shop/topics/orders",
                   "projects/shop/subscriptions/eventd-1", "//orders",
                   std::move(key)};
  return {std::make_shared<const pull_order>(std::move(order)), marks};
}

http_reply reply(int32_t status, std::string body = {}, bool is_last = true) {
  return {status, {}, std::move(body), is_last};
}

std::string messages(const std::vector<std::string>& ids, size_t bytes = 4) {
  std::string text;
  for (const auto& id : ids)
    text += (text.empty() ? "" : ",") + (R"({"ackId":"ack-)" + id)
            + R"(","message":{"messageId":")" + id + R"(","data":")"
            + std::string(bytes, 'A') + R"("}})";
  return R"({"receivedMessages":[)" + text + "]}";
}

/// Describes a step of the reader: "POST …:pull {…}", "emit 1,2", "sleep 500".
std::string told(const source_step& step) {
  if (const auto* request = std::get_if<host_request>(&step)) {
    const auto* call = std::get_if<http_call>(request);
    if (call == nullptr)
      return "more";
    auto path
      = call->url.starts_with(base) ? call->url.substr(base.size()) : call->url;
    return call->method + ' ' + path;
  }
  if (const auto* sleep = std::get_if<sleep_until>(&step))
    return "sleep " + std::to_string(sleep->at_ms);
  if (const auto* why = std::get_if<give_up>(&step))
    return "give up " + why->reason;
  std::string text = "emit";
  for (const auto& x : std::get<emit_events>(step).events)
    text += ' ' + x.id;
  return text;
}

std::string body_of(const source_step& step) {
  return std::get<http_call>(std::get<host_request>(step)).body;
}

const std::string subscribe = "PUT subscriptions/eventd-1";
const std::string inspect = "GET subscriptions/eventd-1";
const std::string pull = "POST subscriptions/eventd-1:pull";
const std::string acknowledge = "POST subscriptions/eventd-1:acknowledge";

const std::string attached = R"({"topic":"projects/shop/topics/orders"})";

/// Returns a reader that has subscribed and waits for its first pull.
pull_reader pulling_reader() {
  auto reader = reader_of();
  reader.next(0);
  reader.take(reply(200));
  reader.next(0);
  return reader;
}

} // namespace

TEST_CASE("a message is acknowledged after its event is stored",
          "[source][pubsub]") {
  auto reader = reader_of();
  auto step = reader.next(0);
  CHECK(told(step) == subscribe);
  CHECK(body_of(step)
        == R"({"topic":"projects/shop/topics/orders","ackDeadlineSeconds":60,)"
           R"("expirationPolicy":{}})");
  reader.take(reply(409)); // The subscription exists.
  CHECK_FALSE(reader.is_at_work());
  CHECK(told(reader.next(0)) == inspect);
  reader.take(reply(200, attached));
  CHECK(reader.is_at_work());
  step = reader.next(0);
  CHECK(told(step) == pull);
  CHECK(body_of(step) == R"({"maxMessages":1})");
  auto text = messages({"1", "2"});
  reader.take(reply(200, "", false));
  CHECK(told(reader.next(0)) == "more");
  reader.take(reply(200, text.substr(0, 30), false));
  CHECK(told(reader.next(0)) == "more");
  reader.take(reply(200, text.substr(30)));
  CHECK(told(reader.next(10)) == "emit 1 2");
  step = reader.next(20);
  CHECK(told(step) == acknowledge);
  CHECK(body_of(step) == R"({"ackIds":["ack-1","ack-2"]})");
  reader.take(reply(200, "{}"));
  CHECK(told(reader.next(30)) == pull);
}

TEST_CASE("a message that comes again is acknowledged, and not sent again",
          "[source][pubsub]") {
  auto reader = reader_of();
  reader.next(0);
  reader.take(reply(200));
  reader.next(0);
  reader.take(reply(200, messages({"1", "12"})));
  auto marks = std::get<emit_events>(reader.next(0)).marks;
  CHECK(marks == source_marks{{"messages", "1 12"}});
  // The acknowledgement is lost, and the reader begins again.
  auto later = reader_of({}, marks);
  later.next(0);
  later.take(reply(200));
  later.next(0);
  later.take(reply(200, messages({"12", "2", "1"})));
  CHECK(body_of(later.next(0)) == R"({"ackIds":["ack-12","ack-1"]})");
  later.take(reply(200));
  CHECK(told(later.next(0)) == "emit 2");
}

TEST_CASE("an empty subscription is asked less and less often",
          "[source][pubsub]") {
  auto reader = reader_of();
  reader.next(0);
  reader.take(reply(200));
  int64_t now_ms = 1'000'000;
  // Returns the next step, but skips checks of the subscription.
  auto next = [&](int64_t at_ms) {
    auto step = told(reader.next(at_ms));
    if (step != inspect)
      return step;
    reader.take(reply(200, attached));
    return told(reader.next(at_ms));
  };
  for (auto pause_ms : {500, 1'000, 2'000, 4'000, 8'000, 10'000, 10'000}) {
    CHECK(told(reader.next(now_ms)) == pull);
    reader.take(reply(200, "{}"));
    CHECK(next(now_ms + 1) == "sleep " + std::to_string(now_ms + pause_ms));
    now_ms += pause_ms;
  }
  // A server that waits for messages itself is asked again at once.
  CHECK(told(reader.next(now_ms)) == pull);
  reader.take(reply(200, "{}"));
  CHECK(next(now_ms + 90'000) == pull);
  reader.take(reply(200, messages({"1"})));
  CHECK(told(reader.next(now_ms + 90'001)) == "emit 1");
}

TEST_CASE("large messages are sent in several parts, and get more time",
          "[source][pubsub]") {
  auto reader = reader_of();
  reader.next(0);
  reader.take(reply(200));
  reader.next(0);
  reader.take(reply(200, messages({"1", "2", "3"}, 600'000)));
  CHECK(told(reader.next(0)) == "emit 1");
  CHECK(told(reader.next(40'000)) == acknowledge);
  reader.take(reply(200));
  auto step = reader.next(40'000);
  CHECK(told(step) == "POST subscriptions/eventd-1:modifyAckDeadline");
  CHECK(body_of(step)
        == R"({"ackIds":["ack-2","ack-3"],"ackDeadlineSeconds":60})");
  reader.take(reply(200));
  CHECK(told(reader.next(40'000)) == "emit 2");
}

TEST_CASE("messages that are too large together come one by one",
          "[source][pubsub]") {
  auto reader = reader_of();
  reader.next(0);
  reader.take(reply(200));
  reader.next(0);
  reader.take(reply(200, messages({"0"})));
  reader.next(0);
  reader.next(0);
  reader.take(reply(200));
  CHECK(body_of(reader.next(0)) == R"({"maxMessages":2})");
  reader.take(reply(200, std::string(17 << 20, ' '), false));
  CHECK(told(reader.next(0)) == "sleep 500");
  CHECK(body_of(reader.next(500)) == R"({"maxMessages":1})");
  reader.take(reply(200, messages({"1"})));
  reader.next(500);
  reader.next(500);
  reader.take(reply(200));
  CHECK(body_of(reader.next(500)) == R"({"maxMessages":2})");
}

TEST_CASE("the subscription of a deleted topic is emptied, then replaced",
          "[source][pubsub]") {
  const std::string orphan = R"({"topic":"_deleted-topic_"})";
  auto reader = reader_of();
  reader.next(0);
  std::vector<std::pair<http_reply, std::string>> exchanges;
  SECTION("while the source runs") {
    exchanges = {{reply(200), pull}, {reply(200, "{}"), inspect}};
    exchanges.emplace_back(reply(200, orphan), "DELETE subscriptions/eventd-1");
  }
  SECTION("while it was away") {
    exchanges = {{reply(409), inspect},
                 {reply(200, orphan), pull},
                 {reply(200, messages({"1"})), "emit 1"},
                 {reply(200), pull}};
    // Messages that the last reader has pulled are held back for a minute.
    exchanges.insert(exchanges.end(), 2, {reply(200, "{}"), pull});
    exchanges.emplace_back(reply(200, "{}"), "DELETE subscriptions/eventd-1");
  }
  exchanges.emplace_back(reply(200), subscribe);
  int64_t now_ms = 0;
  for (const auto& [answer, step] : exchanges) {
    reader.take(answer);
    now_ms += 10'000;
    REQUIRE(told(reader.next(now_ms)) == step);
    if (step == "emit 1")
      REQUIRE(told(reader.next(now_ms)) == acknowledge);
  }
  CHECK_FALSE(reader.is_at_work());
  CHECK(reader.take_warnings().newest.find("was deleted") != std::string::npos);
  reader.take(reply(200));
  CHECK(reader.is_at_work());
  CHECK(told(reader.next(now_ms)) == pull);
}

TEST_CASE("a message that cannot be read costs only itself, an answer fails",
          "[source][pubsub]") {
  auto reader = pulling_reader();
  reader.take(reply(200, R"({"receivedMessages":[{"ackId":"bad"},)"
                         R"({"ackId":"good","message":{"messageId":"2"}}]})"));
  CHECK(body_of(reader.next(0)) == R"({"ackIds":["bad"]})");
  CHECK(reader.take_warnings().count == 1);
  reader.take(reply(200));
  CHECK(told(reader.next(0)) == "emit 2");
  for (const auto* text : {"[]", "<html>"}) {
    auto other = pulling_reader();
    other.take(reply(200, text));
    CHECK(told(other.next(0)) == "give up InvalidAnswer");
  }
}

TEST_CASE("a pull that is cut while it waits is no failure",
          "[source][pubsub]") {
  const failure cut{ec::unreachable, "the answer was cut off"};
  CHECK_FALSE(pulling_reader().recover(cut, 10));
  auto reader = pulling_reader();
  REQUIRE(reader.recover(cut, 30'000));
  CHECK(told(reader.next(30'000)) == inspect);
  CHECK_FALSE(reader.recover(cut, 60'000));
}

TEST_CASE("a service account gets a new token before the old one ends",
          "[source][pubsub]") {
  auto reader = reader_of(*read_google_key(tests::test_key_file("http://t/")));
  CHECK(told(reader.next(0)) == "POST http://t/");
  reader.take(reply(200, R"({"access_token":"t0ken","expires_in":3599})"));
  auto step = reader.next(0);
  CHECK(told(step) == subscribe);
  const auto& call = std::get<http_call>(std::get<host_request>(step));
  CHECK(
    call.headers.back()
    == std::pair<std::string, std::string>{"Authorization", "Bearer t0ken"});
  reader.take(reply(200));
  CHECK(told(reader.next(3'538'999)) == pull);
  reader.take(reply(200));
  CHECK(told(reader.next(3'539'000)) == "POST http://t/");
}

TEST_CASE("a source says what Google refuses", "[source][pubsub]") {
  struct row {
    int32_t status;
    const char* reason;
  };
  for (const auto& x : {row{401, "Unauthorized"},
                        {403, "Forbidden"},
                        {404, "NotFound"},
                        {429, "RateLimited"},
                        {500, "PubSubFailed"}}) {
    auto reader = reader_of();
    reader.next(0);
    reader.take(http_reply{x.status,
                           {{"retry-after", "9"}},
                           R"({"error":{"message":"Not today"}})"});
    CHECK_FALSE(reader.is_at_work());
    auto why = std::get<give_up>(reader.next(0));
    CHECK(why.reason == x.reason);
    CHECK_FALSE(why.is_final);
    CHECK(why.pause_ms == 9'000);
    CHECK(why.message.find("Not today") != std::string::npos);
  }
}

} // namespace eventd::actors::pulls
