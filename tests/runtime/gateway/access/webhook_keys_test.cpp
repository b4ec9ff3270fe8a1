// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/webhook_keys.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/model/base64.hpp"

namespace eventd::runtime::access {

namespace {

boost::json::object secret_with(const std::vector<std::string>& values) {
  boost::json::object data;
  for (const auto& x : values)
    data["token" + std::string(data.size(), '_')] = to_base64(x);
  boost::json::object made;
  made["data"] = data;
  return made;
}

} // namespace

TEST_CASE("a Secret needs one to four usable webhook keys", "[access]") {
  const auto key = "whsec_" + to_base64(std::string(24, 'k'));
  auto keys = webhook_keys::read(secret_with({"a note", key + "\r\n"}));
  // From `openssl dgst -sha256 -hmac`, of "id.7.body".
  CHECK(keys.value().sign("id", 7, "body")
        == "v1,8Ci3O+AB+MJNfEBwGETRCo3I927OJ7BJNciEUxUn5vQ=");
  CHECK(!webhook_keys::read(secret_with({"a note"})));
  CHECK(!webhook_keys::read(secret_with({"whsec_c2hvcnQ="})));
  CHECK(!webhook_keys::read(secret_with({key, key, key, key, key})));
}

TEST_CASE("a delivery token is one line", "[access]") {
  CHECK(delivery_token(secret_with({"t\n"})).value() == "t");
  CHECK(!delivery_token(secret_with({"t\r\nX: 1"})));
  CHECK(!delivery_token(secret_with({})));
}

} // namespace eventd::runtime::access
