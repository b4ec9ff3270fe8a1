// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/watch_reader.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/source/origin_reply.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// The minimum time between two watches, in case the server ends each at once.
constexpr int64_t watch_pause_ms = 1'000;

/// The reader fails if its watch is cut this often within the same change.
constexpr uint32_t watch_stalls_max = 3;

/// How much of an error's body the reader reads.
constexpr size_t refusal_bytes_max = size_t{64} << 10;

/// The members of lists and changes that a position and a reference need.
constexpr auto watched_keys = std::to_array<std::string_view>(
  {"type", "object", "items", "metadata", "continue", "name", "namespace",
   "uid", "resourceVersion", "creationTimestamp", "ownerReferences",
   "apiVersion", "kind", "controller"});

constexpr std::string_view no_pod_token
  = "the source watches eventd's own API and not Kubernetes, because eventd's "
    "Pod has no service account token; mount one, or set --kubeconfig";

json_items list_reader() {
  return {3, watched_keys, watch_reader::answer_bytes_max};
}

json_items change_reader() {
  return {2, watched_keys, watch_reader::answer_bytes_max};
}

std::optional<change_type> change_of_watch(std::string_view type) {
  if (type == "ADDED")
    return change_type::add;
  if (type == "MODIFIED")
    return change_type::update;
  if (type == "DELETED")
    return change_type::remove;
  return {};
}

/// Returns the resource as a Role names it: "pods", "deployments.apps".
std::string name_in_roles(const watch_order& order,
                          const api_resource& resource) {
  const auto& version = order.pattern.api_version;
  auto slash = version.find('/');
  return resource.plural
         + (slash == version.npos ? "" : '.' + version.substr(0, slash));
}

} // namespace

watch_reader::watch_reader(std::shared_ptr<const watch_order> order,
                           const source_marks& marks, int64_t now_ms)
  : order_(std::move(order)),
    tracker_(order_, marks, now_ms,
             [this](std::string sentence) { warn(std::move(sentence)); }),
    must_list_(tracker_.position().needs_list()), items_(list_reader()) {
  if (order_->access.api.lacks_pod_token)
    warn(std::string{no_pod_token});
}

// -- what to do ---------------------------------------------------------------

source_step watch_reader::next(int64_t now_ms) {
  tracker_.set_time(now_ms);
  if (auto lookup = std::exchange(lookup_, {}))
    read_lookup(*lookup);
  if (!failed_ && !tracker_.in_doubt() && std::exchange(has_update_, false))
    read();
  if (auto portion = tracker_.take_portion())
    return std::move(*portion);
  if (failed_)
    return *failed_;
  if (const auto* object = tracker_.in_doubt())
    return host_request{lookup_call(*order_, tracker_.resource(), *object)};
  if (is_open_)
    return host_request{
      next_piece{asked_ == question::changes ? watch_wait_ms : answer_wait_ms}};
  return ask_next(now_ms);
}

source_step watch_reader::ask_next(int64_t now_ms) {
  const auto& resource = tracker_.resource();
  const auto& version = tracker_.position().version();
  if (resource.plural.empty())
    return ask(question::resource, discovery_call(*order_));
  if (!must_list_ && now_ms < watched_ms_ + watch_pause_ms)
    return sleep_until{watched_ms_ + watch_pause_ms};
  if (tracker_.selects_namespaces() && !knows_namespaces_)
    return ask(question::namespaces, namespaces_call(*order_));
  if (must_list_) {
    auto only_metadata = order_->pattern.form == event_form::reference
                         || (version.empty() && !order_->sends_existing);
    return ask(question::page, list_call(*order_, resource, page_,
                                         page_objects_, only_metadata));
  }
  if (!knows_version_)
    return ask(question::version, version_call(*order_, resource, version));
  watched_ms_ = now_ms;
  knows_namespaces_ = false;
  knows_version_ = false;
  return ask(question::changes, watch_call(*order_, resource, version));
}

source_step watch_reader::ask(question asked, http_call call) {
  close();
  asked_ = asked;
  items_ = asked == question::changes ? change_reader() : list_reader();
  return host_request{std::move(call)};
}

/// Drops the answer, and ignores the rest of it.
void watch_reader::close() {
  is_open_ = false;
  reply_ = {};
  items_ = list_reader();
}

void watch_reader::take(host_answer answer) {
  auto* reply = std::get_if<http_reply>(&answer);
  EVENTD_ASSERT(reply);
  if (tracker_.in_doubt()) {
    lookup_ = std::move(*reply);
    return;
  }
  if (std::exchange(is_open_, !reply->is_last))
    reply_.body += reply->body;
  else
    reply_ = std::move(*reply);
  if (asked_ == question::changes && reply_.status == 200)
    is_at_work_ = true;
  has_update_ = true;
}

/// Proxies cut idle connections, so the reader resumes a watch that was cut. If
/// the server itself is down, the next call fails.
bool watch_reader::recover(const failure& why, int64_t) {
  if (tracker_.in_doubt()) {
    // The answer about an object that is gone is never large.
    if (why == ec::payload_too_large)
      tracker_.settle(/*exists=*/true);
    return why == ec::payload_too_large;
  }
  if (asked_ != question::changes || !is_open_ || reply_.status != 200)
    return false;
  stalls_ = items_.bytes() > 0 ? stalls_ + 1 : 0;
  close();
  return stalls_ < watch_stalls_max;
}

// -- answers ------------------------------------------------------------------

void watch_reader::read() {
  if (reply_.status != 200) {
    if (is_open_ && reply_.body.size() < refusal_bytes_max)
      return;
    read_refusal(reply_);
    close();
  } else if (asked_ == question::changes) {
    read_changes();
  } else if (asked_ == question::resource) {
    read_resource();
  } else {
    read_list();
  }
}

