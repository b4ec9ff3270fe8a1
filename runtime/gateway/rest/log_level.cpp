// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "runtime/base/observe/log.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/ascii.hpp"

/// Shows and changes the log level of the node that answers.
namespace eventd::runtime {

namespace {

constexpr size_t log_level_body_bytes_max = 1'024;

/// @param body `{"level": "debug"}`, or only the word
result<void> change_log_level(std::string_view body, std::string_view client) {
  auto document = actors::parse_document(body);
  auto level
    = ascii::lower(document ? actors::string_at(*document, "level") : body);
  std::erase_if(level, [](char c) { return c == '\r' || c == '\n'; });
  auto before = log_level();
  auto announce = [&] {
    spdlog::warn("{} has changed the log level from {} to {}", client, before,
                 level);
  };
  if (level == "error" || level == "off") // These would hide the line.
    announce();
  if (!set_log_level(level))
    return failure{ec::invalid_request,
                   R"(the body must be like {"level": "debug"}, with trace, )"
                   "debug, info, warn, error or off",
                   "level"};
  if (level != before)
    announce();
  return {};
}

} // namespace

task<> handle_log_level(http_session& session) {
  if (session.method() == "PUT") {
    auto body = co_await session.read_body(log_level_body_bytes_max);
    auto done = body ? change_log_level(*body, session.caller()->address())
                     : body.error();
    if (!done)
      co_return co_await session.fail(done.error());
  }
  auto text = boost::json::serialize(boost::json::object{
    {"node", session.shared().options.node_id}, {"level", log_level()}});
  co_await session.answer_uncached("application/json", text);
}

} // namespace eventd::runtime
