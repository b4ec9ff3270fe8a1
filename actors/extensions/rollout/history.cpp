// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/history.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/extensions/rollout/templates.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/pod_template.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// The most bytes of old templates in the notes. The size of an object is
/// limited, and the next template must still fit.
constexpr size_t noted_bytes_max = size_t{256} << 10;

/// Each change reads all templates of a workload. Older ones that are not in
/// use are forgotten.
constexpr size_t history_bytes_max = size_t{1} << 20;

constexpr auto author_words = std::to_array<std::string_view>(
  {"", "Allowed", "LacksRight", "NodeTooOld"});

revision revision_in(const json::object& x) {
  auto text = [&](const char* key) { return std::string{string_at(x, key)}; };
  auto number = std::max<uint64_t>(number_at(x, "revision"), 1);
  auto author = static_cast<size_t>(
    std::ranges::find(author_words, text("author")) - author_words.begin());
  return {number,
          std::max(number, number_at(x, "serial")),
          static_cast<template_author>(author % author_words.size()),
          is_true_at(x, "inherited"),
          static_cast<int64_t>(number_at(x, "readyAt")),
          number_at(x, "withdrawals"),
          text("reason"),
          text("message"),
          {text("imageId"), text("imageDigest")}};
}

json::object without_blanks(const json::object& all) {
  json::object made;
  for (const auto& [key, x] : all)
    if (!says_nothing(x) && x != false && x != 0)
      made[key] = x;
  return made;
}

json::object notes_of_revision(const revision& x) {
  return without_blanks(
    {{"revision", x.number},
     {"serial", x.serial == x.number ? 0 : x.serial},
     {"author", author_words.at(static_cast<size_t>(x.author))},
     {"inherited", x.is_inherited},
     {"readyAt", x.ready_ms},
     {"withdrawals", x.withdrawals},
     {"reason", x.reason},
     {"message", x.message},
     {"imageId", x.pin.id},
     {"imageDigest", x.pin.digest}});
}

failure lack_of_approval(const resource_kind& kind, const revision& x) {
  std::string advice = "somebody who may create ContainerSources must ";
  if (is_marked_unapproved(x.members))
    return {ec::invalid_resource,
            "its template is that of a revision that was not approved; "
              + advice + "remove its annotation " + std::string{unapproved_key},
            because{"AuthorNotAllowed"}};
  auto is_transform = &kind == &event_transform_kind;
  std::string what = is_transform ? "expression" : "template";
  advice += "change the " + what + ", if only by "
            + (is_transform ? "a space" : "an annotation inside it")
            + ", or create the object again";
  if (x.author == template_author::lacks_right)
    return {ec::invalid_resource,
            "the author of its " + what
              + " may not create ContainerSources in this namespace; " + advice,
            because{"AuthorNotAllowed"}};
  if (x.author == template_author::unknown)
    return {ec::invalid_resource,
            "an earlier version of eventd stored it, so the author of its "
            "template is not known; "
              + advice,
            because{"AuthorUnknown"}};
  return {ec::invalid_resource,
          "its template was written while a node ran an earlier version of "
          "eventd; upgrade all nodes, and then "
            + advice,
          because{"NodeTooOld"}};
}

/// A new Service counts from 1 again, so its traffic may mean the first
/// revision of an earlier Service. That is certain only for an export of `kn`
/// with several targets. Others get a warning.
result<void> check_first_name(const history& fresh) {
  const auto& service = fresh.document;
  const auto& own = object_at(service, template_path_of(service));
  auto name = revision_name_of(service);
  uint32_t percent = 0;
  for (const auto& x : targets_of(service))
    percent += x.revision == name ? x.percent : 0;
  auto is_export
    = !annotation_of(own, "client.knative.dev/updateTimestamp").empty();
  if (percent == 0 || !is_export || targets_of(service).size() < 2
      || !string_at(own, "metadata.name").empty()
      || !allowed_workload(fresh.kind, service, fresh.in.allowed))
    return {};
  return invalid_field(
    "spec.traffic",
    "the Service is new, so this template would become '" + name
      + "' and get its traffic; apply the older template first (kn service "
        "export --with-revisions --mode replay), or remove that target, or "
        "give the template that name");
}

} // namespace

