// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Passes a request on to a Service, and its answer back.

#include <set>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/extensions/serving/routes.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

using header_names = std::set<std::string, std::less<>>;

/// Returns the names of the headers that concern only one connection, in lower
/// case (RFC 9110 7.6.1).
template <class Fields>
header_names names_for_one_hop(const Fields& fields) {
  header_names made{"connection",
                    "keep-alive",
                    "proxy-authenticate",
                    "proxy-authorization",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "transfer-encoding",
                    "upgrade"};
  for (const auto& x : fields)
    if (ascii::iequals(x.name, "connection"))
      for (std::string_view list = x.value; !list.empty();)
        made.insert(ascii::lower(cloudevents::trimmed(take_word(list, ','))));
  return made;
}

/// A page that was opened with a token in its URL names that URL as `Referer`.
bool is_credential(std::string_view name, std::string_view value) {
  return name == "authorization" || name == "sec-websocket-protocol"
         || name.starts_with("impersonate-")
         || (name == "referer" && value.find("access_token=") != value.npos);
}

/// Returns the headers that the Service gets.
std::vector<actors::http_header> headers_for_service(http_session& session) {
  std::span<const cloudevents::field> fields = session.fields();
  const auto& caller = *session.caller();
  auto dropped = names_for_one_hop(fields);
  // A Service must be able to trust those that eventd writes.
  dropped.insert({"content-length", "expect", "host", "forwarded",
                  "x-forwarded-host", "x-forwarded-proto", "kn-namespace"});
  std::string host{session.host()};
  // The host chooses the revision, and a container may have sent any.
  auto has_tags = !session.request().group.empty();
  std::vector<actors::http_header> made{
    {"Host", has_tags ? std::string{session.target_host()} : host}};
  std::string senders;
  for (const auto& x : fields) {
    auto name = ascii::lower(x.name);
    if (name == "x-forwarded-for")
      senders.append(x.value).append(", ");
    else if (!dropped.contains(name) && !name.starts_with("eventd-")
             && !(caller.shows_credentials() && is_credential(name, x.value)))
      made.push_back({std::string{x.name}, std::string{x.value}});
  }
  made.push_back({"X-Forwarded-For", senders.append(session.last_hop())});
  made.push_back({"X-Forwarded-Host", host});
  auto is_tls = session.socket()->tls() != nullptr;
  made.push_back({"X-Forwarded-Proto", is_tls ? "https" : "http"});
  return made;
}

/// Returns the headers of the Service's answer that the client gets.
/// @param keeps_length true if the answer tells the length of a body that it
///   does not have
std::vector<actors::http_header>
headers_for_client(std::vector<actors::http_header> headers,
                   bool keeps_length) {
  auto dropped = names_for_one_hop(headers);
  dropped.insert("date"); // The gateway writes its own.
  if (!keeps_length)
    dropped.insert("content-length");
  std::erase_if(headers, [&](const actors::http_header& x) {
    return dropped.contains(ascii::lower(x.name));
  });
  return headers;
}

actors::proxied_request request_for_service(http_session& session,
                                            std::string_view body) {
  actors::proxied_request made{std::string{session.method()},
                               std::string{session.target()},
                               headers_for_service(session), std::string{body}};
  if (session.caller()->shows_credentials()) {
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
  auto may_pass = is_unavailable(why) || why == ec::no_responders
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
  if (asked.resource == "eventtransforms")
    co_return co_await handle_transform(session);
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
           || !session.protocol().services.find(session.target_host());
  };
  auto answer
    = co_await session.bus().ask_service(key, std::move(request), has_left);
  if (answer && (answer->status < 200 || answer->status > 599))
    answer = failure{ec::handler_error, "it has sent the status "
                                          + std::to_string(answer->status)};
  if (answer) {
    auto bytes = answer->body.size();
    byte_budget::charge held{
      session.shared().budget(memory_pool::service_answers), key};
    if (bytes <= limits::small_body_bytes_max || held.add_fairly(bytes))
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
