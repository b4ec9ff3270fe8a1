// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/pod_log_reader.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "runtime/gateway/kube/routes.hpp"

namespace eventd::runtime {

task<> handle_pod_log(http_session& session) {
  const auto& request = session.request();
  auto query
    = parse_log_query(request.query, session.shared().options.wall_ms());
  if (!query)
    co_return co_await session.fail(query.error());
  if (auto ok = co_await session.reserve_answer(); !ok)
    co_return co_await session.fail_as_node(ok.error());
  pod_log_reader reader{session.bus(), std::move(*query)};
  std::string space{request.namespace_name};
  std::string name{request.name};
  auto text = co_await reader.begin(space, name);
  if (!text)
    co_return co_await session.fail_as_node(text.error());
  auto& head = session.begin(200);
  add_header(head, "Content-Type", "text/plain");
  // A program chooses these bytes, so no browser may take them for a page.
  add_header(head, "X-Content-Type-Options", "nosniff");
  add_header(head, "Cache-Control", "no-store");
  if (reader.is_ended())
    co_return co_await session.finish(*text);
  if (!co_await session.begin_stream())
    co_return;
  while (co_await session.write(*text)) {
    if (reader.is_ended())
      co_return co_await session.end_stream();
    if (session.has_client_left())
      break;
    session.close_when_client_leaves();
    text = co_await reader.next();
    // A Pod that is gone has ended. After other errors, the stream is cut, so
    // that the client does not take it for complete.
    if (!text && text.error() == ec::not_found)
      co_return co_await session.end_stream();
    if (!text)
      break;
  }
  session.close();
}

} // namespace eventd::runtime
