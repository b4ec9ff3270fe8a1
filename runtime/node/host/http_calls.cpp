// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/host/http_calls.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <string_view>
#include <utility>

#include "runtime/base/net/clock.hpp"
#include "runtime/base/net/request_head.hpp"
#include "runtime/base/net/retry_after.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Few idle connections are enough: sources mostly call the same few servers.
constexpr size_t kept_connections_max = 64;

constexpr int64_t call_timeout_ms_max = 3'600'000;

/// Sources cannot set these, because they frame the message, control the
/// connection, or identify eventd.
constexpr auto own_headers = std::to_array<std::string_view>(
  {"connection", "content-length", "expect", "host", "te", "trailer",
   "transfer-encoding", "upgrade", "user-agent"});

failure bad_header(const std::string& name, const std::string& why) {
  return {ec::invalid_request, "the header '" + name + "' " + why, name};
}

int64_t checked_timeout(int64_t ms) {
  return std::clamp<int64_t>(ms, 1, call_timeout_ms_max);
}

/// Names the server in an error, for users who have several sources.
failure with_server(failure why, const http_url& url) {
  if (why.detail.find(url.host) == std::string::npos)
    why.detail = url.authority + ": " + why.detail;
  return why;
}

/// `Retry-After` may be a date, but a reader gets it in seconds.
std::string in_seconds(std::string_view retry_after) {
  auto pause_ms = parse_retry_after(retry_after, wall_ms()).value_or(0);
  return std::to_string((pause_ms + 999) / 1'000);
}

actors::http_reply reply_of(unsigned status,
                            std::span<const cloudevents::field> fields) {
  actors::http_reply out;
  out.status = static_cast<int32_t>(status);
  for (const auto& field : fields)
    out.headers.emplace_back(ascii::lower(field.name),
                             ascii::iequals(field.name, "retry-after")
                               ? in_seconds(field.value)
                               : std::string{field.value});
  return out;
}

std::shared_ptr<const actors::http_trust> trust_of(const actors::http_call& x) {
  return std::make_shared<const actors::http_trust>(x.trust);
}

/// Returns the first word of a file. Each call reads it again, because the file
/// may be replaced at any time.
result<std::string> read_token(const std::string& path) {
  std::string token;
  if (path.empty())
    return token;
  std::ifstream in{path};
  std::getline(in, token);
  token.erase(0, token.find_first_not_of(" \t"));
  token.resize(std::min(token.find_first_of(" \t\r"), token.size()));
  if (!is_safe_value(token) || token.empty())
    return failure{ec::io_error, "there is no token in " + path};
  return token;
}

} // namespace

result<std::string> to_wire(const actors::http_call& call, const http_url& url,
                            std::string_view token) {
  if (!is_token(call.method))
    return failure{ec::invalid_request,
                   "'" + call.method + "' is not an HTTP method"};
  std::string out;
  out.reserve(512 + call.body.size());
  auto is_host = [&](const auto& x) {
    return call.is_proxied && ascii::iequals(x.first, "host");
  };
  auto host = std::ranges::find_if(call.headers, is_host);
  auto has_host = host != call.headers.end() && is_safe_value(host->second);
  begin_request(out, call.method, url.target,
                has_host ? host->second : url.authority);
  if (!call.is_proxied)
    add_header(out, "User-Agent", "eventd/" EVENTD_VERSION);
  if (!token.empty())
    add_header(out, "Authorization", "Bearer " + std::string{token});
  for (const auto& header : call.headers) {
    const auto& name = header.first;
    const auto& value = header.second;
    if (is_host(header))
      continue;
    if (!(call.is_proxied && ascii::iequals(name, "user-agent"))
        && std::ranges::any_of(
          own_headers, [&](auto own) { return ascii::iequals(own, name); }))
      return bad_header(name, "is written by eventd itself");
    if (!is_token(name))
      return bad_header(
        name,
        "has a name with characters other than letters, digits and hyphens");
    if (!add_header(out, name, value))
      return bad_header(name, "holds a line break or another control "
                              "character");
  }
  end_request(out, call.body);
  return out;
}

