// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/tracing/event_spans.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/base/tracing/span.hpp"
#include "actors/base/tracing/trace_context.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;

/// This has a name, because the files of a folder may be compiled as one.
namespace spans {

const std::string trace_id = "0af7651916cd43dd8448eb211c80319c";
const std::string sampled = "00-" + trace_id + "-b7ad6b7169203331-01";
const std::string unsampled = "00-" + trace_id + "-b7ad6b7169203331-00";
const std::string other
  = "00-11111111111111111111111111111111-2222222222222222-01";

class recorder : public span_sink {
public:
  explicit recorder(trace_sampler x = {}) : span_sink(x) { span_output = this; }
  ~recorder() override { span_output = nullptr; }

  int64_t now_ns() override { return ++now_; }
  uint64_t random() override { return dice_(); }
  void take(span_data finished) override { all.push_back(std::move(finished)); }

  /// Returns the text of an attribute of the last span.
  std::string text(std::string_view key) const {
    for (const auto& [name, value] : all.back().attributes)
      if (name == key)
        return std::get<std::string>(value);
    return {};
  }

  std::vector<span_data> all;

private:
  int64_t now_ = 0;
  std::mt19937_64 dice_{1};
};

event_batch event_in(std::string_view parent) {
  auto event = tests::one_event("1", "the payload");
  return parent.empty() ? event : with_trace(event, {parent, "a=b"});
}

delivery_request request_in(std::string_view parent) {
  delivery_request request;
  request.event = event_in(parent);
  request.target = "https://user:word@hooks.example:8443/secret?key=1";
  return request;
}

} // namespace spans

TEST_CASE("a publish becomes the parent of its deliveries", "[tracing]") {
  spans::recorder sink;
  auto events = spans::event_in(spans::sampled);
  auto publish = begin_publish("shop/orders", events);
  REQUIRE(publish);
  CHECK(publish->data.parent == spans::sampled);
  CHECK(publish->data.context.substr(3, 32) == spans::trace_id);
  CHECK(trace_of(events[0]).parent == publish->data.context);
  CHECK(trace_of(events[0]).state == "a=b");
  CHECK(events[0].data() == "the payload");
  CHECK(begin_delivery("shop/orders", events[0])->data.parent
        == publish->data.context);
  CHECK(sink.text("error.type") == "abandoned");

  end_publish(*publish, failure{ec::overloaded, "the payload"});
  publish.reset();
  REQUIRE(sink.all.size() == 2);
  CHECK(sink.all[1].name == "publish shop/orders");
  CHECK(sink.all[1].has_failed);
  CHECK(sink.all[1].message.empty());
  CHECK(sink.text("error.type") == "overloaded");
}

TEST_CASE("an event of another trace keeps it in a batch", "[tracing]") {
  spans::recorder sink;
  std::string records{spans::event_in(spans::unsampled).records()};
  auto begin = records.size();
  for (const auto& parent : {spans::sampled, spans::other, std::string{}})
    records += spans::event_in(parent).records();
  auto publish = begin_publish("a/b", records, begin, 3);
  auto events = tests::open_events(records, 4);
  CHECK(trace_of(events[0]).parent == spans::unsampled);
  CHECK(trace_of(events[1]).parent == publish->data.context);
  CHECK(trace_of(events[2]).parent == spans::other);
  CHECK(trace_of(events[3]).parent.empty());
  CHECK(publish->data.links == std::vector{spans::other});
}

