// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/line_lane.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "actors/source/file/file_name.hpp"
#include "actors/source/file/line_text.hpp"
#include "actors/source/file/log_files.hpp"
#include "actors/source/file/problem_list.hpp"
#include "storage/codec/crc32c.hpp"

namespace eventd::actors {

namespace {

class line_lane final : public source_lane {
public:
  line_lane(std::shared_ptr<const file_spec> spec, const source_marks& marks)
    : spec_(std::move(spec)), logs_(spec_, marks) {
    if (!spec_->encoding.empty())
      form_ = form_of_encoding(spec_->encoding).value_or(form_);
  }

  source_step next(int64_t now_ms) override {
    if (auto listing = std::exchange(listing_, {})) {
      seen_ = listing->version;
      problems_.keep(listing->files);
      logs_.update(listing->files, now_ms);
    }
    if (auto piece = std::exchange(piece_, {}))
      open(std::move(*piece), now_ms);
    if (log_)
      if (auto made = take_lines(); !made.events.empty())
        return made;
    if (seen_ > 0) // Before, nobody knows which file is which.
      log_ = logs_.next(now_ms);
    if (log_) {
      const auto& [name, log] = *log_;
      return read_file{spec_->directory + '/' + name,
                       log.offset - log.tail_bytes(), log_piece_bytes};
    }
    if (auto marks = logs_.take_marks(); !marks.empty())
      return emit_events{{}, std::move(marks)};
    return await_change{spec_->directory,
                        std::max<int64_t>(logs_.next_ms(now_ms) - now_ms, 0),
                        seen_};
  }

  void take(outside_answer answer) override {
    if (auto* listing = std::get_if<folder_listing>(&answer))
      listing_ = std::move(*listing);
    else if (auto* piece = std::get_if<file_piece>(&answer))
      piece_ = std::move(*piece);
  }

  std::string note() const override { return problems_.text(); }

private:
  /// Checks that the piece goes on where the log was left.
  void open(file_piece piece, int64_t now_ms) {
    auto& [name, log] = *log_;
    problems_.set(name, piece.problem);
    auto tail = std::string_view{piece.bytes}.substr(0, log.tail_bytes());
    if (!piece.problem.empty() || piece.inode != log.inode) {
      // Or until it is found under another name.
      log.retry_ms = now_ms + file_retry_ms;
      log_ = nullptr;
    } else if (tail.size() < log.tail_bytes()
               || storage::crc32c(tail) != log.tail) {
      logs_.start_over(*log_);
      log_ = nullptr;
    } else {
      begin(std::move(piece), now_ms);
    }
  }

  void begin(file_piece piece, int64_t now_ms) {
    auto& [name, log] = *log_;
    if (log.is == log_file::role::copy) {
      log.is = log_file::role::log;
      logs_.note(*log_);
    }
    if (piece.size != log.size)
      log.grown_ms = now_ms;
    log.size = piece.size;
    log.changed_ms = piece.changed_ms;
    at_ = log.tail_bytes();
    begin_ = log.offset - at_;
    bytes_ = std::move(piece.bytes);
    has_rest_ = begin_ + bytes_.size() >= log.size;
    is_last_ = has_rest_ && logs_.is_settled(log, now_ms);
    if (log.offset == 0) {
      log.mark = text_mark_of(bytes_);
      at_ = size_of(log.mark);
    }
    set_encoding(log.mark);
    event_ = {};
    event_.source = spec_->source;
    event_.type = line_event_type;
    event_.attributes
      = {{"subject", shown_name(name)},
         {"datacontenttype",
          spec_->content_type.empty() ? "text/plain" : spec_->content_type}};
  }

  void set_encoding(text_mark mark) {
    log_form_ = mark == text_mark::none ? form_ : line_form::one_byte;
    encoding_ = mark == text_mark::none ? spec_->encoding : "";
    if (mark == text_mark::utf16_le) {
      log_form_ = line_form::utf16_le;
      encoding_ = "UTF-16LE";
    } else if (mark == text_mark::utf16_be) {
      log_form_ = line_form::utf16_be;
      encoding_ = "UTF-16BE";
    }
  }

  /// The next events of the piece. None: it has no more.
  emit_events take_lines() {
    auto& log = log_->second;
    emit_events made;
    size_t size = 0;
    std::string_view all{bytes_};
    while (made.events.size() < emitted_events_max) {
      auto line = find_line(all.substr(at_), log_form_, is_last_);
      if (!line || (size > 0 && size + line->text > emitted_bytes_max))
        break;
      // What follows a line that was cut, or had no end yet, may be only its
      // end.
      if (line->text > 0 || begin_ + at_ == size_of(log.mark)
          || is_line_begin(all.substr(0, at_), log_form_)) {
        made.events.push_back(event_of(log, all.substr(at_, line->text)));
        size += made.events.back().data.size();
        if (line->goes_on)
          made.events.back().attributes.emplace_back("continued", "true");
      }
      at_ += line->whole;
    }
    set_place(log);
    if (made.events.empty())
      finish(log);
    else
      made.marks = logs_.take_marks();
    return made;
  }

  source_event event_of(log_file& log, std::string_view line) {
    if (log.offset == 0 && begin_ + at_ == size_of(log.mark))
      log.stamp = short_digest({spec_->uid, std::to_string(log.inode),
                                std::to_string(log.born_ms), log.past, line});
    auto made = event_;
    made.id = log.stamp + '-' + std::to_string(begin_ + at_);
    auto text = decoder_.decode(line, encoding_);
    made.kind = text && spec_->content_type.empty() ? data_kind::text
                                                    : data_kind::binary;
    if (text)
      made.data = std::move(*text);
    else
      made.data = line;
    return made;
  }

  void set_place(log_file& log) {
    if (begin_ + at_ == log.offset || log.stamp.empty())
      return;
    log.offset = begin_ + at_;
    auto tail = log.tail_bytes();
    log.tail
      = storage::crc32c(std::string_view{bytes_}.substr(at_ - tail, tail));
    logs_.note(*log_);
  }

  void finish(log_file& log) {
    if (has_rest_) {
      log.looked = log.size;
      if (is_last_)
        log.done = log.size;
    }
    bytes_ = {};
    log_ = nullptr;
  }

  std::shared_ptr<const file_spec> spec_;
  line_form form_ = line_form::one_byte; ///< Of files without a mark.
  log_files logs_;
  problem_list problems_;
  text_decoder decoder_;
  uint64_t seen_ = 0;
  std::optional<folder_listing> listing_;
  std::optional<file_piece> piece_;

  // What is being read:
  log_files::row* log_ = nullptr; ///< Null: nothing.
  std::string bytes_;             ///< Of the file, from `begin_` on.
  uint64_t begin_ = 0;
  size_t at_ = 0;         ///< Where the next line begins in `bytes_`.
  bool has_rest_ = false; ///< `bytes_` reaches to the end of the file.
  bool is_last_ = false;  ///< Nothing was added to it for long enough.
  line_form log_form_ = line_form::one_byte;
  std::string encoding_;
  source_event event_; ///< What all events of the file have in common.
};

} // namespace

std::unique_ptr<source_lane>
make_line_lane(std::shared_ptr<const file_spec> spec,
               const source_marks& marks) {
  return std::make_unique<line_lane>(std::move(spec), marks);
}

} // namespace eventd::actors
