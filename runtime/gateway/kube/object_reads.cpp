// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <span>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/kind/queues/policy.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "runtime/gateway/kube/routes.hpp"
#include "runtime/gateway/kube_api/definitions.hpp"
#include "runtime/gateway/kube_api/shown.hpp"
#include "storage/model/try.hpp"

/// Reads single objects and lists.
namespace eventd::runtime {

namespace {

/// A long list is written in pieces of this size. Each takes some milliseconds,
/// so the other clients of the thread need not wait long.
constexpr size_t piece_bytes = size_t{64} << 10;

/// A page with a selector asks for at least this many objects.
constexpr size_t selected_at_once = 256;

/// A list gets its live statistics for this many objects at a time, so that a
/// slow client holds few of them.
constexpr size_t statistics_at_once = 500;

constexpr std::string_view table_media_type
  = "application/json;as=Table;v=v1;g=meta.k8s.io";

failure no_such(const api_request& x) {
  auto place = x.namespace_name.empty()
                 ? std::string{x.name}
                 : std::string{x.namespace_name} + '/' + std::string{x.name};
  return {ec::not_found,
          "there is no " + std::string{x.kind->name} + " '" + place + "'"};
}

/// "namespace/name"
std::string_view place_of(const actors::stored_object& x) {
  return std::string_view{x.key}.substr(x.key.find('/') + 1);
}

/// Where the next page begins.
struct list_page {
  std::string next;
  uint64_t remaining = 0; ///< 0 if it is not known.
};

/// Keeps the objects that the client selects. The selector has to parse each,
/// so `refused` remembers the others for the next call.
task<> keep_selected(std::vector<actors::object_ptr>& all,
                     const read_options& options,
                     std::unordered_set<actors::object_ptr>& refused) {
  std::erase_if(all, [&](const auto& x) {
    return place_of(*x) <= options.after || refused.contains(x);
  });
  if (options.select.selects_all())
    co_return;
  size_t kept = 0;
  turn_meter turn;
  for (size_t i = 0; i < all.size(); ++i) {
    if (options.select.matches(*all[i]))
      all[kept++] = all[i];
    else
      refused.insert(all[i]);
    co_await turn.count(all[i]->document().size());
  }
  all.resize(kept);
}

/// Returns enough selected objects for a page. If a selector leaves too few, it
/// asks for twice as many from the same start, so that a page has one version.
task<result<actors::object_list>> find_page(bus& on, actors::object_query query,
                                            const read_options& options) {
  query.statistics = false;
  query.after = options.after;
  query.limit = options.limit;
  if (query.limit > 0 && !options.select.selects_all())
    query.limit = std::max<uint64_t>(query.limit, selected_at_once);
  std::unordered_set<actors::object_ptr> refused;
  for (;; query.limit *= 2) {
    EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
    co_await keep_selected(found.objects, options, refused);
    if (found.remaining == 0 || found.objects.size() >= options.limit)
      co_return found;
    query.fresh = false;
  }
}

/// Keeps the objects of this page.
list_page cut_page(actors::object_list& found, const read_options& options) {
  auto& all = found.objects;
  if (options.limit == 0 || all.size() + found.remaining <= options.limit)
    return {};
  list_page page;
  if (found.remaining == 0 || options.select.selects_all())
    page.remaining = all.size() + found.remaining - options.limit;
  all.resize(options.limit);
  page.next = std::to_string(found.version) + ':';
  page.next += place_of(*all.back());
  return page;
}

/// Returns the next objects of a list with their statistics, if the query wants
/// any. A list does not fail for lack of statistics, as when a node is away.
task<actors::object_list> next_part(bus& on, actors::object_query query,
                                    std::span<const actors::object_ptr> rest) {
  rest = rest.first(std::min(rest.size(), statistics_at_once));
  actors::object_list made;
  made.objects.assign(rest.begin(), rest.end());
  if (!query.statistics)
    co_return made;
  query.fresh = false;
  query.chosen = made.objects;
  auto found = co_await on.find_objects(query);
  if (found)
    made = std::move(*found);
  co_return made;
}

std::string begin_list(const api_request& request, const std::string& version,
                       const list_page& page) {
  boost::json::object meta{{"resourceVersion", version}};
  if (!page.next.empty())
    meta["continue"] = page.next;
  if (page.remaining > 0)
    meta["remainingItemCount"] = page.remaining;
  auto api_version = request.group.empty() ? std::string{request.version}
                                           : std::string{request.group} + '/'
                                               + std::string{request.version};
  boost::json::object head{{"apiVersion", api_version},
                           {"kind", std::string{request.kind->name} + "List"},
                           {"metadata", std::move(meta)}};
  auto text = boost::json::serialize(head);
  text.back() = ',';
  return text + "\"items\":[";
}

/// Writes a list in pieces. A short list gets a length, as older clients
/// expect.
task<> write_list(http_session& session, const api_request& request,
                  const read_options& options,
                  const actors::object_query& query,
                  actors::object_list found) {
  found.version = options.page_version.value_or(found.version);
  auto page = cut_page(found, options);
  session.keep_for_answer(found.objects.capacity()
                          * sizeof(actors::object_ptr));
  auto version = std::to_string(found.version);
  auto base = session.base_url();
  auto view = view_of(session, options, base);
  view.kind = request.kind;
  std::string text;
  if (options.is_table)
    begin_table(text, view, {version, page.next, page.remaining});
  else
    text = begin_list(request, version, page);
  auto& out = session.begin(200);
  add_header(out, "Content-Type",
             options.is_table ? table_media_type : "application/json");
  bool streams = false;
  turn_meter turn;
  actors::object_list part;
  for (size_t i = 0; i < found.objects.size(); ++i) {
    if (i % statistics_at_once == 0) {
      auto rest = std::span{found.objects}.subspan(i);
      part = co_await next_part(session.bus(), query, rest);
      view.statistics = part.statistics.get();
    }
    const auto& x = part.objects.at(i % statistics_at_once);
    text += i == 0 ? "" : ",";
    if (options.is_table) {
      append_row(text, view, *x);
    } else {
      text += boost::json::serialize(
        shown(*x, base, view.statistics, request.version));
    }
    co_await turn.count(x->document().size());
    if (text.size() < piece_bytes)
      continue;
    if (!streams)
      streams = co_await session.begin_stream();
    if (!streams)
      co_return;
    auto writing = session.write(std::exchange(text, {}));
    if (!co_await std::move(writing))
      co_return;
  }
  if (options.is_table)
    end_table(text);
  else
    text += "]}";
  if (!streams)
    co_return co_await session.finish(text);
  if (co_await session.write(text))
    co_await session.end_stream();
}

task<> write_one(http_session& session, const api_request& request,
                 const read_options& options,
                 const actors::object_list& found) {
  const auto& x = *found.objects.front();
  auto base = session.base_url();
  std::string text;
  if (options.is_table) {
    auto view = view_of(session, options, base);
    view.kind = request.kind;
    view.statistics = found.statistics.get();
    begin_table(text, view, {std::to_string(x.version), {}, 0});
    append_row(text, view, x);
    end_table(text);
  } else {
    text = boost::json::serialize(
      shown(x, base, found.statistics.get(), request.version));
  }
  add_header(session.begin(200), "Content-Type",
             options.is_table ? table_media_type : "application/json");
  auto sending = session.finish(std::exchange(text, {}));
  co_await std::move(sending);
}

task<> write_found(http_session& session, const api_request& request,
                   const read_options& options,
                   const actors::object_query& query,
                   actors::object_list found) {
  if (request.name.empty())
    co_return co_await write_list(session, request, options, query,
                                  std::move(found));
  if (found.objects.empty())
    co_return co_await session.fail(no_such(request));
  co_await write_one(session, request, options, found);
}

} // namespace

actors::object_query query_of(const api_request& request,
                              const read_options& options) {
  actors::object_query x;
  x.kind = request.kind;
  x.namespace_name = request.namespace_name;
  x.name = request.name.empty() ? options.select.name() : request.name;
  x.fresh = options.fresh;
  using actors::kind_role;
  auto role = x.kind->role;
  auto in_columns = role == kind_role::subscription || role == kind_role::group
                    || role == kind_role::source
                    || x.kind == &actors::queue_kind
                    || x.kind == &actors::queue_policy_kind;
  auto in_status = in_columns || role == kind_role::log;
  x.statistics = !options.watch && (options.is_table ? in_columns : in_status);
  return x;
}

table_view view_of(http_session& session, const read_options& options,
                   std::string_view base_url) {
  table_view x;
  x.kind = session.request().kind;
  x.base_url = base_url;
  x.version = session.request().version;
  x.object = options.object;
  x.now_ms = session.shared().options.wall_ms();
  return x;
}

task<> handle_object(http_session& session) {
  auto verb = session.request().verb;
  auto reads = verb == request_verb::get || verb == request_verb::list
               || verb == request_verb::watch;
  auto removes
    = verb == request_verb::remove || verb == request_verb::remove_all;
  if (const auto* kind = session.request().kind;
      kind && kind->is_derived && !reads && !removes)
    return session.fail(actors::is_not_written(*kind), 0,
                        session.request().subresource.empty()
                          ? "Allow: GET, DELETE\r\n"
                          : "Allow: GET\r\n");
  return reads ? answer_read(session) : answer_change(session);
}

task<> answer_read(http_session& session) {
  auto options = read_options_of(session.request(), session.header("accept"));
  if (!options)
    co_return co_await session.fail(options.error());
  if (session.request().name.empty())
    if (auto ok = co_await session.reserve_answer(); !ok)
      co_return co_await session.fail_as_node(ok.error());
  if (options->watch && session.request().name.empty())
    co_return co_await answer_watch(session, *options);
  auto query = query_of(session.request(), *options);
  // It compares the object with the result of a dry run, which has no
  // statistics.
  if (session.header("kubectl-command") == "kubectl diff")
    query.statistics = false;
  auto search = session.request().name.empty()
                  ? find_page(session.bus(), query, *options)
                  : session.bus().find_objects(query);
  auto found = co_await std::move(search);
  if (!found)
    co_return co_await session.fail(found.error());
  co_await write_found(session, session.request(), *options, query,
                       std::move(*found));
}

task<> handle_definitions(http_session& session) {
  api_request request;
  request.kind = &definition_kind;
  request.group = definition_kind.group;
  request.version = definition_kind.version;
  request.name = session.request().name;
  request.query = session.request().query;
  if (asks_to_watch(request.query)) {
    failure why{
      ec::method_not_allowed,
      "CustomResourceDefinitions never change, so they cannot be watched"};
    co_return co_await session.fail(why, 0, "Allow: GET\r\n");
  }
  auto options = read_options_of(request, session.header("accept"));
  if (!options)
    co_return co_await session.fail(options.error());
  actors::object_list found;
  found.version = 1;
  for (const auto& x : definitions())
    if (request.name.empty() || x->name() == request.name)
      found.objects.push_back(x);
  std::unordered_set<actors::object_ptr> refused;
  if (request.name.empty())
    co_await keep_selected(found.objects, *options, refused);
  actors::object_query without_statistics;
  co_await write_found(session, request, *options, without_statistics,
                       std::move(found));
}

} // namespace eventd::runtime