bool revision::has_no_gc() const {
  return ascii::iequals(
    annotation_of(object_at(members, "template"), no_gc_key), "true");
}

const resource_kind* kind_of_revisions(const resource_kind& kind) {
  return &kind == &knative_service_kind ? &revision_kind
         : &kind == &deployment_kind    ? &replica_set_kind
                                        : nullptr;
}

history::history(const resource_kind& of_kind, const json::object& workload,
                 history_context context)
  : kind(of_kind), document(workload), in(context) {
  const auto& own = object_at(document, "status.eventd");
  for (const auto* x : objects_at(own, "revisions"))
    all.push_back(revision_in(*x));
  // Released versions note only the present revision, and the last ready one.
  if (auto ready = number_at(own, "readyRevision"); all.empty()) {
    if (ready != 0 && ready != revision_of(document))
      all.push_back({ready, ready, template_author::allowed});
    all.emplace_back(revision_in(own)).is_inherited = true;
    all.front().ready_ms = ready != 0 ? 1 : 0;
  }
  read_templates();
  if (&kind == &knative_service_kind)
    read_table();
}

void history::read_templates() {
  auto take = [this](uint64_t number, std::string_view text) -> revision* {
    auto x = std::ranges::find(all, number, &revision::number);
    auto members = parse_document(text);
    if (x == all.end() || !members)
      return nullptr;
    x->members = std::move(*members);
    return &*x;
  };
  take(number_at(document, "status.eventd.readyRevision"),
       string_at(document, "status.eventd.readyTemplate"));
  for (const auto* x : objects_at(document, "status.eventd.revisions"))
    take(number_at(*x, "revision"), string_at(*x, "template"));
  const auto* shown = kind_of_revisions(kind);
  for (const auto& key : in.table.owned_by(string_at(document, "metadata.uid")))
    if (const auto* row = in.table.find_live(key);
        row && shown && row->object->kind == shown)
      if (auto stored = parse_document(row->object->document()))
        if (auto* x = take(revision_of(*stored),
                           string_at(*stored, "status.eventd.template"))) {
          x->name = row->object->name();
          x->is_stored = true;
        }
  all.back().members = template_members(document);
  std::erase_if(all, [last = present().number](const revision& x) {
    return x.members.empty() && x.number != last;
  });
  for (auto& x : all)
    if (shown && !x.is_stored)
      x.name = name_for(x);
}

void history::read_table() {
  for (const auto* x : objects_at(document, "status.eventd.traffic"))
    if (auto number = number_at(*x, "revision"); find(number))
      traffic.push_back(
        {number, static_cast<uint32_t>(number_at(*x, "percent")),
         std::string{string_at(*x, "tag")}, is_true_at(*x, "latest")});
  if (std::ranges::none_of(traffic, &traffic_share::percent))
    traffic.clear();
  if (const auto* ready = latest_ready();
      ready && !find_path(document, "status.eventd.traffic"))
    traffic.push_back({ready->number});
}

std::string history::name_for(const revision& x) const {
  if (&kind == &deployment_kind)
    return short_name_of(document, 240) + '-'
           + template_hash_of(document_of(x));
  auto name = revision_name_of(document_of(x));
  auto space = string_at(document, "metadata.namespace");
  auto own = string_at(document, "metadata.name");
  const auto* row = in.table.find_live(revision_kind.key(space, name));
  auto other = parse_document(row ? row->object->document() : "");
  // Two Services may give their templates the same name.
  return other && workload_of(*other) != kind.key(space, own)
           ? generated_name(name + '-', own)
           : name;
}

