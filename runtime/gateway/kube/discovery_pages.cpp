// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <functional>
#include <optional>
#include <utility>

#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/kube/routes.hpp"
#include "runtime/gateway/kube_api/discovery_answer.hpp"

/// Discovery, OpenAPI and the version, which Kubernetes clients ask for first.
namespace eventd::runtime {

task<> handle_discovery(http_session& session) {
  // The first request for a page of OpenAPI builds it.
  constexpr size_t openapi_steps = size_t{1} << 20;
  size_t steps = session.target().starts_with("/openapi") ? openapi_steps : 0;
  if (steps > 0)
    if (auto ok = co_await session.reserve_answer(); !ok)
      co_return co_await session.fail_as_node(ok.error());
  std::optional<static_answer> found;
  std::function<void()> find = [&] {
    found = discovery_answer(session.target(), session.header("accept"));
  };
  co_await session.bus().compute(steps, find);
  if (!found)
    co_return co_await handle_no_object(session);
  auto is_known = session.header("if-none-match").find(found->etag)
                  != std::string_view::npos;
  auto& out = session.begin(is_known ? 304 : 200);
  add_header(out, "Content-Type", found->content_type);
  add_header(out, "ETag", found->etag);
  add_header(out, "Vary", "Accept");
  if (!found->cache_control.empty())
    add_header(out, "Cache-Control", found->cache_control);
  auto sending = session.finish(found->body); // Not sent with a 304.
  found.reset();
  co_await std::move(sending);
}

} // namespace eventd::runtime
