// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Passes a request on to a Service, and its answer back.

#include "runtime/http/http_session.hpp"
#include "runtime/serving/proxy_headers.hpp"
#include "runtime/serving/routes.hpp"

namespace eventd::runtime {

namespace {

actors::proxied_request request_for_service(http_session& session,
                                            std::string_view body) {
  const auto& caller = *session.caller();
  proxy_client client{session.host(), caller.address(),
                      session.socket()->tls() != nullptr, caller.is_checked()};
  actors::proxied_request made{
    std::string{session.method()}, std::string{session.target()},
    headers_for_service(session.fields(), client), std::string{body}};
  if (client.is_checked) {
    // The session has taken the token out of this query.
    const auto& asked = session.request();
    made.target = asked.path;
    made.target.append(asked.query.empty() ? "" : "?").append(asked.query);
  }
  return made;
}

unsigned status_of_proxy(const failure& why) {
  if (why == ec::timeout)
    return 504;
  auto may_pass = why == ec::not_leader || why == ec::no_responders
                  || why == ec::overloaded || why == ec::shutting_down;
  return may_pass ? 503 : 502;
}

task<> answer_for_service(http_session& session, actors::proxied_answer& x) {
  auto tells_length = session.method() == "HEAD" || x.status == 304;
  auto& out = session.begin(x.status);
  for (const auto& header :
       headers_for_client(std::move(x.headers), tells_length))
    add_header(out, header.name, header.value);
  return tells_length || x.status == 204 ? session.finish_without_body()
                                         : session.finish(x.body);
}

} // namespace

task<> handle_service(http_session& session) {
  const auto& asked = session.request();
  auto name = "the Service " + std::string{asked.namespace_name} + '/'
              + std::string{asked.name};
  if (session.wants_websocket() || session.method() == "CONNECT") {
    failure why{ec::invalid_request,
                "eventd passes no WebSocket or tunnel on to " + name};
    co_return co_await session.fail(why, 501);
  }
  auto body = co_await session.read_body(session.bounds().body_bytes_max);
  if (!body)
    co_return co_await session.fail_as_node(body.error());
  std::string key{asked.key};
  auto request = request_for_service(session, *body);
  std::function<bool()> has_left = [&] {
    // The Service may have been deleted meanwhile.
    return session.has_client_left()
           || !session.protocol().services.find(session.host());
  };
  auto answer
    = co_await session.bus().ask_service(key, std::move(request), has_left);
  if (answer && (answer->status < 200 || answer->status > 599))
    answer = failure{ec::handler_error, "it has sent the status "
                                          + std::to_string(answer->status)};
  if (answer) {
    auto bytes = answer->body.size();
    fair_budget::share held{session.shared().service_answers, key,
                            bytes > limits::small_body_bytes_max ? bytes : 0};
    if (held)
      co_return co_await answer_for_service(session, *answer);
    failure full{ec::overloaded, name
                                   + " has answered, but too many of its large "
                                     "answers wait for their clients"};
    co_return co_await session.fail(full, 503);
  }
  auto why = answer.error();
  why.detail = name + " has not answered: " + why.detail;
  co_await session.fail(why, status_of_proxy(why));
}

} // namespace eventd::runtime
