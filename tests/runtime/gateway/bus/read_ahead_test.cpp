// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/read_ahead.hpp"

#include <thread>

#include "tests/runtime/gateway/bus/bus_fixture.hpp"

using namespace eventd;
using namespace eventd::runtime;
using namespace std::chrono_literals;

namespace {

/// The channel has one event at a prefetch, and two afterwards. So the size of
/// a piece shows when it was read.
struct read_ahead_fixture : tests::bus_fixture {
  void prefetch_and_publish(read_ahead& reader) {
    REQUIRE(publish("a"));
    run(prefetch(reader));
    REQUIRE(publish("b")); // The bus handles its answers in order.
  }

  task<bool> prefetch(read_ahead& reader) const {
    co_await reader.prefetch(request);
    co_return true;
  }

  size_t events_read(read_ahead& reader) {
    return run(reader.read(request)).value().batches.size();
  }

  void wait_for_free_memory() {
    run_until([this] { return pool.used() == 0; });
  }

  actors::read_request request{log_offset{0}, 10, 1'000};
  byte_budget& pool = shared.budget(memory_pool::responses);
};

} // namespace

TEST_CASE_METHOD(read_ahead_fixture,
                 "a prefetched piece takes memory until it is read once",
                 "[bus]") {
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  prefetch_and_publish(reader);
  CHECK(pool.used() > 0);
  CHECK(events_read(reader) == 1);
  wait_for_free_memory();
  CHECK(events_read(reader) == 2);
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "a prefetched piece does not answer another request",
                 "[bus]") {
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  prefetch_and_publish(reader);
  request.from = log_offset{1};
  CHECK(run(reader.read(request))->batches.at(0)[0].id() == "b");
  wait_for_free_memory();
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "a piece that was fetched before an erase is read again",
                 "[bus]") {
  uint64_t erases = 0;
  shared.wiring.erases = [&erases] { return erases; };
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  prefetch_and_publish(reader);
  ++erases;
  CHECK(events_read(reader) == 2);
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "a planned read stays three pieces ahead, up to its end",
                 "[bus]") {
  const std::string ids = "abcdef";
  for (auto id : ids)
    REQUIRE(publish({id}));
  auto one_event_at
    = [](log_offset from) { return actors::read_request{from, 1, 1'000}; };
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  std::vector<uint64_t> planned;
  reader.stay_ahead([&](log_offset from) {
    planned.push_back(from.value);
    return one_event_at(from);
  });
  for (uint64_t at = 0; at < ids.size(); ++at) {
    request = one_event_at(log_offset{at});
    run(prefetch(reader));
    auto ahead = std::min(at + 2, ids.size() - 1);
    run_until([&] { return planned.size() >= ahead; });
    REQUIRE(run(bus.status_of("prod/orders"))); // The last read has ended, too.
    CHECK(planned.size() == ahead);
    CHECK(run(reader.read(request))->batches.at(0)[0].id()[0] == ids[at]);
  }
  CHECK(planned == std::vector<uint64_t>{1, 2, 3, 4, 5});
  wait_for_free_memory();
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "a slow reader gets a fresh piece, and pins no memory",
                 "[bus]") {
  read_ahead reader{bus, "prod/orders", nullptr, 1ms};
  prefetch_and_publish(reader);
  wait_for_free_memory();
  CHECK(events_read(reader) == 2);
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "nothing is prefetched for a reader that was slow", "[bus]") {
  read_ahead reader{bus, "prod/orders", nullptr, 1ms};
  REQUIRE(publish("a"));
  events_read(reader);
  std::this_thread::sleep_for(2ms);
  events_read(reader);
  run(prefetch(reader));
  CHECK(pool.used() == 0);
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "nothing is prefetched while memory is scarce", "[bus]") {
  byte_budget::charge others{pool};
  others.set(pool.bytes_max() / 8);
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  prefetch_and_publish(reader);
  CHECK(pool.used() == others.bytes());
  CHECK(!pool.was_short_lately());
  CHECK(events_read(reader) == 2);
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "a reader that leaves frees its prefetched piece", "[bus]") {
  {
    read_ahead reader{bus, "prod/orders", nullptr, 1h};
    prefetch_and_publish(reader);
    CHECK(pool.used() > 0);
  }
  wait_for_free_memory();
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "with few cores, nothing is prefetched while others publish",
                 "[bus]") {
  uint64_t stored = 7;
  shared.wiring.competing_events = [&stored] { return stored; };
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  prefetch_and_publish(reader);
  CHECK(events_read(reader) == 1);
  wait_for_free_memory();
  ++stored;
  for (int i = 0; i < 2; ++i) {
    run(prefetch(reader));
    CHECK(pool.used() == 0);
  }
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "prefetching resumes when the publishers pause", "[bus]") {
  uint64_t stored = 0;
  shared.wiring.competing_events = [&stored] { return stored; };
  read_ahead reader{bus, "prod/orders", nullptr, 1ms};
  REQUIRE(publish("a"));
  // A prefetch asks for the count of erases when it begins.
  auto has_begun = false;
  shared.wiring.erases = [&has_begun] { return has_begun = true; };
  auto prefetches_at = [&](uint64_t offset) {
    has_begun = false;
    request.from = log_offset{offset};
    run(prefetch(reader));
    return has_begun;
  };
  CHECK(prefetches_at(0));
  ++stored;
  CHECK_FALSE(prefetches_at(1));
  std::this_thread::sleep_for(2ms);
  CHECK(prefetches_at(0));
}

TEST_CASE_METHOD(read_ahead_fixture,
                 "a piece that was not prefetched follows the plan, too",
                 "[bus]") {
  REQUIRE(publish("a"));
  REQUIRE(publish("b"));
  read_ahead reader{bus, "prod/orders", nullptr, 1h};
  reader.stay_ahead(
    [](log_offset from) { return actors::read_request{from, 1, 1'000}; });
  CHECK(events_read(reader) == 1);
}
