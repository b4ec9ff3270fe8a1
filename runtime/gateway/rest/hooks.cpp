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
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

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

/// Each attempt makes its own copy, which is then moved into the event.
/// @param body none if it is too large
actors::hook_request request_of(http_session& session,
                                std::optional<std::string_view> body,
                                const std::string& uuid) {
  actors::hook_request request{{}, std::string{body.value_or("")}, !body, uuid};
  request.headers.reserve(session.fields().size());
  for (const auto& x : session.fields())
    request.headers.emplace_back(x.name, x.value);
  return request;
}

/// The first source that exists answers.
task<result<actors::hook_response>>
ask_sources(http_session& session, std::optional<std::string_view> body,
            const std::string& uuid) {
  auto& asks = session.bus().asks();
  const auto& wiring = session.shared().wiring;
  auto sources = sources_named_by(session);
  result<actors::hook_response> answer = failure{ec::not_found};
  for (const auto& source : sources) {
    auto key = source.kind->key(source.namespace_name, source.name);
    answer = co_await asks.ask(wiring.sources, actors::atom::hook_v,
                               std::move(key), request_of(session, body, uuid));
    if (answer || answer.error() != ec::not_found)
      co_return answer;
  }
  // A node may lag, and GitHub does not send a webhook a second time.
  for (const auto& source : sources) {
    auto fresh = EVENTD_CO_TRY(
      co_await asks.ask(wiring.store, actors::atom::find_v, source));
    if (has_live_source(fresh))
      co_return failure{ec::not_ready, "the source is not running"};
  }
  co_return answer;
}

} // namespace

task<> handle_hook(http_session& session) {
  auto uuid = new_uuid();
  auto body = co_await session.read_body(session.bounds().body_bytes_max);
  if (!body) {
    // The source gets the headers alone, so that its status shows the loss.
    if (body.error() == ec::payload_too_large)
      co_await ask_sources(session, std::nullopt, uuid);
    co_return co_await session.fail_as_node(body.error());
  }
  auto answer = co_await find_owner<actors::hook_response>(
    [&] { return ask_sources(session, *body, uuid); });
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