TEST_CASE("the sampler decides which traces get spans", "[tracing]") {
  struct row {
    trace_sampler sampler;
    std::string parent;
    bool is_taken;
  };
  auto zeros = "00-" + std::string(32, '0') + "-b7ad6b7169203331-01";
  // The last 56 bits of the trace's id are 0.285 of their range.
  auto x = GENERATE_COPY(row{{true, 1}, "", true}, row{{true, 0}, "", false},
                         row{{true, 0}, spans::sampled, true},
                         row{{true, 1}, spans::unsampled, false},
                         row{{true, 0}, zeros, false},
                         row{{false, 0}, spans::sampled, false},
                         row{{false, 0.28}, spans::sampled, false},
                         row{{false, 0.29}, spans::unsampled, true});
  spans::recorder sink{x.sampler};
  auto events = spans::event_in(x.parent);
  std::string before{events.records()};
  CAPTURE(x.parent, x.sampler.follows_parent, x.sampler.ratio);
  CHECK((begin_publish("a/b", events) != nullptr) == x.is_taken);
  CHECK((events.records() != before) == x.is_taken);
}

TEST_CASE("an event without a context has one chance to be sampled",
          "[tracing]") {
  spans::recorder sink{{true, 0.1}};
  int publishes = 0;
  int deliveries = 0;
  for (int i = 0; i < 2'000; ++i) {
    auto events = spans::event_in("");
    publishes += begin_publish("a/b", events) ? 1 : 0;
    deliveries += begin_delivery("a/b", events[0]) ? 1 : 0;
  }
  CHECK((publishes > 150 && publishes < 250));
  CHECK(deliveries == publishes);
}

TEST_CASE("a replay begins a trace that links to the original", "[tracing]") {
  spans::recorder sink;
  auto request = spans::request_in(spans::sampled);
  auto attempt = begin_attempt("a/b", request, attempt_origin::replay);
  CHECK(attempt->data.parent.empty());
  CHECK(attempt->data.context.substr(3, 32) != spans::trace_id);
  CHECK(attempt->data.links == std::vector{spans::sampled});
  CHECK(trace_of(request.event[0]).parent == attempt->data.context);
  request = spans::request_in(spans::unsampled);
  CHECK_FALSE(begin_attempt("a/b", request, attempt_origin::replay));
}

TEST_CASE("a failed attempt tells no secret and no payload", "[tracing]") {
  spans::recorder sink;
  auto fail = [](const delivery_outcome& outcome) {
    auto request = spans::request_in(spans::sampled);
    end_attempt(*begin_attempt("a/b", request, attempt_origin::subscription),
                outcome, true);
  };
  delivery_outcome outcome;
  outcome.error = "no route to https://user:word@hooks.example/secret";
  fail(outcome);
  CHECK(sink.text("error.type") == "no_answer");
  CHECK(sink.text("eventd.target") == "hooks.example:8443");
  CHECK(sink.all[0].message == "no route to https://hooks.example");

  outcome.status = 500;
  fail(outcome);
  CHECK(sink.text("error.type") == "500");
  outcome.reply_error = "the payload";
  fail(outcome);
  CHECK(sink.text("error.type") == "invalid_reply");
  outcome.hints.reason = attempt_reason::transform;
  fail(outcome);
  CHECK(sink.text("error.type") == "transform");
  for (size_t i = 1; i < 4; ++i)
    CHECK(sink.all.at(i).message.empty());
}

TEST_CASE("a span is bounded, and is UTF-8", "[tracing]") {
  spans::recorder sink;
  auto begun = begin_span({spans::sampled, "a=\n"}, without_trace::skip);
  begun->set("text", std::string(255, 'x') + "ü and more");
  for (int i = 10; i < 99; ++i)
    begun->link_to(spans::other.substr(0, 50) + std::to_string(i) + "-01");
  begun->end();
  CHECK(sink.text("text") == std::string(255, 'x'));
  CHECK(sink.all[0].links.size() == limits::span_links_max);
  CHECK(sink.all[0].state.empty());
}

TEST_CASE("only so many spans are open", "[tracing]") {
  spans::recorder sink;
  std::vector<span_ptr> open;
  for (int64_t i = 0; i <= limits::open_spans_max; ++i)
    open.push_back(begin_span({spans::sampled, {}}, without_trace::skip));
  CHECK_FALSE(open.back());
  CHECK(sink.dropped == 1);
  open.clear();
  CHECK(begin_span({spans::sampled, {}}, without_trace::skip));
}
