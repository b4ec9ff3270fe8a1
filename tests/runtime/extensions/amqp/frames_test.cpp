// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/frames.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::amqp {

using namespace std::string_literals;

namespace {

template <class T>
int reply_of(const outcome<T>& x) {
  return x ? 0 : static_cast<int>(x.error().code);
}

} // namespace

TEST_CASE("an AMQP frame is taken only when it is whole and sound", "[amqp]") {
  std::string bytes;
  put_method(bytes, 7, method_id::basic_cancel, "tag", true);
  REQUIRE(bytes == "\1\0\7\0\0\0\x09\0\x3c\0\x1e\3tag\1\xce"s);
  for (size_t size = 0; size <= bytes.size(); ++size) {
    std::string_view input{bytes.data(), size};
    auto x = take_frame(input, 9);
    REQUIRE(reply_of(x) == 0);
    CHECK(x->has_value() == (size == bytes.size()));
    CHECK(input.size() == size % bytes.size());
  }
  // An unknown type, a size above the limit, and a wrong end.
  for (auto at : {0, 6, 16}) {
    auto bad = bytes;
    bad[at] = 10;
    std::string_view input = bad;
    CHECK(reply_of(take_frame(input, 9)) == 501);
  }
}

TEST_CASE("an AMQP method must have exactly its fields", "[amqp]") {
  auto head = "\0\x32\0\x0a\0\0\1q\x0a\0\0\0\3"s;
  auto good = head + "\1nV";
  auto x = decode_method(good);
  REQUIRE(reply_of(x) == 0);
  CHECK(x->id == method_id::queue_declare);
  CHECK(x->queue == "q");
  CHECK((x->durable && x->auto_delete));
  CHECK_FALSE((x->passive || x->exclusive || x->no_wait));
  CHECK(x->table == "\1nV");
  for (const auto& [bytes, code] : {std::pair{head, 501},
                                    {good + 'x', 501},
                                    {head + "\1n?", 502},
                                    {"\0\x3c\0\x3c"s, 540}})
    CHECK(reply_of(decode_method(bytes)) == code);
}

TEST_CASE("a body is split into frames after its header", "[amqp]") {
  std::string bytes;
  put_content(bytes, 1, "\x20\0\0\0\0\3\1nV"s, "abcde", frame_overhead + 3);
  std::string_view input = bytes;
  auto next = [&] { return take_frame(input, 99)->value().payload; };
  std::string header{next()};
  CHECK(decode_header(header)->body_bytes == 5);
  CHECK(next() == "abc");
  CHECK(next() == "de");
  CHECK(input.empty());
  header.back() = '?';
  CHECK(reply_of(decode_header(header)) == 502);
  header.pop_back();
  CHECK(reply_of(decode_header(header)) == 501);
}

TEST_CASE("a login is read by its mechanism", "[amqp]") {
  for (const auto& [mechanism, secret, wanted] :
       {std::tuple{"PLAIN", "\0u\0p"s, "u:p"},
        {"PLAIN", "u", ":"},
        {"AMQPLAIN", "\5LOGINS\0\0\0\1u\10PASSWORDS\0\0\0\1p"s, "u:p"},
        {"AMQPLAIN", "\5LOG", ":"},
        {"EXTERNAL", "u", ":"}}) {
    auto x = decode_login(mechanism, secret);
    REQUIRE(reply_of(x) == 0);
    CHECK(x->user + ':' + x->password == wanted);
  }
  CHECK(reply_of(decode_login("GSSAPI", "")) == 503);
}

TEST_CASE("an error that may pass ends the AMQP connection", "[amqp]") {
  for (auto [code, text, ends] :
       {std::tuple{ec::forbidden, "ACCESS_REFUSED - why", false},
        {ec::not_found, "NOT_FOUND - why", false},
        {ec::invalid_resource, "PRECONDITION_FAILED - why", false},
        {ec::shutting_down, "CONNECTION_FORCED - why", true},
        {ec::no_space, "RESOURCE_ERROR - why", true},
        {ec::not_leader, "INTERNAL_ERROR - why", true}}) {
    auto x = refusal::of({code, "why"});
    CHECK(x.text() == text);
    CHECK(x.ends_connection() == ends);
  }
}

} // namespace eventd::runtime::amqp