const revision* history::find(uint64_t number) const {
  auto found = std::ranges::find(all, number, &revision::number);
  return found == all.end() ? nullptr : &*found;
}

/// Templates may share a name. Traffic that names one of them stays with it.
const revision* history::find(std::string_view name) const {
  auto rank = [this](const revision& x) {
    auto is_named = std::ranges::any_of(traffic, [&](const traffic_share& y) {
      return y.revision == x.number && !y.is_latest;
    });
    return std::tuple{is_named && x.has_been_ready(), x.is_ready(),
                      !x.is_withdrawn()};
  };
  const revision* found = nullptr;
  for (const auto& x : all)
    if (x.name == name
        || (!name.empty()
            && string_at(x.members, "template.metadata.name") == name))
      found = found && rank(x) < rank(*found) ? found : &x;
  return found;
}

const revision* history::latest_ready(const revision* before) const {
  const revision* found = nullptr;
  for (const auto& x : all)
    if (x.is_ready() && (!before || x.serial < before->serial))
      found = &x;
  return found;
}

const revision* history::standby() const {
  return kind_of_revisions(kind) ? latest_ready(latest_ready()) : nullptr;
}

bool history::is_shown(const revision& x) const {
  return history_limit_of(document) > 0 || is_in_use(x);
}

bool history::is_in_use(const revision& x) const {
  return &x == &present() || &x == latest_ready()
         || std::ranges::count(traffic, x.number, &traffic_share::revision) > 0
         || std::ranges::any_of(targets_of(document), [&](const auto& y) {
              return !y.revision.empty() && find(y.revision) == &x;
            });
}

json::object history::document_of(const revision& x) const {
  auto made = with_members(document, x.members);
  made["status"].emplace_object()["eventd"].emplace_object()["revision"]
    = x.number;
  return made;
}

bool history::runs_elsewhere() const {
  return kind.address == service_address
         && !own_url(document, in.services).empty();
}

result<workload_spec> history::startable(const revision& x) const {
  if (runs_elsewhere())
    return failure{ec::invalid_resource, "it has an address of its own",
                   because{"RunsElsewhere"}};
  auto then = document_of(x);
  if (x.is_inherited)
    drop_new_fields(ensure_object(then["spec"]));
  auto made = allowed_workload(kind, then, in.allowed);
  if (made && x.author != template_author::allowed)
    return lack_of_approval(kind, x);
  return made;
}

void history::add(json::object members, template_author author) {
  if (members == present().members)
    return;
  auto next = present().serial + 1;
  // As in Kubernetes, a Deployment returns to a template that it has had. That
  // keeps its image and its author.
  auto known = std::ranges::find_if(all, [&](const revision& x) {
    return (&kind == &deployment_kind
            || (&kind == &knative_service_kind && &x == &present()))
           && is_same_template(x.members, members);
  });
  if (known == all.end()) {
    // A user may have given an older template the name of this number.
    while (&kind == &knative_service_kind
           && find(revision_name_of(document_of({next}))))
      ++next;
    all.push_back({next, next, author, false});
  } else if (&*known != &present()) {
    if (&*known != latest_ready())
      known->ready_ms = 0;
    known->serial = next;
    known->withdrawals = 0;
    known->reason.clear();
    known->message.clear();
    std::rotate(known, known + 1, all.end());
  } else if (known->author != template_author::allowed
             && is_marked_unapproved(known->members)) {
    known->author = author;
  }
  all.back().members = std::move(members);
}

