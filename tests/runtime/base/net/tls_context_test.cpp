// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/tls_context.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/base/net/tls_side.hpp"

using namespace eventd;
using namespace eventd::runtime;
using namespace eventd::tests;

TEST_CASE("certificates that cannot be used are refused in words",
          "[runtime][tls-client]") {
  certificate_authority ours{"ours"};
  auto own = ours.issue({"eventd", {}});
  auto other = ours.issue({"other", {}});
  auto broken = own.certificate;
  broken.erase(broken.size() / 2, 10);
  struct row {
    std::string ca;
    tests::identity own;
    const char* words; ///< Empty if it can be used.
  };
  const tests::identity none{};
  for (const auto& [ca, shown, words] : std::vector<row>{
         {"", none, ""},
         {ours.ca(), none, ""},
         {"Ours:\n" + ours.ca() + "\n" + other.certificate, none, ""},
         {"", own, ""},
         {"", {own.certificate + ours.ca(), own.key}, ""},
         {"none", none, "there is no certificate"},
         {own.key, none, "there is no certificate"},
         {broken, none, "a CA certificate is not in PEM form"},
         {ours.ca() + broken, none, "a CA certificate is not in PEM form"},
         {"", {"none", own.key}, "the client certificate is not in PEM form"},
         {"", {own.certificate, "none"}, "the key of the client certificate"},
         {"", {own.certificate, other.key}, "the key does not belong"},
       }) {
    INFO(words);
    auto made = make_tls_context(*trust_in(ca, shown));
    CHECK(made.has_value() == std::string{words}.empty());
    if (!made)
      CHECK(made.error().detail.find(words) == 0);
  }
}

TEST_CASE("a context is made once for the same certificates",
          "[runtime][tls-client]") {
  certificate_authority ours{"ours"};
  tls_contexts table;
  auto copy = *trust_in(ours.ca());
  auto first = *table.find(trust_in(ours.ca()).get());
  CHECK(*table.find(&copy) == first);
  copy.also_system = true;
  CHECK(*table.find(&copy) != first);
  CHECK((*table.find(nullptr))->id != first->id);
  CHECK(*table.find(nullptr) == *table.find(nullptr));
}

TEST_CASE("the context that was used longest ago gives way",
          "[runtime][tls-client]") {
  certificate_authority ours{"ours"};
  tls_contexts table;
  auto nth = [&](size_t i) {
    auto trust = trust_in(std::string(i, '\n') + ours.ca());
    return (*table.find(trust.get()))->id;
  };
  auto first = nth(0);
  auto second = nth(1);
  for (size_t i = 2; i < tls_contexts_max; ++i)
    nth(i);
  CHECK(nth(0) == first);
  nth(tls_contexts_max);
  CHECK(nth(0) == first);
  CHECK(nth(1) != second);
}
