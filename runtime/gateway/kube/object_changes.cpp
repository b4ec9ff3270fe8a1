// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "actors/kind/warnings.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/gateway/access/audited_changes.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "runtime/gateway/kube_api/shown.hpp"

/// Changes of objects.
namespace eventd::runtime {

namespace {

namespace json = boost::json;

/// The work for one byte of a manifest and of an answer, in the steps of
/// `bus::compute`.
constexpr size_t manifest_steps_per_byte = 16;
constexpr size_t answer_steps_per_byte = 4;

std::string name_in_manifest(std::string_view text) {
  auto object = actors::parse_document(text);
  return object ? std::string{actors::string_at(*object, "metadata.name")} : "";
}

json::object removed(const api_request& request, const json::object& object) {
  json::object details{{"name", actors::string_at(object, "metadata.name")},
                       {"group", request.group},
                       {"kind", request.resource},
                       {"uid", actors::string_at(object, "metadata.uid")}};
  return {{"kind", "Status"},
          {"apiVersion", "v1"},
          {"metadata", json::object{}},
          {"status", "Success"},
          {"details", std::move(details)}};
}

/// Returns the object as the client sees it.
json::object answered(const api_request& request, std::string_view base_url,
                      const actors::object_response& answer) {
  actors::stored_object x;
  x.kind = request.kind;
  if (auto object = actors::parse_document(answer.body))
    x.key = x.kind->key(actors::string_at(*object, "metadata.namespace"),
                        actors::string_at(*object, "metadata.name"));
  x.text = std::make_shared<const std::string>(answer.body);
  x.version = answer.version;
  auto object = shown(x, base_url, nullptr, request.version);
  // A patch that removes the last finalizer is still answered with the object.
  auto is_removal = answer.gone && request.verb == request_verb::remove;
  return is_removal ? removed(request, object) : object;
}

/// Logs "channel default/orders created". After a surprise, operators first ask
/// what has changed.
void note_change(const api_request& request,
                 const actors::object_response& answer) {
  auto object = actors::parse_document(answer.body);
  if (!object)
    return;
  const auto* what = answer.gone || request.verb == request_verb::remove
                       ? "deleted"
                     : answer.created ? "created"
                                      : "applied";
  auto kind = request.kind->singular();
  std::string space{actors::string_at(*object, "metadata.namespace")};
  spdlog::info("{} {}{}{} {}", kind, space, space.empty() ? "" : "/",
               actors::string_at(*object, "metadata.name"), what);
}

/// Returns the value of a `Warning` header, with the text quoted as in RFC
/// 9110.
std::string quoted(const std::string& text) {
  std::string out = "299 - \"";
  for (auto c : text) {
    if (c == '"' || c == '\\')
      out += '\\';
    out += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
  }
  return out + '"';
}

/// The request's own line in the audit log names no object.
void audit_removal(http_session& session, const actors::stored_object& object) {
  auto what = session.action();
  what.verb = "delete";
  what.namespace_name = object.namespace_name();
  what.name = object.name();
  session.caller()->note_change(
    what, 200, "with its collection",
    access::describe_changes(object.document(), ""));
}

/// Removes the objects of a collection one by one.
task<> remove_all(http_session& session, actors::object_request change) {
  auto options = read_options_of(session.request(), {});
  if (!options)
    co_return co_await session.fail(options.error());
  auto found = co_await session.bus().find_objects(
    query_of(session.request(), *options));
  if (!found)
    co_return co_await session.fail(found.error());
  turn_meter turn;
  std::vector<actors::object_ptr> chosen;
  for (const auto& x : found->objects) {
    co_await turn.count(x->document().size());
    if (options->select.matches(*x))
      chosen.push_back(x);
  }
  for (size_t i = 0; i < chosen.size() && session.is_from_stranger(); ++i)
    if (auto ok = check_secret_use(session, chosen[i]->document()); !ok)
      co_return co_await session.fail(ok.error());
  // A dry run comes first, so that a refused request changes nothing.
  auto trial = change;
  trial.dry_run = true;
  for (size_t i = 1; !change.dry_run && i < chosen.size(); ++i) {
    trial.namespace_name = chosen[i]->namespace_name();
    trial.name = chosen[i]->name();
    auto done = co_await session.bus().change_object(trial);
    if (!done && done.error() == ec::forbidden)
      co_return co_await session.fail(done.error());
  }
  std::vector<std::string> warnings;
  for (const auto& x : chosen) {
    change.namespace_name = x->namespace_name();
    change.name = x->name();
    auto done = co_await session.bus().change_object(change);
    if (!done && done.error() != ec::not_found)
      co_return co_await session.fail(done.error());
    if (done && !change.dry_run) {
      note_change(session.request(), *done);
      audit_removal(session, *x);
    }
    if (done)
      std::ranges::move(done->warnings, std::back_inserter(warnings));
  }
  auto& out = session.begin(200);
  for (const auto& warning : actors::bounded_warnings(std::move(warnings)))
    add_header(out, "Warning", quoted(warning));
  add_header(out, "Content-Type", "application/json");
  co_await session.finish(
    R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success"})");
}

} // namespace

task<result<actors::object_request>> parse_change(http_session& session,
                                                  std::string_view body) {
  // With aliases, a short text in YAML can stand for a large document.
  auto may_grow = body.find('&') != body.npos && body.find('*') != body.npos;
  auto steps = manifest_steps_per_byte * body.size()
               + (may_grow ? limits::manifest_bytes_max : 0);
  result<actors::object_request> made;
  std::function<void()> parse = [&] {
    made = change_of(session.request(), session.header("content-type"), body);
  };
  co_await session.bus().compute(steps, parse);
  co_return made;
}

task<> answer_change(http_session& session) {
  auto body = co_await session.read_body(
    std::min(limits::manifest_bytes_max, session.bounds().body_bytes_max));
  if (!body)
    co_return co_await session.fail_as_node(body.error());
  auto change = co_await parse_change(session, *body);
  if (!change)
    co_return co_await session.fail(change.error());
  if (change->dry_run)
    session.mark_dry_run();
  if (session.request().verb == request_verb::remove_all)
    co_return co_await remove_all(session, std::move(*change));
  auto name = change->name;
  std::function<void()> find_name
    = [&] { name = name_in_manifest(change->body); };
  if (name.empty())
    co_await session.bus().compute(answer_steps_per_byte * change->body.size(),
                                   find_name);
  auto answer = co_await change_if_allowed(session, *change);
  // Nothing may wait from here to `begin`, which makes the audit line.
  if (answer && name.empty())
    name = name_in_manifest(answer->body); // It was generated.
  if (change->name.empty() && !name.empty())
    session.name_object(std::move(name));
  if (!answer)
    co_return co_await session.fail(answer.error());
  auto& out = session.begin(answer->created ? 201 : 200);
  auto base_url = session.base_url();
  std::string text;
  std::function<void()> describe = [&] {
    if (!change->dry_run)
      note_change(session.request(), *answer);
    text = json::serialize(answered(session.request(), base_url, *answer));
  };
  co_await session.bus().compute(answer_steps_per_byte * answer->body.size(),
                                 describe);
  for (const auto& warning : answer->warnings)
    add_header(out, "Warning", quoted(warning));
  add_header(out, "Content-Type", "application/json");
  co_await session.finish(text);
}

} // namespace eventd::runtime
