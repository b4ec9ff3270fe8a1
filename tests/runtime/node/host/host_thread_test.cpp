// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/host/host_thread.hpp"

#include <chrono>
#include <csignal>
#include <fstream>
#include <future>
#include <optional>
#include <string>
#include <thread>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/runtime/extensions/program/program_fixture.hpp"
#include "tests/runtime/gateway/http/raw_socket.hpp"
#include "tests/runtime/node/host/host_fixture.hpp"

using namespace eventd;
using namespace eventd::tests;
using actors::http_call;
using actors::http_reply;
using actors::program_update;
using runtime::host_options;

namespace {

const std::string ok_answer
  = "HTTP/1.1 200 OK\r\nETag: \"a\"\r\nContent-Length: 2\r\n\r\nok";

http_call get(const std::string& url, int64_t timeout_ms = 10'000) {
  http_call call;
  call.url = url;
  call.timeout_ms = timeout_ms;
  return call;
}

/// Answers one request per connection.
void answer_ok(raw_socket& peer) {
  peer.read_request();
  peer.send(ok_answer);
}

/// Reports when it has a request, and later whether the client disconnected.
struct silent_server {
  std::promise<void> asked;
  std::promise<bool> left;
  scripted_server server{{[this](raw_socket& peer) {
    peer.read_request();
    asked.set_value();
    left.set_value(peer.is_at_end());
  }}};
};

} // namespace

TEST_CASE_METHOD(host_fixture, "a source gets what a server answers",
                 "[runtime][source]") {
  std::promise<std::string> seen;
  scripted_server server{{[&](raw_socket& peer) {
    seen.set_value(peer.read_request());
    peer.send(ok_answer);
  }}};
  auto call = get(server.url("/a?b"));
  call.method = "POST";
  call.body = "{}";
  auto reply = ask<http_reply>("one", call);
  REQUIRE(reply.has_value());
  CHECK(reply->status == 200);
  CHECK(reply->body == "ok");
  CHECK(reply->is_last);
  CHECK(reply->headers.at(0)
        == std::pair<std::string, std::string>{"etag", "\"a\""});
  auto request = seen.get_future().get();
  CHECK(request.starts_with("POST /a?b HTTP/1.1\r\n"));
  CHECK(request.ends_with("\r\n\r\n{}"));
}

TEST_CASE_METHOD(
  host_fixture,
  "a server that never answers costs its reader the time it gave, "
  "and others nothing",
  "[runtime][source]") {
  silent_server silent;
  scripted_server other{{answer_ok}};
  auto late = start("one", get(silent.server.url(), 300));
  CHECK(ask<http_reply>("two", get(other.url())).has_value());
  auto answer = answer_to(late);
  REQUIRE(answer.has_error());
  CHECK(answer.error() == ec::timeout);
  CHECK(answer.error().detail.find("127.0.0.1") != std::string::npos);
  CHECK(silent.left.get_future().get());
}

TEST_CASE_METHOD(host_fixture, "a reader that ends takes its call with it",
                 "[runtime][source]") {
  silent_server silent;
  auto call = start("one", get(silent.server.url()));
  silent.asked.get_future().get();
  stop_reader("two"); // This reader has nothing open.
  stop_reader("one");
  CHECK(answer_to(call).error() == ec::shutting_down);
  CHECK(silent.left.get_future().get());
}

