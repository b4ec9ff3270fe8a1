// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/fingerprint.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

TEST_CASE("SipHash gives what OpenSSL gives", "[actors][fingerprint]") {
  // openssl mac -macopt hexkey:000102030405060708090a0b0c0d0e0f
  //   -macopt c-rounds:1 -macopt d-rounds:3 SIPHASH
  sip_words secret{0x0706050403020100, 0x0f0e0d0c0b0a0908};
  CHECK(sip_hash(secret, "")
        == sip_words{0xbea58827b2bc7ee7, 0x13030dd6adb62fd});
  CHECK(sip_hash(secret, "1234567")
        == sip_words{0x3e5cfb9f405de77b, 0x2fe68d1fc22dd0b3});
  CHECK(sip_hash(secret, "12345678")
        == sip_words{0x7594545e124d2a15, 0x2978627a76db99fd});
  CHECK(sip_hash(secret, "more than two words: é")
        == sip_words{0x2c28787a1f94f329, 0xd10049394d6384f3});
}

TEST_CASE("a fingerprint depends on each byte of the id, but not on the data",
          "[actors][fingerprint]") {
  std::string id(300, 'a');
  auto print = fingerprint_of(one_event(id)[0]);
  CHECK(fingerprint_of(one_event(id, "data")[0]) == print);
  for (auto& c : id) {
    c = 'b';
    CHECK(fingerprint_of(one_event(id)[0]) != print);
    c = 'a';
  }
}
