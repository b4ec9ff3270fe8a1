// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/delivery_proofs.hpp"

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/kind/core/core.hpp"

namespace eventd::runtime {

namespace {

/// Returns a Secret with this document, or none if the document is empty.
task<result<actors::object_list>> secrets_with(std::string document) {
  actors::object_list found;
  if (!document.empty()) {
    auto x = std::make_shared<actors::stored_object>();
    x->kind = &actors::secret_kind;
    x->text = std::make_shared<std::string>(document);
    found.objects.push_back(std::move(x));
  }
  co_return found;
}

} // namespace

TEST_CASE("a delivery's token comes from its Secret, and is kept for a second",
          "[dispatcher]") {
  std::string secret;
  delivery_proofs proofs{
    [&](const actors::object_query&) { return secrets_with(secret); },
    [] { return int64_t{0}; }};
  actors::delivery_request request;
  request.secrets.token = "s";
  auto token = [&] {
    std::string text;
    net::io_context context;
    net::co_spawn(context, proofs.find(request),
                  [&](const std::exception_ptr&, result<delivery_proof> x) {
                    text = x ? x->token : x.error().detail;
                  });
    context.run();
    return text;
  };
  CHECK(token() == "the Secret 's' does not exist");
  secret = R"({"data":{}})";
  CHECK(token().starts_with("the Secret 's' needs a value 'token'"));
  secret = R"({"data":{"token":"b25l"}})";
  CHECK(token() == "one");
  secret = R"({"data":{"token":"dHdv"}})";
  CHECK(token() == "one");
  proofs.forget();
  CHECK(token() == "two");
}

} // namespace eventd::runtime
