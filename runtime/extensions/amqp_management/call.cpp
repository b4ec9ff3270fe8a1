// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/call.hpp"

#include <boost/asio/post.hpp>
#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"
#include "runtime/base/net/response.hpp"
#include "runtime/base/text/json_check.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::management {

namespace {

/// So many rows become JSON before other clients get a turn.
constexpr size_t rows_at_once = 128;

/// What filtering or sorting a row costs, for `bus::compute`.
constexpr size_t row_steps = 256;

/// As in RabbitMQ.
constexpr uint64_t page_size_max = 500;

/// How long a request waits for all queues that move or do not answer.
constexpr int64_t report_timeout_s = 3;

/// A pattern that needs longer for all names of a list is refused.
constexpr std::chrono::seconds filter_timeout{2};

constexpr int64_t idle_ms_min = 5'000;

/// Like RabbitMQ, it ignores case.
result<void> filter_by_name(rows& items, std::string_view text,
                            bool is_pattern) {
  if (!is_pattern) {
    std::erase_if(items, [part = ascii::lower(text)](const row& x) {
      return ascii::lower(x.name()).find(part) == std::string::npos;
    });
    return {};
  }
  // First as it is, so that an error names the right byte.
  auto pattern = actors::name_pattern::compile(text);
  if (pattern)
    pattern = actors::name_pattern::compile("(?i)" + std::string{text});
  if (!pattern)
    return pattern.error();
  auto end = std::chrono::steady_clock::now() + filter_timeout;
  rows kept;
  for (auto& x : items) {
    auto matches = pattern->matches(x.name());
    if (!matches || std::chrono::steady_clock::now() > end)
      return failure{ec::invalid_request, "the pattern in name is too costly"};
    if (*matches)
      kept.push_back(std::move(x));
  }
  items = std::move(kept);
  return {};
}

/// Cuts the list to one page, and returns the members beside "items".
result<json::object> cut_page(rows& items, size_t total,
                              std::string_view page_text,
                              std::string_view size_text) {
  auto page = parse_number(page_text).value_or(0);
  auto size = size_text.empty() ? 100 : parse_number(size_text).value_or(0);
  if (page == 0 || size == 0 || size > page_size_max)
    return failure{ec::invalid_request,
                   "page begins at 1, and page_size must be from 1 to 500"};
  auto filtered = items.size();
  auto pages = (filtered + size - 1) / size;
  if (page > std::max<uint64_t>(pages, 1))
    return failure{ec::offset_out_of_range,
                   "Page out of range: there are " + std::to_string(pages)};
  items.erase(items.begin(),
              items.begin() + static_cast<ptrdiff_t>((page - 1) * size));
  items.resize(std::min<size_t>(items.size(), size));
  return json::object{{"page", page},
                      {"page_count", pages},
                      {"page_size", size},
                      {"item_count", items.size()},
                      {"filtered_count", filtered},
                      {"total_count", total}};
}

} // namespace

// -- the request --------------------------------------------------------------

std::string_view call::option(std::string_view key) const {
  auto found = std::ranges::find(query, key, &query_parameter::name);
  return found == query.end() ? std::string_view{} : found->value;
}

task<result<json::object>> call::read(shape wanted) {
  auto body = co_await session.read_body(session.bounds().body_bytes_max);
  if (!body && body.error() == ec::payload_too_large)
    co_return failure{ec::payload_too_large,
                      body.error().detail + " (--body-bytes-max)"};
  if (!body)
    co_return body.error();
  result<json::object> entry
    = failure{ec::invalid_request, "the body must be a JSON object"};
  co_await bus().compute(16 * body->size(), [&] {
    std::string memory;
    auto text = decoded(body->empty() ? "{}" : *body, memory);
    auto given = text ? parse_json(*text) : text.error();
    if (!given) {
      entry = given.error();
    } else if (auto* members = given->if_object()) {
      for (const auto& [key, name] : path)
        (*members)[key] = name;
      entry = read_shape(*members, wanted);
    }
  });
  co_return entry;
}

result<std::vector<const vhost*>>
call::hosts_for(const actors::resource_kind& kind, bool sees_all) const {
  if (host)
    EVENTD_TRY(check(any_tag, on_kind("list", kind, host->space)));
  std::vector<const vhost*> visible;
  for (const auto& [space, x] : hosts)
    if (sees_all || has_tag(administrator)
        || (may(any_tag, on_kind("list", kind, space))
            && caller().may_enter(x.name)))
      visible.push_back(&x);
  std::ranges::sort(visible, {}, &vhost::name);
  return visible;
}

