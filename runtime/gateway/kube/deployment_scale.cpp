// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// The subresource `scale` of a Deployment, which `kubectl scale` uses.

#include <boost/json/serialize.hpp>

#include "actors/kind/label_selector.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "runtime/gateway/kube/routes.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Returns the Scale of a stored Deployment.
std::string scale_of(std::string_view text, uint64_t version) {
  using namespace actors;
  auto from = parse_document(text).value();
  json::object meta{{"resourceVersion", std::to_string(version)}};
  for (const auto* key : {"name", "namespace", "uid", "creationTimestamp"})
    meta[key] = string_at(object_at(from, "metadata"), key);
  std::optional<failure> problem;
  auto labels
    = read_label_selector({object_at(from, "spec.selector"), "", problem});
  json::object made{{"apiVersion", "autoscaling/v1"}, {"kind", "Scale"}};
  made["metadata"] = std::move(meta);
  made["spec"].emplace_object()["replicas"] = number_at(from, "spec.replicas");
  made["status"]
    = {{"replicas", number_at(from, "status.replicas")}, {"selector", labels}};
  return json::serialize(made);
}

/// Turns a change of the Scale into a merge patch of the Deployment.
result<void> scale_as_patch(actors::object_request& change) {
  using namespace actors;
  auto given = parse_document(change.body);
  if (!given)
    return failure{ec::unsupported_media,
                   "a Scale takes only merge patches, such as "
                   R"({"spec": {"replicas": 2}})"};
  json::object patch;
  // Clients leave out a 0 when they send the whole Scale.
  if (const auto* replicas = find_path(*given, "spec.replicas"))
    patch["spec"].emplace_object()["replicas"] = *replicas;
  else if (change.verb == object_verb::replace)
    patch["spec"].emplace_object()["replicas"] = 0;
  if (auto version = string_at(*given, "metadata.resourceVersion");
      !version.empty())
    patch["metadata"].emplace_object()["resourceVersion"] = version;
  change.verb = object_verb::patch;
  change.patch = patch_kind::merge;
  change.subresource.clear();
  change.body = json::serialize(patch);
  return {};
}

task<result<std::string>> read_scale(http_session& session) {
  auto query = query_of(session.request(), {});
  EVENTD_CO_ASSIGN(auto found, co_await session.bus().find_objects(query));
  if (found.objects.empty())
    co_return failure{ec::not_found, "there is no Deployment '"
                                       + query.namespace_name + '/' + query.name
                                       + "'"};
  co_return scale_of(found.objects[0]->document(), found.objects[0]->version);
}

task<result<std::string>> change_scale(http_session& session) {
  EVENTD_CO_ASSIGN(auto body,
                   co_await session.read_body(limits::manifest_bytes_max));
  auto change = co_await parse_change(session, body);
  EVENTD_CO_TRY(change ? scale_as_patch(*change) : change.error());
  if (change->dry_run)
    session.mark_dry_run();
  EVENTD_CO_ASSIGN(auto answer, co_await change_if_allowed(session, *change));
  co_return scale_of(answer.body, answer.version);
}

} // namespace

task<> handle_scale(http_session& session) {
  auto asked = session.request().verb == request_verb::get
                 ? read_scale(session)
                 : change_scale(session);
  auto text = co_await std::move(asked);
  co_await session.answer_json(text);
}

} // namespace eventd::runtime
