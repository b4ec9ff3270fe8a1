// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/watch_lane.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/assert.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Between the begins of two watches, in case the server ends each at once.
constexpr int64_t watch_pause_ms = 1'000;

/// How old the stored position gets while nothing happens. Kubernetes remembers
/// changes for 5 minutes at least.
constexpr int64_t unstored_ms_max = 4 * 60'000;

/// What is read of a refusal.
constexpr size_t refusal_bytes_max = size_t{64} << 10;

std::optional<change_type> change_of_watch(std::string_view type) {
  if (type == "ADDED")
    return change_type::add;
  if (type == "MODIFIED")
    return change_type::update;
  if (type == "DELETED")
    return change_type::remove;
  return {};
}

} // namespace

watch_lane::watch_lane(std::shared_ptr<const watch_order> order,
                       const source_marks& marks, int64_t now_ms)
  : order_(std::move(order)),
    position_(order_->lane, order_->pattern.form != event_form::story, marks),
    stored_ms_(now_ms), must_list_(position_.version().empty()) {}

// -- what to do ---------------------------------------------------------------

source_step watch_lane::next(int64_t now_ms) {
  now_ms_ = now_ms;
  if (std::exchange(has_news_, false))
    read();
  if (auto portion = portions_.take()) {
    stored_ms_ = now_ms;
    return std::move(*portion);
  }
  if (failed_)
    return *failed_;
  if (is_open_)
    return outside_request{
      next_piece{asked_ == question::changes ? watch_wait_ms : answer_wait_ms}};
  return ask_next();
}

source_step watch_lane::ask_next() {
  if (resource_.plural.empty())
    return ask(question::resource, discovery_call(*order_));
  if (is_selective() && !knows_namespaces_)
    return ask(question::namespaces, namespaces_call(*order_));
  if (must_list_) {
    if (page_.empty())
      position_.begin_list();
    auto only_metadata
      = order_->pattern.form == event_form::reference
        || (position_.version().empty() && !order_->tells_existing);
    return ask(question::page, list_call(*order_, resource_, page_,
                                         page_objects_, only_metadata));
  }
  if (now_ms_ < watched_ms_ + watch_pause_ms)
    return sleep_until{watched_ms_ + watch_pause_ms};
  watched_ms_ = now_ms_;
  return ask(question::changes,
             watch_call(*order_, resource_, position_.version()));
}

source_step watch_lane::ask(question what, http_call call) {
  forget_question();
  asked_ = what;
  return outside_request{std::move(call)};
}

/// Whatever else comes of the answer is of no interest.
void watch_lane::forget_question() {
  is_open_ = false;
  text_.clear();
}

void watch_lane::take(outside_answer answer) {
  auto* reply = std::get_if<http_reply>(&answer);
  EVENTD_ASSERT(reply);
  if (!is_open_)
    status_ = reply->status;
  is_open_ = !reply->is_last;
  is_at_work_ = is_at_work_ || (asked_ == question::changes && status_ == 200);
  text_ += reply->body;
  has_news_ = true;
}

// -- what came ----------------------------------------------------------------

void watch_lane::read() {
  if (status_ != 200) {
    if (is_open_ && text_.size() < refusal_bytes_max)
      return;
    auto body = parse_document(text_);
    read_refusal(status_, body ? *body : json::object{});
    return forget_question();
  }
  if (asked_ == question::changes)
    return read_changes();
  if (text_.size() > answer_bytes_max) {
    forget_question();
    if (asked_ == question::page && page_objects_ > 1)
      page_objects_ = std::max(page_objects_ / 8, size_t{1});
    else
      fail("AnswerTooLarge", "answers with more than 8 MiB at once");
    return;
  }
  if (is_open_)
    return;
  if (asked_ == question::resource)
    read_resource();
  else if (asked_ == question::namespaces)
    read_namespaces();
  else
    read_page();
  text_.clear();
}

void watch_lane::read_refusal(int32_t status, const json::object& body) {
  auto has_version = asked_ == question::changes || !page_.empty();
  if (has_version && is_version_lost(status, body))
    return begin_list_again();
  const auto& version = order_->pattern.api_version;
  if (asked_ == question::resource)
    failed_
      = status == 404
          ? give_up{"ResourceNotFound",
                    "there is no " + version + " at " + order_->access.api.url}
          : refusal(*order_, "get", "the kinds of " + version, status, body);
  else if (asked_ == question::namespaces)
    failed_ = refusal(*order_, "list", "namespaces", status, body);
  else
    failed_ = refusal(*order_, asked_ == question::page ? "list" : "watch",
                      resource_.plural
                        + (version.find('/') == version.npos
                             ? ""
                             : '.' + version.substr(0, version.find('/'))),
                      status, body);
}

void watch_lane::read_resource() {
  auto found = find_resource(*order_, text_);
  if (found)
    resource_ = std::move(*found);
  else
    failed_ = {found.error() == ec::not_found ? "ResourceNotFound"
                                              : "ResourceNotSupported",
               found.error().detail};
}

void watch_lane::read_namespaces() {
  auto list = parse_document(text_);
  if (!list)
    return fail("AnswerNotUnderstood", list.error().detail);
  for (auto& x : namespaces_)
    x.second = false;
  const auto* items = find_path(*list, "items");
  if (items && items->is_array())
    for (const auto& x : items->get_array())
      if (const auto* item = x.if_object())
        namespaces_[std::string{string_at(*item, "metadata.name")}] = true;
  knows_namespaces_ = true;
}

// -- a list -------------------------------------------------------------------

/// What is told already stays told: the position knows how far the list was
/// read.
void watch_lane::begin_list_again() {
  must_list_ = true;
  page_.clear();
}