TEST_CASE_METHOD(host_fixture, "a stream comes piece by piece to its end",
                 "[runtime][source]") {
  std::promise<void> goes_on;
  scripted_server server{{[&](raw_socket& peer) {
    peer.read_request();
    peer.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
    peer.send("3\r\none\r\n");
    goes_on.get_future().get();
    peer.send("3\r\ntwo\r\n0\r\n\r\n");
    peer.is_at_end();
  }}};
  auto call = get(server.url());
  call.is_stream = true;
  auto reply = ask<http_reply>("one", call);
  REQUIRE(reply.has_value());
  CHECK(reply->status == 200);
  CHECK_FALSE(reply->is_last);
  auto more = [&](int64_t timeout_ms) {
    return ask<http_reply>("one", actors::next_piece{timeout_ms});
  };
  CHECK(more(10'000)->body == "one");
  CHECK(more(50).error() == ec::timeout);
  goes_on.set_value();
  auto second = more(10'000);
  REQUIRE(second.has_value());
  CHECK(second->body == "two");
  CHECK_FALSE(second->is_last);
  CHECK(more(10'000)->is_last);
  CHECK(more(10'000).error() == ec::invalid_request);
}

TEST_CASE_METHOD(host_fixture,
                 "who asks only for a header does not wait for a body",
                 "[runtime][source]") {
  scripted_server server{{[](raw_socket& peer) {
    peer.read_request();
    peer.send("HTTP/1.1 200 OK\r\nETag: b\r\nContent-Length: 5000\r\n\r\n");
    peer.is_at_end();
  }}};
  auto call = get(server.url(), 5'000);
  call.method = "HEAD";
  auto reply = ask<http_reply>("one", call);
  REQUIRE(reply.has_value());
  CHECK(reply->headers.at(0).second == "b");
  CHECK(reply->is_last);
}

TEST_CASE_METHOD(host_fixture,
                 "a reader that ends closes its stream, asked or not",
                 "[runtime][source]") {
  for (bool is_asked : {true, false}) {
    std::promise<bool> left;
    scripted_server server{{[&](raw_socket& peer) {
      peer.read_request();
      peer.send("HTTP/1.1 200 OK\r\n\r\n");
      left.set_value(peer.is_at_end());
    }}};
    auto call = get(server.url());
    call.is_stream = true;
    REQUIRE(ask<http_reply>("one", call).has_value());
    std::optional<decltype(start("", {}))> next;
    if (is_asked)
      next.emplace(start("one", actors::next_piece{}));
    stop_reader("one");
    if (next)
      CHECK(answer_to(*next).error() == ec::shutting_down);
    CHECK(left.get_future().get());
  }
}

TEST_CASE_METHOD(host_fixture,
                 "a token is read again for each call, since it is replaced",
                 "[runtime][source]") {
  auto tell_token = [](raw_socket& peer) {
    auto text = peer.read_request();
    auto at = text.find("Authorization: ");
    text = text.substr(at, text.find("\r\n", at) - at);
    peer.send("HTTP/1.1 200 OK\r\nContent-Length: "
              + std::to_string(text.size()) + "\r\n\r\n" + text);
  };
  scripted_server server{{tell_token, tell_token}};
  temp_dir dir;
  auto call = get(server.url());
  call.token_file = dir / "token";
  CHECK(ask<http_reply>("one", call).error() == ec::io_error);
  for (const std::string token : {"a.b.c", "d.e.f"}) {
    std::ofstream{call.token_file} << token << "\r\n";
    CHECK(ask<http_reply>("one", call)->body
          == "Authorization: Bearer " + token);
  }
}

TEST_CASE("files are read where the configuration allows it",
          "[runtime][source]") {
  program_folder files;
  files.add("a", "text");
  host_options options;
  options.allowed.file_dirs = {files.root};
  host_fixture x{options};
  auto listing
    = x.ask<actors::folder_listing>("one", actors::await_change{files.root});
  REQUIRE(listing.has_value());
  CHECK(listing->files.at(0).name == "a");
  CHECK(x.ask<actors::folder_listing>("one", actors::await_change{"/"}).error()
        == ec::invalid_request);
  actors::await_change change{files.root};
  change.seen = listing->version;
  auto waits = x.start("one", change);
  x.stop_reader("one");
  CHECK(x.answer_to(waits).error() == ec::shutting_down);
}

TEST_CASE_METHOD(host_fixture,
                 "a reader that asks again has given up its earlier call",
                 "[runtime][source]") {
  silent_server silent;
  scripted_server other{{answer_ok}};
  auto first = start("one", get(silent.server.url()));
  silent.asked.get_future().get();
  CHECK(ask<http_reply>("one", get(other.url())).has_value());
  CHECK(answer_to(first).error() == ec::shutting_down);
  CHECK(silent.left.get_future().get());
}

TEST_CASE_METHOD(host_fixture, "what cannot be asked is refused in words",
                 "[runtime][source]") {
  auto next = ask<http_reply>("one", actors::next_piece{});
  REQUIRE(next.has_error());
  CHECK(next.error() == ec::invalid_request);
  for (const auto* url : {"", "example.com", "ftp://example.com/"}) {
    INFO(url);
    auto reply = ask<http_reply>("one", get(url));
    REQUIRE(reply.has_error());
    CHECK(reply.error() == ec::invalid_request);
    CHECK(reply.error().detail.starts_with("'" + std::string{url} + "': "));
  }
}

TEST_CASE("readers past the bound are refused until another one ends",
          "[runtime][source]") {
  host_options options;
  options.readers_max = 1;
  host_fixture x{options};
  silent_server silent;
  scripted_server other{{answer_ok}};
  auto first = x.start("one", get(silent.server.url()));
  silent.asked.get_future().get();
  CHECK(x.ask<http_reply>("two", get(other.url())).error() == ec::overloaded);
  x.stop_reader("one");
  CHECK(x.answer_to(first).error() == ec::shutting_down);
  CHECK(x.ask<http_reply>("two", get(other.url())).has_value());
}

TEST_CASE("requests past the bound of bytes are refused, and small ones go on",
          "[runtime][source]") {
  host_options options;
  (*options.memory)[actors::memory_pool::sources].set_bytes_max(10'000);
  host_fixture x{options};
  scripted_server server{{answer_ok}};
  auto large = get(server.url());
  large.body = std::string(10'000, 'a');
  CHECK(x.ask<http_reply>("one", large).error() == ec::overloaded);
  CHECK(x.ask<http_reply>("one", get(server.url())).has_value());
}

TEST_CASE("a program runs as long as its reader, and not after the stop",
          "[runtime][source]") {
  program_folder files;
  auto script = files.shell("script", "echo $$; exec sleep 60");
  host_options options;
  options.allowed.program_dirs = {files.root};
  host_fixture x{options};
  auto start = [&](const std::string& reader) {
    actors::run_program what;
    what.command = {script};
    what.environment = {"PATH=/usr/bin:/bin"};
    auto update = x.ask<program_update>(reader, what);
    while (update && update->output.empty() && !update->end)
      update = x.ask<program_update>(reader, actors::next_piece{});
    REQUIRE(update.has_value());
    INFO(update->end.value_or("it runs"));
    REQUIRE(!update->output.empty());
    return std::stoi(update->output);
  };
  auto is_gone = [](int process) {
    for (int i = 0; i < 500 && ::kill(process, 0) == 0; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    return ::kill(process, 0) != 0;
  };
  auto one = start("one");
  auto two = start("two");
  x.stop_reader("one");
  CHECK(is_gone(one));
  CHECK(::kill(two, 0) == 0);
  x.host->stop();
  CHECK(::kill(two, 0) != 0);
}

TEST_CASE("a reader may end its program while it waits for news",
          "[runtime][source]") {
  program_folder files;
  host_options options;
  options.allowed.program_dirs = {files.root};
  host_fixture x{options};
  actors::run_program what;
  what.command = {files.shell("script", "exec /bin/sleep 60")};
  auto is_started = GENERATE(true, false);
  if (is_started)
    REQUIRE(x.ask<program_update>("one", what));
  auto waiting
    = is_started ? x.start("one", actors::next_piece{}) : x.start("one", what);
  auto update = x.ask<program_update>("one", actors::end_program{});
  REQUIRE(update);
  CHECK(update->exit_code == 128 + SIGTERM);
  auto overtaken = x.answer_to(waiting);
  REQUIRE(overtaken);
  CHECK(!std::get<program_update>(*overtaken).end);
  CHECK(x.ask<program_update>("one", actors::end_program{}).error()
        == ec::invalid_request);
}

TEST_CASE("what is asked after the stop is refused, and nothing hangs",
          "[runtime][source]") {
  for (int i = 0; i < 20; ++i) {
    host_fixture x;
    silent_server silent;
    auto handle = x.host->handle();
    auto waiting = x.start("one", get(silent.server.url()));
    if (i % 2 == 0)
      silent.asked.get_future().get();
    x.host->stop();
    CHECK(x.answer_to(waiting).error() == ec::shutting_down);
    CHECK(x.ask<http_reply>("two", get("http://127.0.0.1:1/")).error()
          == ec::shutting_down);
    x.host = nullptr;
    // Sources may keep the handle for longer.
    caf::anon_send(handle, actors::atom::stop_v, std::string{"one"});
  }
}