void watch_reader::read_refusal(const http_reply& reply) {
  auto has_version = asked_ == question::changes || asked_ == question::version
                     || !page_.empty();
  if (has_version && is_version_lost(reply))
    return begin_list_again();
  const auto& version = order_->pattern.api_version;
  if (asked_ == question::resource && reply.status == 404)
    failed_ = {"ResourceNotFound", "there is no " + version + " at "
                                     + order_->access.api.url
                                     + quoted_reason(reply.body)};
  else if (asked_ == question::resource)
    failed_ = refusal(*order_, "get", "the kinds of " + version, reply);
  else if (asked_ == question::namespaces)
    failed_ = refusal(*order_, "list", "namespaces", reply);
  else
    failed_ = refusal(*order_, asked_ == question::changes ? "watch" : "list",
                      name_in_roles(*order_, tracker_.resource()), reply);
}

void watch_reader::read_resource() {
  if (reply_.body.size() > answer_bytes_max)
    return fail("AnswerTooLarge", "answers with more than 8 MiB at once");
  if (is_open_)
    return;
  auto found = find_resource(*order_, reply_.body);
  if (found)
    tracker_.set_resource(std::move(*found));
  else
    failed_ = {found.error() == ec::not_found ? "ResourceNotFound"
                                              : "ResourceNotSupported",
               found.error().detail};
}

void watch_reader::read_lookup(const http_reply& reply) {
  if (reply.status == 404) // The whole kind is gone.
    return tracker_.settle(/*exists=*/false);
  if (reply.status != 200) {
    failed_ = refusal(*order_, "list",
                      name_in_roles(*order_, tracker_.resource()), reply);
    return;
  }
  auto found = list_reader();
  found.add(reply.body);
  if (auto list = found.frame(); !list)
    return fail("AnswerNotUnderstood",
                "sent a list that cannot be read: " + list.error().detail);
  auto uid = string_at(*tracker_.in_doubt(), "metadata.uid");
  tracker_.settle(std::ranges::any_of(found.items(), [&](const auto& x) {
    return string_at(x.value, "metadata.uid") == uid;
  }));
}

// -- a list -------------------------------------------------------------------

/// This repeats no events, because the position knows how far the list was
/// read.
void watch_reader::begin_list_again() {
  must_list_ = true;
  page_.clear();
}

void watch_reader::read_list() {
  auto piece = std::exchange(reply_.body, {});
  if (asked_ == question::page && page_objects_ > 1
      && items_.bytes() + piece.size() > answer_bytes_max) {
    page_objects_ = std::max(page_objects_ / 8, size_t{1});
    return close();
  }
  items_.add(piece);
  if (is_open_)
    return;
  auto list = items_.frame();
  if (!list)
    return fail("AnswerNotUnderstood",
                "sent a list that cannot be read: " + list.error().detail);
  if (asked_ == question::namespaces) {
    tracker_.set_namespaces(items_.items());
    knows_namespaces_ = true;
  } else if (asked_ == question::page) {
    read_page(*list);
  } else {
    // Some servers, such as eventd, do not refuse a future version.
    must_list_ = is_later_version(tracker_.position().version(),
                                  string_at(*list, "metadata.resourceVersion"));
    knows_version_ = true;
  }
}

void watch_reader::read_page(const json::object& list) {
  if (page_.empty()) {
    std::string version{string_at(list, "metadata.resourceVersion")};
    if (version.empty())
      return fail("AnswerNotUnderstood", "sent a list without a version");
    tracker_.begin_list(version);
  }
  tracker_.take_page(items_.items());
  page_ = string_at(list, "metadata.continue");
  if (!page_.empty() && !tracker_.position().has_enough())
    return tracker_.flush();
  tracker_.end_list();
  page_.clear();
  must_list_ = false;
  knows_version_ = true;
}

// -- a watch ------------------------------------------------------------------

void watch_reader::read_changes() {
  auto text = std::exchange(reply_.body, {});
  std::string_view rest{text};
  // A change may end the watch, or need a lookup first.
  while (!rest.empty() && reply_.status == 200 && !tracker_.in_doubt()) {
    auto end = rest.find('\n');
    items_.add(rest.substr(0, end));
    rest.remove_prefix(end == rest.npos ? rest.size() : end + 1);
    if (end != rest.npos && items_.bytes() > 0)
      read_change();
  }
  tracker_.flush();
  if (tracker_.in_doubt()) {
    reply_.body = rest;
    has_update_ = true;
  }
}

void watch_reader::read_change() {
  stalls_ = 0;
  auto line = std::exchange(items_, change_reader());
  auto frame = line.frame();
  if (!frame || line.items().empty())
    return warn("a change of the kind " + order_->pattern.kind
                + " was skipped: it is not JSON with a type and an object");
  const auto& item = line.items().front();
  auto type = string_at(*frame, "type");
  auto change = change_of_watch(type);
  if (type == "ERROR") {
    auto status = static_cast<int32_t>(number_at(item.value, "code"));
    read_refusal({status, {}, json::serialize(item.value), true});
    close();
  } else if (!change) {
    tracker_.take_bookmark(item.value);
  } else if (tracker_.meets_namespace(item.value)) {
    // The reader asks for the namespaces, and the next watch repeats the
    // change.
    watched_ms_ = 0;
    close();
  } else {
    tracker_.take_change(*change, item);
  }
}

void watch_reader::fail(std::string reason, const std::string& message) {
  failed_ = {std::move(reason), order_->access.api.url + ' ' + message};
}

} // namespace eventd::actors
