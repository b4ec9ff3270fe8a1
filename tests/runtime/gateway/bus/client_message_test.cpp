// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/client_message.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("a client's message is refused with the field that is wrong",
          "[session]") {
  const std::string join = R"("op":"join","sid":1,"group":"g",)";
  const std::string call = R"("op":"call","id":1,"group":"g",)";
  const std::string read = R"("op":"subscribe","sid":1,"channel":"c",)";
  const std::vector<std::pair<std::string, std::string>> cases{
    {"", "op"},
    {R"("op":"Join")", "op"},
    {R"("op":"leave")", "sid"},
    {R"("op":"leave","sid":-1)", "sid"},
    {R"("op":"leave","sid":1,"sid":2)", "sid"},
    {R"("op":"watch","sid":1,"group":"a/b/c")", "group"},
    {read + R"("recover":"3")", "recover"},
    {read + R"("recover":{"epoch":3,"offset":-1})", "none"},
    {read + R"("filter":"1")", "filter"},
    {join + R"("member":"a\r\nb")", "member"},
    {join + R"("leaseMs":999)", "leaseMs"},
    {join + R"("meta":[])", "meta"},
    {join + R"("meta":null)", "none"},
    {join + R"("url":"http://a/")", "url"},
    {join + R"("will":{"channel":"c","event":{}})", "will"},
    {join + R"("will":{"channel":"other/c","event":{"type":"t"}})", "will"},
    {join + R"("will":{"channel":"c","event":{"type":"t"}})", "none"},
    {call + R"("keep":true)", "keep"},
    {call + R"("all":true,"require":"one")", "require"},
  };
  for (const auto& x : cases) {
    INFO(x.first);
    auto problem = read_client_message('{' + x.first + '}').problem;
    CHECK((problem ? problem->field : "none") == x.second);
  }
}

} // namespace eventd::runtime
