// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/salvage.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "actors/subscription/cursor.hpp"
#include "storage/state/rescue.hpp"

using namespace eventd;

TEST_CASE("after a salvage, cursors point to the same events as before",
          "[runtime][salvage]") {
  const channel_id id{1};
  std::vector<storage::rescued_shard> shards(1);
  auto& shard = shards[0];
  auto& channel = shard.channels[id];
  channel.row.id = id;
  channel.row.namespace_name = "shop";
  channel.row.name = "orders";
  channel.row.end = log_offset{30};
  channel.runs = {{log_offset{1}, log_offset{10}, {}},
                  {log_offset{20}, log_offset{30}, {}}};
  actors::cursor x;
  x.low = log_offset{12};
  x.done = {{log_offset{13}, log_offset{22}}, {log_offset{23}, log_offset{40}}};
  x.waiting.resize(2);
  x.waiting[0].offset = log_offset{12};
  x.waiting[1].offset = log_offset{22};
  shard.cursors["kept"] = {"kept", id, encode(x)};
  shard.resources["subscriptions.messaging.knative.dev/shop/s"].document
    = std::make_shared<const std::string>(
      R"({"metadata":{"namespace":"shop","uid":"lost"},)"
      R"("spec":{"channel":{"name":"orders"}}})");

  runtime::reconcile_rescued(shards, GENERATE(false, true));
  x = actors::decode_cursor(shard.cursors["kept"].cursor).value();
  CHECK(x.low.value == 12);
  REQUIRE(x.waiting.size() == 1);
  CHECK(x.waiting[0].offset.value == 12);
  CHECK(x.done
        == std::vector{actors::offset_range{log_offset{13}, log_offset{20}}});
  CHECK(actors::decode_cursor(shard.cursors["lost"].cursor).value().low.value
        == 1);
  CHECK(shard.resources.contains("channels.messaging.knative.dev/shop/orders"));
}

TEST_CASE("only an error about damage advises a salvage",
          "[runtime][salvage]") {
  auto advises = [](const failure& why) {
    return runtime::advise_salvage(why).detail.find("--salvage")
           != std::string::npos;
  };
  CHECK(advises({ec::corrupt_record, "bad length"}));
  CHECK(advises({ec::io_error, "000004.log: Input/output error"}));
  CHECK_FALSE(advises({ec::io_error, "000004.log: Permission denied"}));
}
