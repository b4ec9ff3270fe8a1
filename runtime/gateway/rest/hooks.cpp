// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/sources.hpp"
#include "actors/base/text/debug_log.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/source/origin_reply.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

/// Passes webhooks on to their sources.
namespace eventd::runtime {

namespace {

/// Kinds in several API groups can have the plural that the URL names.
std::vector<actors::object_query> sources_named_by(http_session& session) {
  const auto& asked = session.request();
  std::vector<actors::object_query> found;
  for (const auto* kind : actors::kinds())
    if (kind->role == actors::kind_role::source
        && kind->plural == asked.resource)
      found.push_back(
        {kind, std::string{asked.namespace_name}, std::string{asked.name}});
  return found;
}

/// A finalizer keeps a deleted source in the store, but it never runs again.
bool has_live_source(const actors::object_list& found) {
  if (found.objects.empty())
    return false;
  auto document = actors::parse_document(found.objects[0]->document());
  return document && !actors::is_deleting(*document);
}

/// Returns the request without its body.
actors::hook_request head_of(http_session& session) {
  actors::hook_request request;
  request.uuid = new_uuid();
  request.headers.reserve(session.fields().size());
  for (auto [name, value] : session.fields())
    request.headers.emplace_back(name,
                                 ascii::iequals(name, "content-type")
                                   ? cloudevents::repaired_media_type(value)
                                   : std::string{value});
  for (auto query = session.request().query; !query.empty();)
    if (auto value = take_word(query, '&'); take_word(value, '=') == "token")
      request.url_token = value;
  return request;
}

/// The body of a webhook, which the session holds.
struct hook_body {
  std::string_view bytes;
  std::string_view compressed = {};
};

/// The first source that exists answers. Each attempt makes its own copy of the
/// body, which is then moved into the event.
task<result<actors::hook_response>>
ask_sources(http_session& session, const actors::hook_request& head,
            hook_body body) {
  auto& asks = session.bus().asks();
  const auto& wiring = session.shared().wiring;
  auto sources = sources_named_by(session);
  result<actors::hook_response> answer = failure{ec::not_found};
  for (const auto& source : sources) {
    auto key = source.kind->key(source.namespace_name, source.name);
    auto request = head;
    request.body = body.bytes;
    request.compressed_body = body.compressed;
    answer = co_await asks.ask(wiring.sources, actors::atom::hook_v,
                               std::move(key), std::move(request));
    if (answer || answer.error() != ec::not_found)
      co_return answer;
  }
  // A node may lag, and GitHub does not send a webhook a second time.
  for (const auto& source : sources) {
    EVENTD_CO_ASSIGN(auto fresh, co_await asks.ask(
                                   wiring.store, actors::atom::find_v, source));
    if (has_live_source(fresh))
      co_return failure{ec::not_ready, "the source is not running"};
  }
  co_return answer;
}

/// Some senders check a URL before they use it. The source itself is not asked,
/// because one of 0.13 would take the probe for a webhook.
task<> answer_probe(http_session& session) {
  for (const auto& source : sources_named_by(session)) {
    if (!source.kind->takes_webhooks)
      continue;
    auto found = co_await session.bus().asks().ask(
      session.shared().wiring.store, actors::atom::find_v, source);
    if (!found)
      co_return co_await session.fail_as_node(found.error());
    if (!has_live_source(*found))
      continue;
    auto& out = session.begin(200);
    // CloudEvents HTTP webhook 4.2: naming the origin grants it permission.
    if (auto origin = session.header("webhook-request-origin");
        !origin.empty()) {
      add_header(out, "WebHook-Allowed-Origin", origin);
      add_header(out, "WebHook-Allowed-Rate", "*");
    }
    add_header(out, "Content-Type", "text/plain; charset=utf-8");
    co_return co_await session.finish("send webhooks here with POST\n");
  }
  co_await session.fail(
    {ec::not_found, "there is no source here that takes webhooks"});
}

} // namespace

task<> handle_hook(http_session& session) {
  if (session.method() != "POST")
    co_return co_await answer_probe(session);
  auto head = head_of(session);
  auto bytes_max = session.bounds().body_bytes_max;
  auto sent = co_await session.read_body(bytes_max);
  auto is_compressed = sent && session.is_gzipped();
  auto plain = is_compressed ? session.gunzip(*sent, bytes_max) : std::string{};
  if (!sent || !plain) {
    auto why = sent ? plain.error() : sent.error();
    // The source gets the headers alone, so that its status shows the loss.
    head.is_too_large = why == ec::payload_too_large;
    if (head.is_too_large)
      co_await ask_sources(session, head, {});
    co_return co_await session.fail_as_node(why);
  }
  auto body = is_compressed ? hook_body{*plain, *sent} : hook_body{*sent};
  auto answer = co_await find_owner<actors::hook_response>(
    [&] { return ask_sources(session, head, body); });
  if (!answer)
    co_return co_await session.fail_as_node(answer.error());
  if (answer->status >= 400)
    EVENTD_DEBUG("source {}: refused a webhook: {}", session.request().path,
                 answer->message);
  auto& out = session.begin(static_cast<unsigned>(answer->status));
  for (const auto& [name, value] : answer->headers)
    add_header(out, name, value);
  // The message is plain text, because people read it in the sender's list of
  // deliveries.
  if (!answer->message.empty()
      && actors::header_in(answer->headers, "Content-Type").empty()) {
    add_header(out, "Content-Type", "text/plain; charset=utf-8");
    answer->message += '\n';
  }
  co_await session.finish(answer->message);
}

} // namespace eventd::runtime
