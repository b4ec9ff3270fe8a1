// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/openapi.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/filter/paced_filter.hpp"
#include "runtime/base/text/yaml.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"

namespace eventd::runtime {

const std::string& openapi_json() {
  static const auto text = [] {
    auto document
      = parse_manifests(openapi_yaml(), manifest_format::yaml).value().at(0);
    document.at("info").as_object()["version"] = EVENTD_VERSION;
    return boost::json::serialize(document);
  }();
  return text;
}

task<> handle_openapi(http_session& session) {
  co_await session.bus().compute(2 * actors::filter_turn_steps,
                                 [] { openapi_json(); });
  // Anybody may ask, and a slow reader keeps a copy in memory.
  if (auto ok = co_await session.reserve_answer(openapi_json().size()); !ok)
    co_return co_await session.fail_as_node(ok.error());
  co_await session.answer_uncached("application/json", openapi_json());
}

} // namespace eventd::runtime
