// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/arrival_reader.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/base/text/parsing.hpp"
#include "actors/source/file/file_name.hpp"
#include "actors/source/file/problem_list.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// If none of these has changed, the file is still the same.
struct file_state {
  uint64_t size = 0;
  int64_t changed_ms = 0;
  uint64_t inode = 0;

  friend bool operator==(const file_state&, const file_state&) = default;
};

/// A file whose event was sent.
struct sent_file {
  file_state state;
  std::string digest; ///< The first digits of its SHA-256.
};

/// A file that may still grow.
struct new_file {
  file_state state;
  int64_t due_ms = 0; ///< When it counts as complete.
};

constexpr size_t digest_digits = 16;

/// How often to ask whether an upload is still open for writing.
constexpr int64_t upload_retry_ms = 1'000;

/// Returns a mark such as "5120 1767323045678 131 0f3a5c7e9b1d2f40".
std::string mark_text(const sent_file& sent) {
  return std::to_string(sent.state.size) + ' '
         + std::to_string(sent.state.changed_ms) + ' '
         + std::to_string(sent.state.inode) + ' ' + sent.digest;
}

/// Returns none if the mark was written in the mode Lines.
std::optional<sent_file> sent_file_of(std::string_view mark) {
  auto words = split_at(mark, " ");
  if (words.size() != 4)
    return {};
  auto size = parse_number(words[0]);
  auto changed = parse_number(words[1]);
  auto inode = parse_number(words[2]);
  if (!size || !changed || !inode)
    return {};
  return sent_file{{*size, static_cast<int64_t>(*changed), *inode},
                   std::string{words[3]}};
}

class arrival_reader final : public source_reader {
public:
  arrival_reader(std::shared_ptr<const file_spec> spec,
                 const source_marks& marks)
    : spec_(std::move(spec)) {
    for (const auto& [name, mark] : marks) {
      if (auto sent = sent_file_of(mark))
        sent_.emplace(from_url_part(name), std::move(*sent));
      else
        made_.marks[name] = "";
    }
  }

  source_step next(int64_t now_ms) override {
    if (auto listing = std::exchange(listing_, {}))
      update(*listing, now_ms);
    if (auto piece = std::exchange(piece_, {}))
      add(std::move(*piece), now_ms);
    if (due_.empty())
      find_due(now_ms);
    if (due_.empty() ? !made_.events.empty() || !made_.marks.empty()
                     : is_full()) {
      bytes_ = 0;
      return std::exchange(made_, {});
    }
    if (!due_.empty())
      return read_file{spec_->directory + '/' + due_.back(), 0, content_bytes(),
                       true};
    auto wait_ms = folder_wait_ms;
    for (const auto& [name, file] : new_)
      wait_ms = std::min(wait_ms, std::max<int64_t>(file.due_ms - now_ms, 0));
    return await_change{spec_->directory, wait_ms, seen_};
  }

  void take(host_answer answer) override {
    if (auto* listing = std::get_if<folder_listing>(&answer))
      listing_ = std::move(*listing);
    else if (auto* piece = std::get_if<file_piece>(&answer))
      piece_ = std::move(*piece);
  }

  std::string note() const override {
    auto text = problems_.text();
    return text + uploads_.text(note_bytes_max - text.size());
  }

  std::string obstacle() const override { return problems_.obstacle(); }

private:
  void update(const folder_listing& listing, int64_t now_ms) {
    seen_ = listing.version;
    problems_.update(listing, spec_->pattern);
    uploads_.forget_missing(listing);
    auto old_new = std::exchange(new_, {});
    auto old_sent = std::exchange(sent_, {});
    for (const auto& file : listing.files) {
      if (!matches(spec_->pattern, file.name))
        continue;
      file_state state{file.size, file.changed_ms, file.inode};
      auto sent = old_sent.extract(file.name);
      auto is_sent = !sent.empty() && sent.mapped().state == state;
      if (!sent.empty())
        sent_.insert(std::move(sent));
      if (is_sent)
        continue;
      auto known = old_new.extract(file.name);
      if (!known.empty() && known.mapped().state == state)
        new_.insert(std::move(known));
      else
        new_[file.name] = {state, now_ms + spec_->settle_ms};
    }
    for (const auto& [name, file] : old_sent) {
      if (listing.refused.contains(name))
        sent_.emplace(name, file); // It may become readable again.
      else
        made_.marks[to_url_part(name)] = "";
    }
  }

