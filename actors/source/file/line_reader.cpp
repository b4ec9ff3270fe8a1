// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/line_reader.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/source/file/file_name.hpp"
#include "actors/source/file/line_text.hpp"
#include "actors/source/file/log_copies.hpp"
#include "actors/source/file/log_files.hpp"
#include "actors/source/file/problem_list.hpp"
#include "storage/codec/crc32c.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Up to the first size, each read checks that all bytes read so far are
/// unchanged. Up to the second size, a read checks that only if the file has
/// not been checked yet, or has not grown.
constexpr uint64_t always_compared_bytes = uint64_t{64} << 10;
constexpr uint64_t doubt_compared_bytes = uint64_t{64} << 20;

/// How often a reader that is behind lists its folder, to release files.
constexpr int64_t busy_listing_ms = 1'000;

/// How often the reader checks a file that may be an incomplete copy.
constexpr int64_t copy_retry_ms = 500;

/// The most marks of other files that are stored with the events of a log.
constexpr size_t marks_with_events_max = 100;

class line_reader final : public source_reader {
public:
  line_reader(std::shared_ptr<const file_spec> spec, const source_marks& marks)
    : spec_(std::move(spec)), logs_(spec_, marks) {}

  source_step next(int64_t now_ms) override {
    if (auto listing = std::exchange(listing_, {}))
      update(*listing, now_ms);
    if (auto piece = std::exchange(answer_, {}))
      open(std::move(*piece), now_ms);
    if (piece_)
      if (auto step = take_lines(); !step.events.empty())
        return step;
    if (log_)
      return read();
    for (auto& loss : logs_.forget_lost(now_ms))
      warn(std::move(loss));
    if (logs_.needs_listing())
      return list(/*is_urgent=*/true, now_ms);
    auto* due = logs_.next(now_ms);
    // A new log is stored before its lines are sent. Otherwise a restart would
    // not find it again, if it is rotated while the sink is down.
    auto can_wait = due && (due->at.offset > 0 || !due->is_wanted);
    if (logs_.changed_marks() > (can_wait ? marks_with_events_max : 0))
      return emit_events{{}, logs_.take_marks()};
    if (!due || now_ms - listed_ms_ >= busy_listing_ms)
      return list(due != nullptr, now_ms);
    log_ = due;
    if (due->at.offset == 0)
      trials_ = copies_.trials(*due, logs_.originals_of(*due), now_ms);
    return read();
  }

  void take(host_answer answer) override {
    if (auto* listing = std::get_if<folder_listing>(&answer))
      listing_ = std::move(*listing);
    else if (auto* piece = std::get_if<file_piece>(&answer))
      answer_ = std::move(*piece);
  }

  std::string note() const override {
    auto text = not_open_ == 0 ? std::string{}
                               : std::to_string(not_open_)
                                   + " logs are not kept open, because the "
                                     "limit of open files is too low\n";
    text += problems_.text(note_bytes_max - text.size());
    return text + skipped_.text(note_bytes_max - text.size());
  }

  std::string obstacle() const override {
    return logs_.is_partial()
             ? "'" + spec_->directory
                 + "' cannot be listed; only the files that are open are read"
             : problems_.obstacle();
  }

private:
  await_change list(bool is_urgent, int64_t now_ms) {
    return {spec_->directory,
            is_urgent ? 0
                      : std::max<int64_t>(logs_.next_ms(now_ms) - now_ms, 0),
            is_urgent ? 0 : seen_, spec_->pattern, logs_.finished(now_ms)};
  }

  void update(const folder_listing& listing, int64_t now_ms) {
    seen_ = listing.version;
    listed_ms_ = now_ms;
    not_open_ = listing.not_open;
    problems_.update(listing, spec_->pattern);
    skipped_.forget_missing(listing);
    logs_.update(listing, now_ms);
  }

  /// Asks for the next piece of the log, and for checksums. They show whether
  /// the file begins with the bytes already read from it or from its original.
  read_file read() {
    const auto& file = log_->file;
    const auto& at = trials_.empty() ? log_->at : trials_.back().at;
    read_file request;
    request.path
      = file.path.empty() ? spec_->directory + '/' + file.name : file.path;
    request.device = file.device;
    request.inode = file.inode;
    if (!trials_.empty() && !trials_.back().is_head_compared) {
      request.prefixes = {trials_.back().original->at.head_bytes()};
      return request;
    }
    request.prefixes = {at.head_bytes()};
    request.offset = at.offset - at.tail_bytes();
    request.bytes_max = log_piece_bytes;
    auto has_doubt = !log_->is_checked || log_->version.first == at.offset;
    if (!trials_.empty() || !at.has_sums
        || at.offset
             <= (has_doubt ? doubt_compared_bytes : always_compared_bytes))
      request.prefixes.push_back(at.offset);
    return request;
  }

