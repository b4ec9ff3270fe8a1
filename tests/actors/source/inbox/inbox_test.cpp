// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/generators/catch_generators.hpp>

#include "actors/source/inbox/inbox_reader.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/base64.hpp"
#include "tests/actors/kind/admission.hpp"
#include "tests/actors/source/source_fixture.hpp"
#include "tests/fixtures/inquiry.hpp"

namespace eventd::tests::source_fakes {

namespace {

/// Plays the driver.
class inbox_fixture : public source_fixture {
public:
  /// The first letter of each id is its stream.
  inbox_page page_of(const strings& names, size_t bytes = 0) {
    inbox_page made;
    std::vector<source_event> events;
    for (const auto& id : names) {
      events.push_back(
        {id, "/test", "test", {}, data_kind::binary, std::string(bytes, 'x')});
      made.messages.push_back({handed_.size(), static_cast<uint8_t>(id[0]),
                               std::hash<std::string>{}(id)});
      handed_.push_back(id);
    }
    made.events = to_batch(events, {}, {});
    made.receipts = receipts;
    receipts->expect(made.messages);
    return made;
  }

  /// Returns the ids of which the engine can be told; "-" means given up.
  strings due() const {
    strings made;
    for (const auto& x : receipts->due())
      made.push_back((x.has_arrived ? "" : "-") + handed_[x.message.ticket]);
    return made;
  }

  void use_url() {
    order.channel.clear();
    order.sink_uri = "http://sink/";
  }

  void pass_seconds(int count) {
    for (int i = 0; i < 10 * count; ++i)
      advance(100);
  }

