// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>
#include <utility>

#include "actors/source/hook_text.hpp"
#include "runtime/gateway/http_session.hpp"
#include "runtime/gateway/owner.hpp"
#include "runtime/gateway/response.hpp"
#include "runtime/gateway/worker.hpp"

/// Requests to the address of a source, as webhooks make them.
namespace eventd::runtime {

namespace {

task<result<std::string>> ask_source(io_worker& worker, std::string key,
                                     std::string request) {
  co_return co_await worker.asks().ask(worker.shared().wiring.sources,
                                       actors::atom::hook_v, key, request);
}

/// Kinds of several groups can have the name that stands in the URL: the first
/// one that has such an object answers.
task<result<std::string>> ask_sources(http_session& session,
                                      std::string request) {
  const auto& asked = session.request();
  std::string plural{asked.resource};
  result<std::string> answer = failure{ec::not_found};
  for (const auto* kind : actors::kinds()) {
    if (kind->role != actors::kind_role::source || kind->plural != plural)
      continue;
    auto key = kind->key(asked.namespace_name, asked.name);
    auto& worker = session.worker();
    auto ask = [&] { return ask_source(worker, key, request); };
    answer = co_await find_owner<std::string>(ask);
    if (answer || answer.error() != ec::not_found)
      break;
    // This node may lag, and GitHub does not send a webhook a second time.
    actors::object_query what{kind, std::string{asked.namespace_name},
                              std::string{asked.name}};
    auto fresh = co_await worker.asks().ask(worker.shared().wiring.store,
                                            actors::atom::find_v, what);
    if (fresh && !fresh->objects.empty())
      answer = co_await find_owner<std::string>(ask);
    if (answer || answer.error() != ec::not_found)
      break;
  }
  co_return answer;
}

} // namespace

task<> handle_hook(http_session& session) {
  actors::hook_request request;
  for (const auto& x : session.fields())
    request.headers.emplace_back(x.name, x.value);
  const auto& bounds = session.worker().shared().options.bounds;
  auto body = co_await session.read_body(bounds.body_bytes_max);
  if (!body) {
    auto status = body.error() == ec::overloaded ? 503U : 0U;
    co_await session.fail(body.error(), status);
    co_return;
  }
  request.body = *body;
  auto answer = co_await ask_sources(session, encode(request));
  auto read = answer ? actors::decode_hook_answer(*answer) : answer.error();
  if (!read) {
    auto status = read.error() == ec::overloaded ? 503U : 0U;
    co_await session.fail(read.error(), status);
    co_return;
  }
  // In plain text: people read it where the sender lists its calls.
  auto& out = session.begin(static_cast<unsigned>(read->status));
  if (!read->message.empty()) {
    add_header(out, "Content-Type", "text/plain; charset=utf-8");
    read->message += '\n';
  }
  co_await session.finish(read->message);
}

} // namespace eventd::runtime
