// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/position.hpp"

#include <utility>

#include "storage/model/words.hpp"

// A reader has these marks:
//   READER        "VERSION TIME", and " ?" if it does not know all objects
//   READER/KEY    uid of a known object
//   READER list   "VERSION KEY": how far it has read an unfinished list

namespace eventd::actors {

namespace {

/// Earlier than the version of any object.
constexpr std::string_view rewound_version = "0";

} // namespace

bool is_later_version(std::string_view a, std::string_view b) {
  return a.size() != b.size() ? a.size() > b.size() : a > b;
}

bool watch_position::owns(std::string_view reader, std::string_view mark) {
  if (!mark.starts_with(reader))
    return false;
  mark.remove_prefix(reader.size());
  return mark.empty() || mark.front() == '/' || mark == " list";
}

// -- names --------------------------------------------------------------------

void watch_position::object_names::put(const seen_object& object) {
  if (!is_complete)
    return;
  drop(object.key);
  if (!has_room(object)) {
    *this = {};
    return;
  }
  bytes += object.key.size() + object.uid.size();
  uids.emplace(object.key, object.uid);
}

void watch_position::object_names::drop(std::string_view key) {
  auto found = uids.find(key);
  if (found == uids.end())
    return;
  bytes -= found->first.size() + found->second.size();
  uids.erase(found);
}

/// Replaces the known objects, and updates the marks that differ.
void watch_position::know(object_names now) {
  for (const auto& [key, uid] : known_.uids)
    if (!now.uids.contains(key))
      marks_[reader_ + '/' + key] = "";
  for (const auto& [key, uid] : now.uids)
    if (auto was = known_.uids.find(key);
        was == known_.uids.end() || was->second != uid)
      marks_[reader_ + '/' + key] = uid;
  known_ = std::move(now);
}

void watch_position::learn(const seen_object& object) {
  auto known = known_.uids.find(object.key);
  if (!known_.is_complete
      || (known != known_.uids.end() && known->second == object.uid))
    return;
  if (!known_.has_room(object))
    return know({});
  known_.put(object);
  marks_[reader_ + '/' + object.key] = object.uid;
}

// -- the position -------------------------------------------------------------

watch_position::watch_position(std::string reader, bool needs_names,
                               const source_marks& marks)
  : reader_(std::move(reader)), needs_names_(needs_names) {
  if (auto own = marks.find(reader_); own != marks.end()) {
    std::string_view text{own->second};
    version_ = take_word(text);
    time_ms_ = static_cast<int64_t>(parse_number(take_word(text)).value_or(0));
    known_.is_complete = needs_names && text.empty();
  }
  auto list = mark_value(marks, reader_ + " list");
  passed_version_ = take_word(list);
  passed_key_ = list;
  auto prefix = reader_ + '/';
  for (auto x = marks.lower_bound(prefix);
       x != marks.end() && x->first.starts_with(prefix); ++x)
    known_.put({x->first.substr(prefix.size()), x->second, {}, 0});
}

bool watch_position::needs_list() const {
  return version_.empty() || version_ == rewound_version;
}

void watch_position::rewind() {
  version_ = rewound_version;
  mark_version();
  passed_key_.clear();
  drop_mark(reader_ + " list");
}

void watch_position::ignore(const seen_object& object) {
  auto known = known_.uids.find(object.key);
  if (known != known_.uids.end() && known->second == object.uid)
    drop(object);
}

void watch_position::mark_version() {
  marks_[reader_] = version_ + ' ' + std::to_string(time_ms_)
                    + (needs_names_ && !known_.is_complete ? " ?" : "");
}

// -- a list -------------------------------------------------------------------

void watch_position::begin_list() {
  found_ = {};
  found_.is_complete = needs_names_;
}

watch_position::difference
watch_position::compare(const seen_object& object) const {
  const auto& told
    = object.key <= passed_key_ && is_later_version(passed_version_, version_)
        ? passed_version_
        : version_;
  auto known = known_.uids.find(object.key);
  auto is_other = known != known_.uids.end() && known->second != object.uid;
  // If the cluster was created again, a new object can have an old version.
  if (!is_later_version(object.version, told)
      && !(is_other && object.key > passed_key_))
    return {};
  if (!known_.is_complete) {
    // Creation times are whole seconds.
    auto is_new = object.created_ms + 1'000 > time_ms_;
    return {is_new ? change_type::add : change_type::update, {}};
  }
  if (known == known_.uids.end())
    return {change_type::add, {}};
  if (is_other)
    return {change_type::add, known->second};
  return {change_type::update, {}};
}

void watch_position::pass(const seen_object& object,
                          const std::string& list_version) {
  found_.put(object);
  if (object.key <= passed_key_)
    return;
  passed_key_ = object.key;
  passed_version_ = list_version;
  marks_[reader_ + " list"] = passed_version_ + ' ' + passed_key_;
}

std::vector<seen_object> watch_position::gone() const {
  std::vector<seen_object> gone;
  if (found_.is_complete)
    for (const auto& [key, uid] : known_.uids)
      if (!found_.uids.contains(key))
        gone.push_back({key, uid, version_, 0});
  return gone;
}

void watch_position::drop(const seen_object& object) {
  known_.drop(object.key);
  drop_mark(reader_ + '/' + object.key);
}

void watch_position::end_list(const std::string& list_version, int64_t now_ms) {
  know(std::exchange(found_, {}));
  passed_key_.clear();
  drop_mark(reader_ + " list");
  skip_to(list_version, now_ms);
}

// -- a watch ------------------------------------------------------------------

void watch_position::take(change_type change, const seen_object& object,
                          int64_t now_ms) {
  if (change == change_type::remove)
    drop(object);
  else
    learn(object);
  skip_to(object.version, now_ms);
}

void watch_position::skip_to(const std::string& version, int64_t now_ms) {
  if (version.empty())
    return; // Without a version, the watch would start from scratch.
  version_ = version;
  time_ms_ = now_ms;
  mark_version();
}

} // namespace eventd::actors