void history::prune() {
  auto room = history_limit_of(document);
  // Those to fall back on must outlast any number of failed ones. They get half
  // of the room, because each of them may still fail.
  std::vector<const revision*> spares;
  for (const auto* x = standby(); x && (spares.empty() || spares.size() < room);
       x = latest_ready(x)) {
    spares.push_back(x);
    room -= room > 0 && !is_in_use(*x) ? 1 : 0;
  }
  size_t count = 0;
  size_t marked = 0;
  size_t bytes = 0;
  std::vector<uint64_t> dropped;
  for (auto i = all.size(); i-- > 0;) {
    const auto& x = all[i];
    if (&x == standby() || is_in_use(x))
      continue;
    bytes += json::serialize(x.members).size();
    auto is_kept = std::ranges::count(spares, &x) > 0
                   || (&kind == &knative_service_kind && x.has_no_gc()
                       && ++marked <= no_gc_revisions_max);
    if ((!is_kept && ++count > room) || bytes > history_bytes_max)
      dropped.push_back(x.number);
  }
  std::erase_if(all, [&](const revision& x) {
    return std::ranges::count(dropped, x.number) > 0;
  });
}

json::object history::notes() const {
  const auto* ready = latest_ready();
  // Older nodes read these.
  auto made = without_blanks(
    {{"revision", present().number},
     {"author", author_words.at(static_cast<size_t>(present().author))},
     {"readyRevision", ready ? ready->number : 0}});
  json::array list;
  auto room = noted_bytes_max;
  for (auto i = all.size(); i-- > 0;) {
    const auto& x = all[i];
    auto entry = notes_of_revision(x);
    auto is_kept = x.is_stored || &x == &present();
    // Its object may be missing, or be about to show another revision.
    if (&x != &present() && (&x == standby() || is_in_use(x))
        && (!x.is_stored || !is_shown(x)
            || std::ranges::count(all, x.name, &revision::name) > 1))
      // As a text, it cannot make the object too deep to be read.
      if (auto text = json::serialize(x.members); text.size() <= room) {
        room -= text.size();
        (&x == ready ? made["readyTemplate"] : entry["template"]) = text;
        is_kept = true;
      }
    if (is_kept)
      list.insert(list.begin(), std::move(entry));
  }
  made["revisions"] = std::move(list);
  if (&kind != &knative_service_kind)
    return made;
  auto& table = made["traffic"].emplace_array();
  for (const auto& x : traffic)
    table.push_back(without_blanks({{"revision", x.revision},
                                    {"percent", x.percent},
                                    {"tag", x.tag},
                                    {"latest", x.is_latest}}));
  return made;
}

result<void> check_revision_name(const json::object& service,
                                 const json::object* old, history_context in) {
  auto members = template_members(service);
  if ((old && is_same_template(members, template_members(*old)))
      || !own_url(service, in.services).empty())
    return {};
  history past{knative_service_kind, old ? *old : service, in};
  if (!old)
    return check_first_name(past);
  auto path = template_path_of(service) + ".metadata.name";
  std::string name{string_at(service, path)};
  // A revision that has never worked may be repaired, or approved.
  const auto* named = name.empty() ? nullptr : past.find(name);
  if (!named || !named->has_been_ready()
      || is_same_template(named->members, members)
      || std::ranges::none_of(targets_of(service),
                              [&](const traffic_target& x) {
                                return past.find(x.revision) == named;
                              }))
    return {};
  return invalid_field(path, "the traffic names the Revision '" + name
                               + "', which has another template; give this one "
                                 "a new name (kn: --revision-name), or none");
}

void note_template(const resource_kind& kind, json::object& workload,
                   const json::object* old, template_author author,
                   history_context in) {
  auto members = template_members(workload);
  if (old && members == template_members(*old))
    return;
  if (is_marked_unapproved(members))
    author = template_author::lacks_right;
  history past{kind, old ? *old : workload, in};
  if (old)
    past.add(std::move(members), author);
  else
    past.all = {{1, 1, author, false}};
  ensure_object(workload["status"])["eventd"] = past.notes();
  if (&kind == &deployment_kind)
    ensure_object(
      ensure_object(workload["metadata"])["annotations"])[revision_annotation]
      = std::to_string(past.present().serial);
}

} // namespace eventd::actors