http_calls::http_calls(net::io_context& context, actors::node_memory& memory,
                       std::string name_servers, proxy_config proxy,
                       const target_guard* guard)
  : held_(memory[memory_pool::sources]),
    client_(context, held_, kept_connections_max, std::move(name_servers),
            std::move(proxy), guard),
    proxied_(memory[memory_pool::service_calls]),
    instances_(context, proxied_, kept_connections_max) {
  instances_.limit_answers(proxied_answer_bytes_max);
}

task<result<actors::http_reply>> http_calls::call(const actors::http_call& what,
                                                  http_reader& reader) {
  auto url = parse_http_url(what.url);
  if (!url)
    co_return failure{ec::invalid_request,
                      "'" + what.url + "': " + url.error().detail};
  EVENTD_CO_ASSIGN(auto token, read_token(what.token_file));
  EVENTD_CO_ASSIGN(auto request, to_wire(what, *url, token));
  byte_budget of_request{proxied_.bytes_max()};
  auto& own = what.is_proxied ? of_request : reader.held;
  held_bytes sent{what.is_proxied ? proxied_ : held_, own};
  if (!sent.grow_to(request.size()))
    co_return failure{
      ec::overloaded,
      std::string{what.is_proxied ? "the Services" : "the sources"}
        + " of this node have reached their memory limit"};
  // The answer to HEAD has a length, but its body never comes.
  auto is_head = what.method == "HEAD";
  std::unique_ptr<client_stream> opened;
  if (what.is_stream)
    reader.stream = nullptr;
  auto work = what.is_stream || is_head
                ? open(what, *url, std::move(request), opened)
                : exchange(what, *url, std::move(request), own);
  auto reply = co_await std::move(work);
  if (!reply)
    co_return with_server(reply.error(), *url);
  if (what.is_stream && !is_head) {
    reply->is_last = false;
    reader.stream = std::move(opened);
    reader.server = *url;
  }
  co_return reply;
}

task<result<actors::http_reply>>
http_calls::exchange(const actors::http_call& what, const http_url& url,
                     std::string request, byte_budget& own) {
  auto& caller = what.is_proxied ? instances_ : client_;
  EVENTD_CO_ASSIGN(auto answer,
                   co_await caller.exchange(
                     url, std::move(request), checked_timeout(what.timeout_ms),
                     own, trust_of(what), {.is_once = what.is_once}));
  auto& content = answer->content;
  // For a source, the status of an error is enough.
  if (answer->body_dropped && (what.is_proxied || answer->status / 100 == 2))
    co_return failure{ec::payload_too_large,
                      "the answer is larger than "
                        + std::to_string(what.is_proxied
                                           ? proxied_answer_bytes_max
                                           : limits::answer_bytes_max)
                        + " bytes"};
  auto out = reply_of(answer->status, content.fields());
  out.body = std::move(content.body());
  co_return out;
}

task<result<actors::http_reply>>
http_calls::open(const actors::http_call& what, const http_url& url,
                 std::string request, std::unique_ptr<client_stream>& stream) {
  auto& caller = what.is_proxied ? instances_ : client_;
  EVENTD_CO_ASSIGN(auto opened,
                   co_await caller.open_stream(url, std::move(request),
                                               checked_timeout(what.timeout_ms),
                                               trust_of(what)));
  stream = std::move(opened);
  co_return reply_of(stream->status(), stream->fields());
}

task<result<actors::http_reply>> http_calls::next(http_reader& reader,
                                                  int64_t timeout_ms) {
  auto piece = co_await reader.stream->next(checked_timeout(timeout_ms));
  if (!piece)
    co_return with_server(piece.error(), reader.server);
  actors::http_reply out;
  out.status = static_cast<int32_t>(reader.stream->status());
  out.is_last = piece->empty();
  out.body = std::move(*piece);
  if (out.is_last)
    reader.stream = nullptr;
  co_return out;
}

} // namespace eventd::runtime