  /// True if the file of this piece begins with the bytes that `at` describes.
  static bool fits(const log_position& at, const file_piece& piece) {
    auto tail = std::string_view{piece.bytes}.substr(0, at.tail_bytes());
    return tail.size() == at.tail_bytes() && storage::crc32c(tail) == at.tail
           && (!at.has_sums
               || (piece.sums.front() == at.head
                   && (piece.sums.size() < 2 || piece.sums[1] == at.whole)));
  }

  void open(file_piece piece, int64_t now_ms) {
    auto& log = *log_;
    read_ms_ = now_ms;
    if (log.is_wanted)
      problems_.set(log.file.name, piece.problem);
    // The name may belong to another file by now. The next listing shows that.
    if (!piece.problem.empty() || piece.inode != log.file.inode)
      return leave_file(now_ms + problems_.retry_ms());
    if (file_version now{piece.size, piece.changed_ms}; now != log.version) {
      log.version = now;
      log.grown_ms = now_ms;
      if (!trials_.empty() && trials_.back().needs_quiet)
        return leave_file(/*retry_ms=*/0);
    }
    if (!trials_.empty())
      return trials_.back().is_head_compared ? compare(std::move(piece))
                                             : compare_head(piece, now_ms);
    if (!fits(log.at, piece)) {
      logs_.start_over(log, now_ms);
      return leave_file(/*retry_ms=*/0);
    }
    if (log.at.offset == 0 && (!log.is_wanted || is_compressed(piece.bytes)))
      return skip();
    begin(std::move(piece));
  }

  /// Ends the work on this file for now.
  void leave_file(int64_t retry_ms) {
    log_->retry_ms = retry_ms;
    log_ = nullptr;
    trials_.clear();
    piece_.reset();
  }

  void skip() {
    if (log_->is_wanted)
      skipped_.set(log_->file.name, "it is compressed, and is not read");
    log_->looked = log_->version;
    log_->is_done = true;
    leave_file(/*retry_ms=*/0);
  }

  /// Begins the next trial. Unless the file waits, `log_` is read again.
  void compare_head(const file_piece& piece, int64_t now_ms) {
    auto& trial = trials_.back();
    trial.is_head_compared = true;
    if (!may_begin_as(*log_, piece.sums.front(), trial, now_ms)) {
      trials_.pop_back();
    } else if (trial.is_early) {
      auto* original = trial.original;
      leave_file(now_ms + copy_retry_ms);
      // Read the original now. If it was emptied, its copy need not wait, and
      // the lines stay in order.
      if (original->looked != original->version && now_ms >= original->retry_ms)
        log_ = original;
    }
  }

  /// Ends the trial. If it fails, `log_` is read again.
  void compare(file_piece piece) {
    auto trial = std::move(trials_.back());
    trials_.pop_back();
    auto& at = trial.at;
    if (trial.is_short ? !fits_short(at, piece) : !fits(at, piece))
      return;
    trials_.clear();
    // A backup may be written again and again. The reader needs it only once
    // its original is emptied.
    if (auto& original = *trial.original;
        !log_->is_wanted && original.is_listed()
        && log_->version.first <= original.version.first) {
      original.is_copied = true;
      return skip();
    }
    auto rest = std::string_view{piece.bytes};
    at.tail = storage::crc32c(rest.substr(0, at.tail_bytes()));
    at.has_sums = false; // `begin` takes them from the piece.
    adopt(*trial.original, std::move(at));
    begin(std::move(piece));
    // The copy's incomplete last line was already sent from the original.
    if (trial.is_short && has_rest())
      move_on(piece_->bytes.size(), /*line=*/"");
  }

  bool fits_short(const log_position& at, const file_piece& piece) const {
    return piece.bytes.size() >= at.tail_bytes() && piece.sums[1] == at.whole
           && split_lines(text_of(piece, at, at.tail_bytes())).lines.empty();
  }

  /// Continues in this file where reading of the original has stopped.
  void adopt(log_file& original, log_position at) {
    auto& log = *log_;
    // Two files that can both grow must not produce the same ids.
    if (!original.is_lost || original.is_copied)
      at.stamp = stamp_of(at.stamp);
    log.at = std::move(at);
    log.is_wanted = true;
    log.is_older = log.file.name != original.file.name;
    original.is_copied = true;
    if (!original.is_listed())
      original.is_done = true; // Its incomplete line is in the copy.
  }

  std::string stamp_of(std::string_view first) const {
    return short_digest({spec_->uid, std::to_string(log_->file.inode),
                         std::to_string(log_->file.born_ms), log_->past,
                         first});
  }

  void begin(file_piece piece) {
    auto& at = log_->at;
    log_->is_checked = true;
    log_->found_in = 0; // From now on, it replaces no other log.
    if (!std::exchange(at.has_sums, true)) {
      at.head = piece.sums.front();
      at.whole = piece.sums.back();
      logs_.note(*log_);
    }
    const auto& file = log_->file;
    subject_ = shown_name(file.link.empty() ? file.name : file.link);
    at_ = at.tail_bytes();
    begin_ = at.offset - at_;
    piece_ = std::move(piece);
  }