  std::shared_ptr<inbox_receipts> receipts
    = std::make_shared<inbox_receipts>(false);

private:
  strings handed_;
};

strings sent_ids(const source_world& world) {
  strings made;
  for (const auto& x : world.sent)
    made.emplace_back(x.event[0].id());
  return made;
}

std::string source_spec(const std::string& members) {
  return R"("spec":{"sink":{"uri":"http://sink/"},)" + members + '}';
}

inbox_plan first_pull(const resource_kind& kind, const std::string& members) {
  auto object = object_of(kind, source_spec(members));
  check_accepted(kind, {source_spec(members).c_str()});
  object["metadata"].as_object()["uid"] = "u1";
  source_context in;
  in.find = [](const reference&) -> std::optional<json::object> {
    return json::object{{"data",
                         {{"uri", to_base64("mq:5672")},
                          {"username", to_base64("ann")},
                          {"password", to_base64("secret")}}}};
  };
  auto plan = kind.read_source(object, in);
  REQUIRE(plan.has_value());
  auto step = (*plan)->begin({}, 0).at(0)->next(0);
  return *std::get<pull_inbox>(std::get<host_request>(step)).plan;
}

} // namespace

TEST_CASE("a KafkaSource and a RabbitmqSource say what to read",
          "[source][inbox]") {
  auto kafka = first_pull(kafka_source_kind, R"(
    "bootstrapServers":["k:9092"],"topics":["a,b"],"consumers":3,
    "net":{"tls":{"cert":{}},"sasl":{"enable":true,"type":{},
      "user":{"secretKeyRef":{"name":"s","key":"username"}},
      "password":{"secretKeyRef":{"name":"s","key":"password"}}}})");
  CHECK(kafka.names == strings{"a", "b"});
  CHECK(kafka.group == "knative-kafka-source-u1");
  CHECK(kafka.access.mechanism + ' ' + kafka.access.user == "PLAIN ann");
  CHECK(kafka.access.is_guarded);
  auto rabbit = first_pull(rabbitmq_source_kind, R"(
    "rabbitmqClusterReference":{"connectionSecret":{"name":"s"}},
    "rabbitmqResourcesConfig":{"queueName":"q","predeclared":true})");
  CHECK(rabbit.source == "/apis/v1/namespaces/prod/rabbitmqsources/shop#q");
  CHECK_FALSE(rabbit.may_create);
  CHECK(rabbit.access.is_guarded);
  auto pattern = source_spec(R"("bootstrapServers":["k"],"topics":["^.*"])");
  check_refused(kafka_source_kind, {{pattern.c_str(), "spec.topics"}});
  auto unbound = source_spec(R"("rabbitmqClusterReference":{"name":"r"},
    "rabbitmqResourcesConfig":{"queueName":"q"})");
  check_refused(
    rabbitmq_source_kind,
    {{unbound.c_str(), "spec.rabbitmqResourcesConfig.exchangeName"}});
}

TEST_CASE("an event from an inbox keeps its version, its types and its trace",
          "[source][inbox]") {
  auto bytes = std::make_shared<std::string>();
  event_writer writer{*bytes, spec_version::v0_3, data_kind::json, 5};
  for (const auto* name : {"id", "source", "type"})
    writer.attribute({name, "x", attribute_type::string, {}});
  writer.attribute({"count", "7", attribute_type::integer, {}});
  writer.attribute({"Traceparent", "00-1-2-01", attribute_type::header, {}});
  writer.data("[1]");
  auto reader = std::move(plan_inbox({})->begin({}, 0).at(0));
  CHECK_FALSE(reader->is_at_work());
  reader->take(
    inbox_page{event_batch::open(bytes, 0, 1).value(), {inbox_message{}}});
  CHECK(reader->is_at_work());
  auto batch = to_batch(std::get<emit_events>(reader->next(0)).events, {}, {});
  CHECK(batch[0].version() == spec_version::v0_3);
  CHECK(batch[0].kind() == data_kind::json);
  CHECK(batch[0].data() == "[1]");
  auto attributes = batch[0].attributes();
  REQUIRE(attributes.size() == 5);
  CHECK(attributes[3].type == attribute_type::integer);
  CHECK(attributes[4].name == "traceparent");
}

TEST_CASE_METHOD(inbox_fixture, "a message is settled only when it is stored",
                 "[source][inbox]") {
  world->pages = {page_of({"a1", "a2", "a3"}, 400'000)};
  world->refusals = {ec::overloaded};
  auto x = start(plan_inbox({}));
  CHECK(world->pulls == 1);
  CHECK(due().empty());
  for (int i = 0; i < 10; ++i)
    advance(100);
  CHECK(ids() == strings{"a1", "a2", "a3"});
  CHECK(due() == ids());
  CHECK(world->stored.size() == 2);
  CHECK(world->pulls == 2);
  advance(1'000);
  CHECK(world->report.reason == "TopicNotFound");
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "an event does not overtake a failed one of its stream",
                 "[source][inbox]") {
  use_url();
  world->pages = {page_of({"a1", "a2", "b1"})};
  world->statuses = {503};
  auto x = start(plan_inbox({}));
  advance(1'000);
  CHECK(sent_ids(*world) == strings{"a1", "b1", "a1", "a2"});
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "after its retries, an event goes to the dead letter sink",
                 "[source][inbox]") {
  use_url();
  order.delivery.any = true;
  order.delivery.dead_letter.emplace();
  order.delivery.policy.retry = 1;
  order.delivery.policy.backoff_delay_ms = 10;
  order.dead_letter_uri = "http://dead/";
  world->pages = {page_of({"a1", "a2"})};
  world->statuses = {503, 500, 400}; // The dead letter is never given up.
  auto x = start(plan_inbox({}));
  advance(100);
  REQUIRE(sent_ids(*world) == strings{"a1", "a1", "a1", "a1", "a2"});
  CHECK(due() == strings{"a1", "a2"});
  CHECK(world->sent[3].target == "http://dead/");
  CHECK(world->sent[3].error.value_or(error_extensions{}).code == 500);
  CHECK(world->sent[4].target == "http://sink/");
  advance(1'000);
  CHECK(number_at(world->report.statistics, "deadLettered") == 1);
  CHECK(string_at(world->report.status, "deadLetterSinkUri") == "http://dead/");
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "a log in an engine gets no position, and only the event "
                 "that is too large fails",
                 "[source][inbox]") {
  order.engine_log = std::exchange(order.channel, {});
  world->pages = {page_of({"a1", "b1", "c1"}), page_of({"a2", "b2"})};
  world->refusals = {ec::timeout, ec::payload_too_large, ec::payload_too_large};
  auto x = start(plan_inbox({}));
  for (int i = 0; i < 20; ++i)
    advance(100);
  CHECK(ids() == strings{"b1", "c1", "a2", "b2"});
  CHECK(due() == strings{"-a1", "b1", "c1", "a2", "b2"});
  REQUIRE(world->stored.size() == 3);
  CHECK_FALSE(position_in(world->stored[2][1], order.uid).has_value());
  CHECK(number_at(world->report.statistics, "failed") == 1);
  auto retry = inquire<inquiry_answer>(
    system, x, atom::inquire_v,
    inquiry_request{inquiry_verb::retry, 0, UINT64_MAX});
  pass_seconds(2);
  CHECK(retry.value().changed == 1);
  CHECK(ids() == strings{"b1", "c1", "a2", "b2", "a1"});
  CHECK(number_at(world->report.statistics, "failed") == 0);
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "the engine hears of a refused message only when the position "
                 "has it",
                 "[source][inbox]") {
  use_url();
  inbox_order plan;
  plan.are_independent = GENERATE(false, true);
  plan.inbox.prefetch = 2;
  world->pages = {page_of({"a1", "b1"})};
  world->status_of = [this](std::string_view id) {
    world->refuses_cursors = true;
    return id == "a1" ? 400 : 202;
  };
  auto x = start(plan_inbox(plan));
  pass_seconds(5);
  CHECK(due() == strings{"b1"});
  world->refuses_cursors = false;
  pass_seconds(2);
  CHECK(due() == strings{"-a1", "b1"});
  CHECK(source_position{world->cursors[order.uid]}.failed() == 1);
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "the engine hears of each message while a later one waits",
                 "[source][inbox]") {
  use_url();
  world->pages = {page_of({"a1", "a2", "a3", "a4"})};
  world->statuses = {202, 400, 503, 503, 503};
  auto x = start(plan_inbox({}));
  CHECK(due() == strings{"a1", "-a2"});
  end(x);
}

TEST_CASE_METHOD(
  inbox_fixture,
  "what the engine takes back reaches the sink once, and keeps its verdict",
  "[source][inbox]") {
  use_url();
  world->pages = {page_of({"a1", "a2", "a3"})};
  world->statuses = {202, 503, 503, 400};
  auto x = start(plan_inbox({}));
  std::exchange(receipts, std::make_shared<inbox_receipts>(false))->write_off();
  for (int i = 0; i < 100 && world->pulls < 2; ++i)
    advance(100);
  REQUIRE(sent_ids(*world) == strings{"a1", "a2", "a2", "a2"});
  world->sent.clear();
  world->pages = {page_of({"a1", "a2", "a3", "a1"})};
  SECTION("a second message with the same content is no repeat") {
    pass_seconds(3);
    CHECK(sent_ids(*world) == strings{"a3", "a1"});
    CHECK(due() == strings{"a1", "-a2", "a3", "a1"});
    CHECK(number_at(world->report.statistics, "duplicates") == 2);
  }
  SECTION("nor is one that the engine sends for the first time") {
    world->pages[0].messages[0].is_new = true;
    pass_seconds(3);
    CHECK(sent_ids(*world) == strings{"a1", "a3"});
  }
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "a position does not pass a failed event, and a restart "
                 "remembers those after it",
                 "[source][inbox]") {
  use_url();
  inbox_order unordered;
  unordered.is_ordered = false;
  receipts = std::make_shared<inbox_receipts>(true);
  world->pages = {page_of({"a1", "a2", "a3", "b1"})};
  world->statuses = {202, 503, 202, 202, 503, 503};
  caf::anon_send(start(plan_inbox(unordered)), atom::stop_v);
  run();
  CHECK(due() == strings{"a1", "b1"});

  world->sent.clear();
  world->statuses.clear();
  receipts = std::make_shared<inbox_receipts>(true);
  world->pages = {page_of({"a2", "a3"})};
  auto x = start(plan_inbox(unordered));
  CHECK(sent_ids(*world) == strings{"a2"});
  CHECK(due() == strings{"a2", "a3"});
  end(x);
}

TEST_CASE_METHOD(
  inbox_fixture,
  "an independent event that fails holds up no other, and keeps its attempts",
  "[source][inbox]") {
  use_url();
  order.delivery.any = true;
  order.delivery.policy.retry = 1;
  order.delivery.policy.backoff_delay_ms = 5'000;
  inbox_order parallel;
  parallel.are_independent = true;
  parallel.inbox.prefetch = 2;
  world->pages = {page_of({"a1", "a2"}), page_of({"a3"})};
  world->statuses = {503};
  auto x = start(plan_inbox(parallel));
  for (int i = 0; i < 100 && world->pulls < 3; ++i) // The third fails.
    advance(10);
  CHECK(due() == strings{"a2", "a3"});
  std::exchange(receipts, std::make_shared<inbox_receipts>(false))->write_off();
  world->pages = {page_of({"a1", "a4"})};
  pass_seconds(2);
  CHECK(due() == strings{"a4"});
  world->statuses = {503};
  pass_seconds(12);
  CHECK(sent_ids(*world) == strings{"a1", "a2", "a3", "a4", "a1"});
  CHECK(due() == strings{"-a1", "a4"});
  end(x);
}

TEST_CASE_METHOD(inbox_fixture,
                 "a bad record is committed only when the position has it",
                 "[source][inbox]") {
  use_url();
  wiring.members = {};
  inbox_order unordered;
  unordered.is_ordered = false;
  receipts = std::make_shared<inbox_receipts>(true);
  world->pages = {page_of({"a1", "a2"}), page_of({"a3"})};
  world->status_of = [](std::string_view id) { return id == "a1" ? 500 : 202; };
  auto x = start(plan_inbox(unordered));
  world->refuses_cursors = true;
  pass_seconds(5);
  CHECK(due().empty());
  world->refuses_cursors = false;
  pass_seconds(2);
  CHECK(due() == strings{"a1", "a2", "a3"});
  CHECK(source_position{world->cursors[order.uid]}.parked().size() == 1);
  end(x);
}

TEST_CASE("what an inbox has seen reaches the next one on the same servers",
          "[source][inbox]") {
  inbox_order order;
  order.inbox.access.servers = "here";
  auto reader = std::move(
    plan_inbox(order)->begin({{"old", "here"}, {"far", "there"}}, 0).at(0));
  auto pull = std::get<pull_inbox>(std::get<host_request>(reader->next(0)));
  CHECK(pull.plan->known == std::set<std::string>{"old"});
  inbox_page page;
  page.known = std::set<std::string>{"old", "new"};
  page.problem = failure{ec::not_found, "no topic", because{"TopicNotFound"}};
  reader->take(page);
  CHECK_FALSE(reader->is_at_work());
  CHECK(std::get<emit_events>(reader->next(0)).marks
        == source_marks{{"far", ""}, {"new", "here"}});
  CHECK(std::get<give_up>(reader->next(0)).reason == "TopicNotFound");
}

} // namespace eventd::tests::source_fakes
