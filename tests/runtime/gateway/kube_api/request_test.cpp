// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/request.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

TEST_CASE("verbs have the words that Roles are written with",
          "[api][request]") {
  CHECK(word_of(request_verb::get) == "get");
  CHECK(word_of(request_verb::watch) == "watch");
  CHECK(word_of(request_verb::remove) == "delete");
  CHECK(word_of(request_verb::remove_all) == "deletecollection");
}

TEST_CASE("a watch is asked for as each client writes it", "[api][request]") {
  for (const char* query :
       {"watch=true", "watch=True", "watch=1", "watch",
        "watch=", "limit=5&watch=true", "watch=true&resourceVersion=7"}) {
    INFO(query);
    CHECK(asks_to_watch(query));
  }
  for (const char* query : {"", "watch=false", "watch=False", "watch=0",
                            "watchful=1", "a=watch", "limit=5"}) {
    INFO(query);
    CHECK_FALSE(asks_to_watch(query));
  }
}