  /// Puts the complete files into `due_`, the oldest last.
  void find_due(int64_t now_ms) {
    for (const auto& [name, file] : new_)
      if (file.due_ms <= now_ms)
        due_.push_back(name);
    std::ranges::sort(due_, std::greater{}, [&](const std::string& name) {
      return std::tuple{new_.at(name).state.changed_ms, name};
    });
  }

  /// Returns how many bytes of the next file go into its event.
  uint64_t content_bytes() const {
    auto size = new_.at(due_.back()).state.size;
    return spec_->content && size <= file_content_max ? size : 0;
  }

  bool is_full() const {
    return made_.events.size() == emitted_events_max
           || (bytes_ > 0 && bytes_ + content_bytes() > emitted_bytes_max);
  }

  /// Makes the event of the file that was read, if it has not changed since.
  void add(file_piece piece, int64_t now_ms) {
    auto name = std::move(due_.back());
    due_.pop_back();
    auto& file = new_.at(name);
    problems_.set(name, piece.problem);
    auto is_open = piece.writers == file_writers::some;
    uploads_.set(name, is_open ? "it is still open for writing" : "");
    if (!piece.problem.empty() || is_open) {
      file.due_ms = now_ms + (is_open ? upload_retry_ms : problems_.retry_ms());
      return;
    }
    file_state state{piece.size, piece.changed_ms, piece.inode};
    if (state != file.state) {
      file = {state, now_ms + spec_->settle_ms};
      return;
    }
    new_.erase(name);
    sent_file sent{state, piece.sha256.substr(0, digest_digits)};
    auto& before = sent_[name];
    // Some file systems change inodes, so a new inode alone is not a new file.
    auto is_same = before.digest == sent.digest
                   && before.state.size == state.size
                   && before.state.changed_ms == state.changed_ms;
    before = std::move(sent);
    made_.marks[to_url_part(name)] = mark_text(before);
    if (!is_same)
      made_.events.push_back(event_of(name, std::move(piece)));
  }

  source_event event_of(const std::string& name, file_piece piece) {
    source_event event;
    auto size = std::to_string(piece.size);
    auto time = to_rfc3339(piece.changed_ms);
    event.id = short_digest({spec_->uid, name, size, time, piece.sha256});
    event.source = spec_->source;
    event.type = arrival_event_type;
    event.attributes = {{"subject", shown_name(name)},
                        {"time", time},
                        {"filesize", size},
                        {"sha256", std::move(piece.sha256)},
                        {"dataref", file_url(spec_->directory + '/' + name)}};
    if (spec_->content && piece.size <= file_content_max) {
      event.attributes.emplace_back("datacontenttype",
                                    spec_->content_type.empty()
                                      ? "application/octet-stream"
                                      : spec_->content_type);
      event.kind = data_kind::binary;
      event.data = std::move(piece.bytes);
      bytes_ += event.data.size();
    }
    return event;
  }

  std::shared_ptr<const file_spec> spec_;
  std::map<std::string, sent_file> sent_;
  std::map<std::string, new_file> new_;
  std::vector<std::string> due_; ///< Names in `new_`. The last is read next.
  problem_list problems_;
  problem_list uploads_; ///< Files that wait for their writers.
  uint64_t seen_ = 0;
  std::optional<folder_listing> listing_;
  std::optional<file_piece> piece_;
  emit_events made_; ///< The next batch.
  size_t bytes_ = 0; ///< The size of the data in `made_`.
};

} // namespace

std::unique_ptr<source_reader>
make_arrival_reader(std::shared_ptr<const file_spec> spec,
                    const source_marks& marks) {
  return std::make_unique<arrival_reader>(std::move(spec), marks);
}

} // namespace eventd::actors