  bool has_rest() const { return piece_->hole_end >= piece_->size; }

  /// @param used how many bytes of the piece lie before `at`
  text_piece text_of(const file_piece& piece, const log_position& at,
                     size_t used) const {
    text_piece text;
    text.bytes = piece.bytes;
    text.at = used;
    text.is_file_begin = at.offset == used;
    text.has_rest = piece.hole_end >= piece.size;
    text.mark = at.mark;
    text.encoding = spec_->encoding;
    text.is_json = is_json_type(spec_->content_type);
    text.lines_max = emitted_events_max;
    text.bytes_max = emitted_bytes_max;
    return text;
  }

  /// Returns the next events of the piece, or none if it has no more lines.
  emit_events take_lines() {
    auto& log = *log_;
    auto text = text_of(*piece_, log.at, at_);
    // The sink may have been slow, so use the time when the piece was read.
    text.is_last = has_rest() && logs_.is_settled(log, read_ms_);
    auto found = split_lines(text);
    log.at.mark = found.mark;
    emit_events step;
    auto time = to_rfc3339(read_ms_);
    for (auto& line : found.lines) {
      move_on(line.end, line.data);
      copies_.remember(log.key, log.at.offset, log.at.whole);
      step.events.push_back(event_of(std::move(line), time));
    }
    // The stamp comes from the first line, not from a byte-order mark alone.
    if (log.at.offset > 0 || found.end > size_of(found.mark))
      move_on(found.end, /*line=*/"");
    if (step.events.empty())
      finish(found.has_half, text.is_last);
    else
      step.marks = take_marks();
    return step;
  }

  /// Moves the position to this index of the piece.
  void move_on(size_t end, std::string_view line) {
    if (end == at_)
      return;
    auto& at = log_->at;
    if (at.offset == 0)
      at.stamp = stamp_of(line);
    at.advance(std::string_view{piece_->bytes}.substr(0, end), end - at_);
    at_ = end;
    has_moved_ = true;
  }

  void note_position() {
    if (!std::exchange(has_moved_, false))
      return;
    log_->is_copied = false;
    logs_.note(*log_);
  }

  source_marks take_marks() {
    note_position();
    return logs_.take_marks();
  }

  source_event event_of(text_line line, const std::string& time) const {
    const auto& type = spec_->content_type;
    source_event event;
    event.id = log_->at.stamp + '-' + std::to_string(begin_ + line.begin);
    event.source = spec_->source;
    event.type = line_event_type;
    event.attributes
      = {{"subject", subject_},
         {"time", time},
         {"datacontenttype", type.empty() ? "text/plain" : type}};
    if (line.goes_on)
      event.attributes.emplace_back("continued", "true");
    event.kind
      = line.is_text && type.empty() ? data_kind::text : data_kind::binary;
    event.data = std::move(line.data);
    return event;
  }

  /// Called when the piece has no more lines.
  void finish(bool has_half, bool is_last) {
    auto& log = *log_;
    if (has_rest()) {
      log.looked = log.version;
      log.has_half = has_half;
      log.is_done = !has_half || is_last;
    } else if (at_ == piece_->bytes.size() && at_ >= log_tail_bytes
               && piece_->bytes.find_first_not_of('\0', at_ - log_tail_bytes)
                    == std::string::npos) {
      // More NUL bytes change no sum. The offset stays even, for UTF-16.
      log.at.offset += (piece_->hole_end - log.at.offset) / 2 * 2;
    }
    skipped_.set(log.file.name, has_half && is_last
                                  ? "its last line is not complete yet"
                                  : "");
    note_position();
    leave_file(/*retry_ms=*/0);
  }

  std::shared_ptr<const file_spec> spec_;
  log_files logs_;
  log_copies copies_;
  problem_list problems_;
  problem_list skipped_; ///< Files with data that the reader does not send.
  size_t not_open_ = 0;
  uint64_t seen_ = 0;
  int64_t listed_ms_ = 0;
  std::optional<folder_listing> listing_;
  std::optional<file_piece> answer_;

  // These describe the file that is being read.
  log_file* log_ = nullptr;        ///< Null between two files.
  std::vector<copy_trial> trials_; ///< For a new file. The last is next.
  std::optional<file_piece> piece_;
  int64_t read_ms_ = 0;
  std::string subject_;
  uint64_t begin_ = 0;     ///< The offset of the piece in the file.
  size_t at_ = 0;          ///< Where the next line begins in the piece.
  bool has_moved_ = false; ///< The marks do not have the position yet.
};

} // namespace

std::unique_ptr<source_reader>
make_line_reader(std::shared_ptr<const file_spec> spec,
                 const source_marks& marks) {
  return std::make_unique<line_reader>(std::move(spec), marks);
}

} // namespace eventd::actors