void watch_lane::read_page() {
  auto list = parse_document(text_);
  if (!list)
    return fail("AnswerNotUnderstood", list.error().detail);
  if (page_.empty()) {
    list_version_ = string_at(*list, "metadata.resourceVersion");
    if (list_version_.empty())
      return fail("AnswerNotUnderstood", "has a list without a version");
    // Another cluster, or one that was restored from a backup.
    if (is_later_version(position_.version(), list_version_))
      position_.forget();
  }
  const auto* items = find_path(*list, "items");
  if (items && items->is_array())
    for (const auto& x : items->get_array())
      if (const auto* item = x.if_object())
        read_item(*item);
  page_ = string_at(*list, "metadata.continue");
  if (page_.empty() || position_.has_enough())
    end_list();
  else
    portions_.end(position_);
}

void watch_lane::read_item(const json::object& item) {
  if (!is_wanted(item))
    return;
  auto x = seen(item);
  auto pass = [&] { position_.pass(x, list_version_); };
  if (position_.version().empty() && !order_->tells_existing)
    return pass();
  auto news = position_.compare(x);
  if (!news.replaced.empty())
    tell_gone({x.key, news.replaced, position_.version(), 0}, [] {});
  if (news.change)
    tell(*news.change, item, pass);
  else
    pass();
}

void watch_lane::end_list() {
  // They can take several portions. Only the last one has the new version.
  for (const auto& x : position_.gone())
    tell_gone(x, [&] { position_.drop(x); });
  position_.end_list(list_version_, now_ms_);
  portions_.end(position_, true);
  page_.clear();
  must_list_ = false;
}

// -- a watch ------------------------------------------------------------------

void watch_lane::read_changes() {
  auto text = std::exchange(text_, {});
  std::string_view rest{text};
  auto was_open = std::exchange(is_open_, true);
  // A change can end the watch.
  for (auto end = rest.find('\n'); end != rest.npos && is_open_ && !failed_;
       end = rest.find('\n')) {
    read_change(rest.substr(0, end));
    rest.remove_prefix(end + 1);
  }
  portions_.end(position_, now_ms_ - stored_ms_ > unstored_ms_max);
  is_open_ = is_open_ && was_open;
  if (!is_open_) {
    knows_namespaces_ = false;
    return;
  }
  text_ = rest;
  if (text_.size() > answer_bytes_max)
    fail("AnswerTooLarge", "has an object of more than 8 MiB");
}

void watch_lane::read_change(std::string_view line) {
  if (line.find_first_not_of(" \r") == line.npos)
    return;
  auto read = parse_document(line);
  if (!read)
    return fail("AnswerNotUnderstood", read.error().detail);
  auto type = string_at(*read, "type");
  const auto& object = object_at(*read, "object");
  if (type == "ERROR") {
    is_open_ = false;
    auto status = static_cast<int32_t>(number_at(object, "code"));
    return read_refusal(status, object);
  }
  auto x = seen(object);
  auto change = change_of_watch(type);
  if (!change) // A bookmark.
    return position_.skip_to(x.version, now_ms_);
  std::string space{string_at(object, "metadata.namespace")};
  if (is_selective() && !namespaces_.contains(space)) {
    // It is new. The change comes again with the next watch.
    namespaces_.emplace(std::move(space), false);
    is_open_ = false;
    watched_ms_ = 0;
    return;
  }
  if (is_wanted(object))
    tell(*change, object, [&] { position_.take(*change, x, now_ms_); });
  else
    position_.skip_to(x.version, now_ms_);
}

// -- events -------------------------------------------------------------------

void watch_lane::tell(change_type change, const json::object& object,
                      const std::function<void()>& advance) {
  auto event = event_of(order_->pattern, change, object, now_ms_);
  if (event)
    portions_.prepare(*event, position_);
  advance();
  if (event)
    portions_.add(std::move(*event));
}

void watch_lane::tell_gone(const seen_object& x,
                           const std::function<void()>& advance) {
  auto slash = x.key.find('/');
  auto has_space = slash != x.key.npos;
  auto space = has_space ? x.key.substr(0, slash) : order_->namespace_name;
  json::object meta{{"name", has_space ? x.key.substr(slash + 1) : x.key},
                    {"uid", x.uid},
                    {"resourceVersion", x.version}};
  if (resource_.is_namespaced)
    meta["namespace"] = space;
  // If the namespace is not selected any more, the object may be still there.
  auto selected = namespaces_.find(space);
  if (is_selective() && (selected == namespaces_.end() || !selected->second))
    return;
  tell(change_type::remove, {{"metadata", std::move(meta)}}, advance);
}

void watch_lane::fail(std::string reason, std::string message) {
  failed_
    = {std::move(reason), order_->access.api.url + ' ' + std::move(message)};
}

bool watch_lane::is_selective() const {
  return !order_->namespace_labels.empty() && resource_.is_namespaced;
}

bool watch_lane::is_wanted(const json::object& object) const {
  if (!order_->owner.owns(object))
    return false;
  if (!is_selective())
    return true;
  auto found = namespaces_.find(string_at(object, "metadata.namespace"));
  return found != namespaces_.end() && found->second;
}

seen_object watch_lane::seen(const json::object& object) const {
  std::string key{string_at(object, "metadata.name")};
  if (order_->namespace_name.empty() && resource_.is_namespaced)
    key = std::string{string_at(object, "metadata.namespace")} + '/' + key;
  return {
    std::move(key), std::string{string_at(object, "metadata.uid")},
    std::string{string_at(object, "metadata.resourceVersion")},
    parse_rfc3339(string_at(object, "metadata.creationTimestamp")).value_or(0)};
}

} // namespace eventd::actors