task<result<rows>> call::collect(listed what, bool sees_all) {
  auto visible = hosts_for(what == listed::exchanges ? actors::channel_kind
                                                     : actors::queue_kind,
                           sees_all);
  if (!visible)
    co_return visible.error();
  auto ok = co_await keep(0);
  if (!ok)
    co_return ok.error();
  // The bindings of an exchange are a part of its Channel.
  std::set<const vhost*> only_queues;
  for (const auto* x : *visible)
    if (!sees_all
        && !may(any_tag, on_kind("list", actors::channel_kind, x->space)))
      only_queues.insert(x);
  rows items;
  co_await bus().compute(2 * actors::filter_turn_steps, [&] {
    for (const auto* x : *visible)
      add_rows(items, hub().routes, *x, what);
    std::erase_if(items, [&](const row& x) {
      return x.target->exchange && only_queues.contains(x.host);
    });
  });
  if (ok = co_await keep(items.size() * sizeof(row)); !ok)
    co_return ok.error();
  co_return items;
}

// -- statistics ---------------------------------------------------------------

task<result<actors::queue_report>> call::report_of(actors::target_ptr queue,
                                                   uint64_t receivers) {
  actors::queue_request request{.to = queue, .peek = {.count = receivers}};
  for (uint64_t tries = 0;; ++tries) {
    auto node = hub().node_of(*queue);
    if (silent_nodes_.contains(node))
      co_return failure{ec::not_ready, "the queue's node does not answer"};
    auto answer = co_await bus().asks().ask_within(
      report_timeout_s, hub().forwarder, actors::atom::call_v, request);
    if (answer)
      co_return answer->report();
    if (!hub().routes.newest(*queue) || hub().has_ended(*queue))
      co_return no_such_object();
    if (answer.error() == ec::timeout)
      silent_nodes_.insert(node);
    auto end_ms
      = retries_end_ms_.value_or(bus().now_ms() + report_timeout_s * 1'000);
    retries_end_ms_ = end_ms;
    if (bus().now_ms() >= end_ms)
      co_return failure{ec::not_ready,
                        "the queue is unavailable: " + answer.error().detail};
    co_await amqp::session::pause(tries);
  }
}

answering call::inspect(std::span<const row> items, uint64_t receivers,
                        report_handler take) {
  co_return co_await for_each_index(
    bus(), items.size(), [&](size_t i) -> answering {
      take(i, co_await report_of(items[i].target, receivers));
      co_return result<void>{};
    });
}

json::object call::show_live(const row& queue,
                             const result<actors::queue_report>& report) const {
  auto fields = show(queue);
  fields["node"] = node_title(hub().node_of(*queue.target));
  fields["state"] = report ? "running" : "down";
  if (!report)
    return fields;
  fields["consumers"] = report->consumers;
  add_figures(fields, *report);
  if (report->idle_ms >= idle_ms_min) {
    // The Prometheus exporter cannot parse a Z.
    auto time = to_rfc3339(hub().wall_ms() - report->idle_ms);
    fields["idle_since"] = time.replace(time.size() - 1, 1, "+00:00");
  }
  return fields;
}

// -- lists --------------------------------------------------------------------

answering call::show_each(std::span<const row> items, row_handler take) {
  result<void> ok;
  while (ok && !items.empty()) {
    auto some = items.first(std::min(items.size(), rows_at_once));
    items = items.subspan(some.size());
    std::vector<result<actors::queue_report>> reports(
      some[0].is_queue() ? some.size() : 0);
    ok = co_await inspect(
      some.first(reports.size()), 0,
      [&](size_t i, const auto& report) { reports[i] = report; });
    for (size_t i = 0; ok && i < some.size(); ++i) {
      auto fields
        = reports.empty() ? show(some[i]) : show_live(some[i], reports[i]);
      ok = co_await take(std::move(fields));
    }
    co_await net::post(bus().context(), use_task);
  }
  co_return ok;
}

answering call::sort(rows& items) {
  std::vector<std::tuple<double, std::string, size_t>> keys;
  auto ok = co_await show_each(items, [&](json::object fields) -> answering {
    const auto* x = actors::find_path(fields, option("sort"));
    keys.emplace_back(
      x && x->is_number() ? x->to_number<double>()
      : x && *x == true   ? 0
                          : -1,
      actors::string_at(fields, option("sort")).substr(0, UINT8_MAX),
      keys.size());
    co_return result<void>{};
  });
  co_await bus().compute(keys.size() * row_steps, [&] {
    std::ranges::sort(keys);
    rows sorted;
    for (const auto& key : keys)
      sorted.push_back(std::move(items[std::get<size_t>(key)]));
    items = std::move(sorted);
  });
  co_return ok;
}

answering call::send_list(rows items) {
  auto total = items.size();
  auto is_paged = !option("page").empty();
  result<void> ok;
  if (is_paged && !option("name").empty())
    co_await bus().compute(total * limits::pattern_steps_max, [&] {
      ok = filter_by_name(items, option("name"), option("use_regex") == "true");
    });
  if (ok && !option("sort").empty())
    ok = co_await sort(items);
  if (!ok)
    co_return ok;
  if (option("sort_reverse") == "true")
    std::ranges::reverse(items);
  if (is_paged) {
    EVENTD_CO_ASSIGN(
      auto head, cut_page(items, total, option("page"), option("page_size")));
    unsent_ = json::serialize(head);
    unsent_.back() = ',';
    unsent_ += R"("items":)";
  }
  unsent_ += '[';
  const auto* comma = "";
  ok = co_await show_each(items, [&](json::object fields) -> answering {
    co_return co_await write(
      std::exchange(comma, ",")
      + json::serialize(with_columns(std::move(fields))));
  });
  if (!ok)
    co_return ok;
  const auto* end = is_paged ? "]}" : "]";
  co_return co_await finish(end);
}

// -- the answer ---------------------------------------------------------------

json::object call::with_columns(json::object fields) const {
  if (columns.empty())
    return fields;
  json::object chosen;
  for (auto column : columns) {
    if (const auto* value = actors::find_path(fields, column)) {
      auto* place = &chosen[take_word(column, '.')];
      while (!column.empty())
        place = &actors::ensure_object(*place)[take_word(column, '.')];
      *place = *value;
    }
  }
  return chosen;
}

answering call::keep(size_t bytes) {
  session.keep_for_answer(kept_bytes_ += bytes);
  return session.reserve_answer();
}

std::string& call::begin(unsigned status) {
  auto& head = session.begin(status);
  if (status == 200)
    add_header(head, "Content-Type", "application/json");
  add_header(head, "Cache-Control", "no-store");
  add_header(head, "X-Content-Type-Options", "nosniff");
  for (const auto& text : warnings)
    add_header(head, "Warning", "299 - " + json::serialize(json::value(text)));
  return head;
}

answering call::confirm(result<bool> is_new, std::string location) {
  if (!is_new)
    co_return is_new.error();
  auto& head = begin(*is_new ? 201 : 204);
  if (!location.empty())
    add_header(head, "Location", location);
  if (*is_new)
    co_await session.finish({});
  else
    co_await session.finish_without_body();
  co_return result<void>{};
}

answering call::send(json::object fields) {
  co_return co_await finish(json::serialize(with_columns(std::move(fields))));
}

answering call::send_first(const rows& items) {
  if (items.empty())
    co_return no_such_object();
  co_return co_await send(show(items[0]));
}

answering call::write(std::string_view text) {
  if ((unsent_ += text).size() < small_answer_bytes_max / 2)
    co_return result<void>{};
  if (session.method() == "HEAD") {
    unsent_.clear();
    co_await net::post(bus().context(), use_task);
    co_return result<void>{};
  }
  auto is_open = true;
  if (session.status() == 0) {
    begin(200);
    is_open = co_await session.begin_stream();
  }
  if (is_open)
    is_open = co_await session.write(std::exchange(unsent_, {}));
  if (is_open)
    co_return result<void>{};
  co_return failure{ec::unreachable, "the client has gone"};
}

answering call::finish(std::string_view text) {
  unsent_ += text;
  if (session.status() == 0) {
    begin(200);
    if (session.method() == "HEAD")
      co_await session.finish_without_body();
    else
      co_await session.finish(unsent_);
  } else if (co_await session.write(unsent_)) {
    co_await session.end_stream();
  }
  co_return result<void>{};
}

} // namespace eventd::runtime::management
