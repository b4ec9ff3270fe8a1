// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/http_protocol.hpp"

#include "runtime/base/net/status.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/http/page_guard.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

std::shared_ptr<client_connection>
http_protocol::adopt(accepted_socket accepted) {
  return std::make_shared<http_session>(*this, std::move(accepted));
}

std::string http_protocol::refusal(io_worker& worker, std::string_view heard,
                                   const failure& why) {
  // An EventSource gives up for good on a 503. With no answer, it reconnects.
  if (heard.find(media_type(read_format::sse)) != heard.npos)
    return {};
  constexpr unsigned status = 503;
  std::string answer;
  begin_response(answer, status, renew_date(worker));
  add_header(answer, "Retry-After", uint64_t{retry_after_s(status)});
  add_header(answer, "Content-Type", problem_media_type);
  end_response(answer, problem_json(why, status), /*keep_alive=*/false);
  return answer;
}

std::vector<std::string> http_protocol::urls_of(const tcp::endpoint& here,
                                                listener_kind kind) const {
  if (kind == listener_kind::containers || kind == listener_kind::probes
      || !routes.takes_events())
    return {};
  return origins_of(here, kind == listener_kind::tls);
}

const std::string& renew_date(io_worker& worker) {
  thread_local std::string date;
  thread_local uint64_t made_s = UINT64_MAX;
  if (std::exchange(made_s, worker.now_s()) != worker.now_s())
    date = to_http_date(worker.shared().options.wall_ms());
  return date;
}

} // namespace eventd::runtime
