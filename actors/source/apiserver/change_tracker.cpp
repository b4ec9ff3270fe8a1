// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/change_tracker.hpp"

#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Even without events, the tracker stores its position after this time.
/// Kubernetes remembers changes for at least 5 minutes.
constexpr int64_t unstored_ms_max = 4 * 60'000;

} // namespace

change_tracker::change_tracker(std::shared_ptr<const watch_order> order,
                               const source_marks& marks, int64_t now_ms,
                               std::function<void(std::string)> warn)
  : order_(std::move(order)), warn_(std::move(warn)),
    position_(order_->reader,
              order_->pattern.form != event_form::kubernetes_event, marks),
    now_ms_(now_ms), stored_ms_(now_ms) {}

std::optional<emit_events> change_tracker::take_portion() {
  auto portion = portions_.take();
  if (portion)
    stored_ms_ = now_ms_;
  return portion;
}

// -- namespaces ---------------------------------------------------------------

bool change_tracker::selects_namespaces() const {
  return !order_->namespace_labels.empty() && resource_.is_namespaced;
}

void change_tracker::set_namespaces(const std::vector<json_item>& selected) {
  for (auto& x : namespaces_)
    x.second = false;
  for (const auto& x : selected)
    namespaces_[std::string{string_at(x.value, "metadata.name")}] = true;
}

bool change_tracker::meets_namespace(const json::object& object) {
  return selects_namespaces()
         && namespaces_.emplace(string_at(object, "metadata.namespace"), false)
              .second;
}

// -- a list -------------------------------------------------------------------

void change_tracker::begin_list(const std::string& version) {
  list_version_ = version;
  has_nameless_ = false;
  if (!order_->is_own_api && is_later_version(position_.version(), version)) {
    warn_(order_->access.api.url + " went back from version "
          + position_.version() + " to " + version
          + ", so it was restored or replaced: all objects of the kind "
          + order_->pattern.kind + " are compared again");
    position_.rewind();
  }
  position_.begin_list();
}

void change_tracker::take_page(const std::vector<json_item>& items) {
  for (const auto& item : items) {
    if (has_name(item))
      take_item(item);
    else
      has_nameless_ = true;
  }
}

void change_tracker::take_item(const json_item& item) {
  auto object = seen(item.value);
  if (!is_wanted(item.value))
    return position_.ignore(object);
  auto pass = [&] { position_.pass(object, list_version_); };
  if (position_.version().empty() && !order_->sends_existing)
    return pass();
  auto update = position_.compare(object);
  if (!update.replaced.empty())
    emit(change_type::remove,
         last_known({object.key, update.replaced, position_.version(), 0}),
         [] {});
  if (update.change)
    emit(*update.change, item, pass);
  else
    pass();
}

void change_tracker::end_list() {
  for (const auto& object : position_.gone()) {
    if (order_->labels.empty() && !has_nameless_)
      emit_removed(last_known(object), /*exists=*/false);
    else
      doubts_.push_back(last_known(object));
  }
  if (doubts_.empty())
    finish_list();
}

/// The removals can take several portions. Only the last has the new version.
void change_tracker::finish_list() {
  position_.end_list(std::exchange(list_version_, {}), now_ms_);
  portions_.end(position_, /*only_marks=*/true);
}

// -- a watch ------------------------------------------------------------------

void change_tracker::take_change(change_type change, const json_item& item) {
  auto object = seen(item.value);
  if (!has_name(item) || !is_wanted(item.value)) {
    position_.ignore(object);
    position_.skip_to(object.version, now_ms_);
  } else if (change != change_type::remove) {
    emit(change, item, [&] { position_.take(change, object, now_ms_); });
  } else if (order_->labels.empty()) {
    emit_removed(item, /*exists=*/false);
  } else {
    doubts_.push_back(item);
  }
}

void change_tracker::take_bookmark(const json::object& object) {
  position_.skip_to(seen(object).version, now_ms_);
}

void change_tracker::flush() {
  portions_.end(position_, now_ms_ - stored_ms_ > unstored_ms_max);
}

// -- deletions ----------------------------------------------------------------

const json::object* change_tracker::in_doubt() const {
  return doubts_.empty() ? nullptr : &doubts_.front().value;
}

void change_tracker::settle(bool exists) {
  emit_removed(doubts_.front(), exists);
  doubts_.pop_front();
  if (doubts_.empty() && !list_version_.empty())
    finish_list();
  else
    flush();
}

void change_tracker::emit_removed(const json_item& item, bool exists) {
  auto object = seen(item.value);
  auto advance = [&] {
    if (list_version_.empty())
      position_.take(change_type::remove, object, now_ms_);
    else
      position_.drop(object);
  };
  if (exists)
    advance();
  else
    emit(change_type::remove, item, advance);
}

// -- events -------------------------------------------------------------------

/// @param advance moves the position past the change
void change_tracker::emit(change_type change, const json_item& item,
                          const std::function<void()>& advance) {
  auto event = event_of(order_->pattern, change, item.value, now_ms_);
  // A reference needs no more than the key members.
  if (event && !item.problem.empty()
      && order_->pattern.form != event_form::reference) {
    warn_("a change of the " + order_->pattern.kind + ' ' + seen(item.value).key
          + " was skipped: " + item.problem);
    advance();
    portions_.end(position_, /*only_marks=*/true);
    return;
  }
  if (event)
    portions_.prepare(*event, position_);
  advance();
  if (event)
    portions_.add(std::move(*event));
}

/// Warns if the item does not say which object it is.
bool change_tracker::has_name(const json_item& item) {
  if (!string_at(item.value, "metadata.name").empty())
    return true;
  warn_("an object of the kind " + order_->pattern.kind + " was skipped: "
        + (item.problem.empty() ? "it has no name" : item.problem));
  return false;
}

bool change_tracker::is_wanted(const json::object& object) const {
  if (!order_->owner.owns(object))
    return false;
  if (!selects_namespaces())
    return true;
  auto found = namespaces_.find(string_at(object, "metadata.namespace"));
  return found != namespaces_.end() && found->second;
}

seen_object change_tracker::seen(const json::object& object) const {
  std::string key{string_at(object, "metadata.name")};
  if (order_->namespace_name.empty() && resource_.is_namespaced)
    key = std::string{string_at(object, "metadata.namespace")} + '/' + key;
  return {
    std::move(key), std::string{string_at(object, "metadata.uid")},
    std::string{string_at(object, "metadata.resourceVersion")},
    parse_rfc3339(string_at(object, "metadata.creationTimestamp")).value_or(0)};
}

/// Returns what is known of an object whose deletion the watch has missed.
json_item change_tracker::last_known(const seen_object& object) const {
  auto slash = object.key.find('/');
  auto has_space = slash != object.key.npos;
  json::object meta{
    {"name", has_space ? object.key.substr(slash + 1) : object.key},
    {"uid", object.uid},
    {"resourceVersion", object.version}};
  if (resource_.is_namespaced)
    meta["namespace"]
      = has_space ? object.key.substr(0, slash) : order_->namespace_name;
  json_item item;
  item.value["metadata"] = std::move(meta);
  return item;
}

} // namespace eventd::actors
