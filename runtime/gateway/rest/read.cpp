// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include <boost/asio/post.hpp>

#include "actors/base/protocol/partition.hpp"
#include "actors/channel/event_hasher.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/base/threads/io_loop.hpp"
#include "runtime/gateway/bus/channel_follower.hpp"
#include "runtime/gateway/bus/event_search.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "runtime/gateway/bus/read_ahead.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/event_stream.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/moved_read.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"

/// GET …/events: reads as one page, as lines or as server-sent events. A
/// reader holds one piece of text in memory. The node formats the next piece
/// only after it has sent that one.
namespace eventd::runtime {

namespace {

/// A page ends after this many pieces of the log, even if a filter has left it
/// empty. `Eventd-Next-Offset` says where to continue.
constexpr size_t filtered_pieces_max = 256;

/// A search that has taken this long sends its results so far. A reader that
/// has asked for progress gets it at the same interval.
constexpr int64_t progress_interval_ms = 1'000;
constexpr int64_t page_ms_max = 10'000;

/// A search for the last matches fails with `ec::timeout` after this time.
constexpr int64_t last_search_ms_max = 25'000;

/// A stream whose client keeps up prefetches pieces of this size. Each piece
/// costs three wakeups of threads, so larger ones are cheaper.
constexpr uint64_t streamed_piece_bytes = 2 * limits::read_chunk_bytes_max;

/// After formatting this much, a read lets other requests use the I/O thread.
constexpr size_t turn_bytes = size_t{64} << 10;

/// Sizes the text in advance. Growing it for each event would copy it often.
size_t estimated_text_bytes(const actors::read_result& read) {
  constexpr size_t added_bytes = 192; // Punctuation, version, offset and time.
  size_t bytes = 0;
  for (const auto& batch : read.batches)
    bytes += batch.records().size() + added_bytes * batch.size();
  return bytes;
}

/// A wait at a CHANNEL, which may outlast its reader.
struct event_wait {
  explicit event_wait(net::io_context& context) : changed(context) {}

  task<> run(io_worker& worker, std::string channel, log_offset next,
             int64_t wait_ms) {
    end = co_await find_owner<log_offset>(
      [&] { return worker.bus().wait_for_events(channel, next, wait_ms); });
    is_over = true;
    if (is_abandoned)
      worker.shared().abandoned_waits.give_back(1);
    changed.notify();
  }

  wakeup changed;
  result<log_offset> end;
  bool is_over = false;
  bool has_client_left = false;
  bool is_abandoned = false;
};

/// One read in progress.
class read_job {
public:
  read_job(http_session& session, read_format format, read_query query)
    : session_(session), bus_(session.bus()), format_(format),
      query_(std::move(query)), channel_(session.request().key),
      resumes_(format == read_format::sse
               && !session.header("last-event-id").empty()) {}

  task<> run();

private:
  task<result<found_log>> find_log();
  task<result<void>> check_reader(const found_log& log);
  result<void> check_start(const actors::channel_status& status) const;
  task<result<void>> resolve();
  task<result<uint64_t>> skip_to_last(const found_log& log, uint32_t count);
  std::optional<actors::read_request> request_at(log_offset from,
                                                 uint64_t left) const;
  std::optional<actors::read_request>
  request_after(const actors::read_result& piece) const;
  void stay_ahead();
  bool needs_reservation(size_t bytes) const;
  task<result<bool>> next_piece();
  task<result<bool>> retry_with_memory(size_t bytes);
  task<> take_all(const actors::read_result& read);
  task<bool> take_matches(const actors::read_result& read);
  bool take(const event_batch& batch);
  task<result<void>> fill_page();
  task<result<bool>> wait_for_more(int64_t wait_ms);
  task<> answer_page();
  task<> stream_lines();
  task<> stream_events();
  void tell_place(std::string& out, log_offset next);
  task<> fail(const failure& why);
  void add_headers(std::string& out);
  std::string closing_fields() const;
  void tell_progress();
  void conclude_names();

  bool is_full() const { return left_ == 0 || next_ >= stop_; }

  http_session& session_;
  bus& bus_;
  const read_format format_;
  const read_query query_;
  actors::paced_filter filter_{query_.filter};
  const std::shared_ptr<const actors::event_lookup> lookup_
    = actors::lookup_of(query_.filter);
  const bool is_exact_ = format_ != read_format::sse
                         && prefers(session_.header_list("prefer"), "exact");
  const bool tells_progress_
    = format_ != read_format::batch
      && prefers(session_.header_list("prefer"), "progress");
  read_account account_;
  uint64_t told_errors_ = 0;
  int64_t told_ms_ = bus_.now_ms();
  std::string channel_; ///< As `found_log::key`.
  std::optional<uint32_t> partition_;
  uint32_t moved_to_ = 0; ///< As in `found_log`.
  std::shared_ptr<actors::read_index> index_;
  std::optional<read_ahead> log_; ///< Set by `resolve`.
  incarnation epoch_;
  log_offset earliest_;
  log_offset end_;
  std::optional<log_offset> enough_; ///< No piece begins here or later.
  log_offset next_;                  ///< First offset not yet in the answer.
  log_offset stop_{~uint64_t{0}};
  uint64_t left_ = ~uint64_t{0}; ///< Events that may still be sent.
  std::string text_;
  std::shared_ptr<event_wait> wait_;
  log_offset told_;           ///< An EventSource would resume here.
  bool has_all_last_ = false; ///< As many match as `last` asks for.
  bool is_costly_ = false;    ///< The filter has needed a job.
  bool lacks_memory_ = false; ///< The wait for memory has failed.
  bool known_ = false;        ///< The channel's status is known.
  bool resumes_;              ///< An EventSource has sent its last id.
};

/// The newest events of a channel that has moved are in its engine.
task<result<found_log>> read_job::find_log() {
  auto is_newest = query_.last && !query_.to && !query_.epoch
                   && query_.from.what != position::kind::offset;
  return bus_.find_start(
    channel_, query_.partition,
    is_newest ? position{position::kind::latest} : query_.from, query_.epoch);
}

task<result<void>> read_job::check_reader(const found_log& log) {
  auto knows_seal = prefers(session_.header_list("prefer"), "sealed");
  if (knows_seal || !log.partition || !is_read_of_old_client(query_, format_))
    co_return check_reader_of(log, query_, format_, knows_seal);
  failure why{ec::invalid_request,
              "the channel has moved into an engine, and this read would miss "
              "its older events: upgrade the client to 0.14 or newer, or read "
              "partition=sealed first and send Prefer: sealed"};
  co_return co_await check_nothing_sealed(bus_, channel_, query_.from, why);
}

result<void> read_job::check_start(const actors::channel_status& status) const {
  if (next_ < earliest_)
    return failure{ec::offset_trimmed,
                   "the events before the earliest offset are gone",
                   earliest_.value};
  if (next_ > end_) {
    auto why = beyond_the_end(next_, end_);
    if (status.is_sealed)
      why.detail
        += ", where the channel moved; later events are in its partitions";
    return why;
  }
  // An empty answer would look like a channel in which nothing happens.
  if (status.is_sealed && next_ == end_ && !query_.to
      && format_ != read_format::sse
      && query_.partition != actors::sealed_partition)
    return actors::end_of_sealed_log(end_, status.partitions);
  return {};
}

task<result<void>> read_job::resolve() {
  EVENTD_CO_ASSIGN(auto log, co_await find_log());
  EVENTD_CO_TRY(co_await check_reader(log));
  const auto& status = log.status;
  channel_ = log.key;
  partition_ = log.partition;
  index_ = log.index;
  log_.emplace(bus_, channel_, index_);
  moved_to_ = log.moved_to;
  epoch_ = status.info.epoch;
  earliest_ = status.earliest;
  end_ = status.end;
  // Far from the leader, a read would never catch up with steady publishers.
  // The status of an engine's log may be old, so such a read continues.
  if (query_.wait_ms == 0 && format_ != read_format::sse && !partition_)
    enough_ = end_;
  known_ = true;
  auto begin = query_.from;
  if (resumes_ && status.info.in_memory && *query_.epoch != epoch_.value) {
    // The old log was lost with the memory of a node. Start over, because an
    // EventSource never reconnects after a 410.
    begin = {position::kind::earliest, 0};
    resumes_ = false;
  } else if (query_.epoch && *query_.epoch != epoch_.value)
    co_return failure{ec::epoch_mismatch,
                      "the channel was created again or restored from a "
                      "backup, or the position is of another channel; its "
                      "epoch is "
                        + std::to_string(epoch_.value),
                      "epoch"};
  EVENTD_CO_ASSIGN(auto from,
                   co_await bus_.find_offset(channel_, status, begin));
  next_ = from;
  EVENTD_CO_TRY(check_start(status));
  account_.removed
    = removed_from_range(begin, next_, earliest_, status.removed_until_ms);
  account_.memory_since = memory_since(begin, status.info);
  if (query_.to) {
    EVENTD_CO_ASSIGN(auto to,
                     co_await bus_.find_offset(channel_, status, *query_.to));
    EVENTD_CO_TRY(check_end(to, end_));
    stop_ = to;
    if (query_.to->what == position::kind::offset)
      account_.removed = std::min(account_.removed, stop_.value);
  }
  if (query_.limit)
    left_ = *query_.limit;
  else if (format_ == read_format::batch)
    left_ = 1'000 + query_.last.value_or(0);
  if (!query_.last)
    co_return result<void>{};
  EVENTD_CO_ASSIGN(auto found, co_await skip_to_last(log, *query_.last));
  if (found == *query_.last || moved_to_ == 0 || !partition_ || query_.epoch)
    co_return result<void>{};
  auto why = actors::needs_partition(moved_to_);
  why.detail = "the channel has moved, and the last events may lie on both "
               "sides of that: name the partition sealed or 0";
  std::string whole{actors::whole_name(channel_)};
  co_return co_await check_nothing_sealed(bus_, whole, query_.from, why);
}

/// Returns the number of matches that it has found.
task<result<uint64_t>> read_job::skip_to_last(const found_log& log,
                                              uint32_t count) {
  // Events that come meanwhile would make the answer longer than was asked.
  if (query_.wait_ms == 0 && format_ != read_format::sse)
    stop_ = std::min(stop_, end_);
  auto end = std::min(stop_, end_);
  if (next_ >= end)
    co_return uint64_t{0};
  auto deadline_ms = bus_.now_ms() + last_search_ms_max;
  event_search search{
    bus_, [this, deadline_ms] { return bus_.now_ms() >= deadline_ms; }};
  const auto* filter = query_.filter.takes_all() ? nullptr : &query_.filter;
  EVENTD_CO_ASSIGN(
    auto found, co_await search.last_matching(log, next_, end, filter, count));
  // Otherwise the read passes the whole range, and so reports filter errors.
  has_all_last_ = found.count == count;
  if (has_all_last_ || !found.account.has_filter_failed())
    next_ = found.first;
  account_.names.seen = std::move(found.account.names.seen);
  if (has_all_last_)
    account_ = {};
  co_return found.count;
}

/// Returns none if the read ends there.
/// @param left how many events may still be sent
std::optional<actors::read_request> read_job::request_at(log_offset from,
                                                         uint64_t left) const {
  if (left == 0 || from >= stop_ || (enough_ && from >= *enough_))
    return {};
  auto events_max
    = std::min<uint64_t>({query_.filter.takes_all() ? left : stop_.value,
                          stop_ - from, limits::read_events_max});
  return actors::read_request{.from = from,
                              .events_max = static_cast<uint32_t>(events_max),
                              .bytes_max = limits::read_chunk_bytes_max,
                              .lookup = lookup_,
                              .lookup_end = stop_};
}

/// Returns the request that will follow this piece, if that is known already.
std::optional<actors::read_request>
read_job::request_after(const actors::read_result& piece) const {
  if (!query_.filter.takes_all() || format_ == read_format::sse
      || piece.next <= next_ || piece.next >= piece.end)
    return {};
  auto left = left_;
  for (const auto& batch : piece.batches)
    left -= std::min<uint64_t>(left, batch.size());
  return request_at(piece.next, left);
}

/// Prefetches more for a plain replay. An engine plans its own reads.
void read_job::stay_ahead() {
  if (partition_ || query_.limit || !query_.filter.takes_all())
    return;
  log_->stay_ahead([this](log_offset from) {
    auto request = wait_ ? std::nullopt : request_at(from, left_);
    if (request)
      request->bytes_max = streamed_piece_bytes;
    return request;
  });
}

/// Whether the text may only grow to this size if the node has the memory.
bool read_job::needs_reservation(size_t bytes) const {
  // Live readers have reserved nothing, and all wake at once. With a filter,
  // they usually keep little of a piece.
  auto is_live = wait_ || next_ >= end_;
  auto free_bytes = is_live && query_.filter.takes_all()
                      ? small_answer_bytes_max
                      : usual_answer_bytes;
  return text_.size() > small_answer_bytes_max || bytes > free_bytes;
}

/// Reads one more piece into `text_`, and returns whether there was one.
task<result<bool>> read_job::next_piece() {
  lacks_memory_ = false;
  auto request = request_at(next_, left_);
  if (!request)
    co_return false;
  auto page = co_await log_->read(std::move(*request));
  EVENTD_CO_TRY(check_same_log(page, epoch_, partition_));
  if (!page) {
    // Retention ran between the lookup and the read, so "earliest" advances.
    if (page.error() == ec::offset_trimmed && page.error().offset
        && query_.from.what == position::kind::earliest && next_ == earliest_) {
      earliest_ = next_ = log_offset{*page.error().offset};
      account_.removed = next_.value;
      if (enough_)
        enough_ = std::max(*enough_, next_ + 1);
      co_return co_await next_piece();
    }
    co_return page.error();
  }
  if (auto bytes = text_.size() + estimated_text_bytes(*page) / 3 * 4;
      needs_reservation(bytes) && !session_.try_reserve_answer(bytes)) {
    page->batches.clear();
    co_return co_await retry_with_memory(bytes);
  }
  if (auto following = request_after(*page))
    co_await log_->prefetch(std::move(*following));
  auto moved = page->next > next_;
  auto [first, left] = std::pair{next_, left_};
  auto is_taken = true;
  if (query_.filter.takes_all())
    co_await take_all(*page);
  else
    is_taken = co_await take_matches(*page);
  if (!is_taken)
    co_return failure{ec::overloaded, "too many costly filters are waiting"};
  if (left_ > 0) // The rest of the piece has only holes.
    next_ = std::max(next_, std::min(page->next, stop_));
  // Without a filter or an engine, only an erase leaves a hole.
  if (query_.filter.takes_all() && !partition_)
    account_.erased += (next_ - first) - (left - left_);
  earliest_ = page->earliest;
  end_ = page->end;
  co_return moved;
}

/// Ends the page if it is not empty. Otherwise it waits for memory. It holds
/// none meanwhile, so that two readers cannot block each other.
task<result<bool>> read_job::retry_with_memory(size_t bytes) {
  if (!text_.empty() && text_ != "[")
    co_return false;
  session_.release_answer();
  if (auto ok = co_await session_.reserve_answer(bytes); !ok) {
    lacks_memory_ = true;
    co_return ok.error();
  }
  co_return co_await next_piece();
}

task<> read_job::take_all(const actors::read_result& read) {
  text_.reserve(text_.size() + estimated_text_bytes(read));
  auto turn_end = text_.size() + turn_bytes;
  for (const auto& batch : read.batches) {
    auto step = batch.size() * turn_bytes / (batch.records().size() + 1) + 1;
    for (size_t i = 0; i < batch.size() && !is_full(); i += step) {
      if (text_.size() >= turn_end) {
        count_long_work();
        co_await net::post(bus_.context(), frameless);
        turn_end = text_.size() + turn_bytes;
      }
      take(batch.slice(i, std::min(i + step, batch.size())));
    }
  }
}

/// Returns false if the filter needs a job, and there is no room for one.
task<bool> read_job::take_matches(const actors::read_result& read) {
  filter_.begin_turn();
  for (const auto& batch : read.batches) {
    while (!take(batch)) {
      is_costly_ = true;
      auto has_run = co_await bus_.run_filter(filter_, read, next_);
      if (!has_run)
        co_return false;
    }
  }
  co_return true;
}

/// Returns false if it has stopped at an event that needs a job.
bool read_job::take(const event_batch& batch) {
  if (query_.filter.takes_all() && batch.end_offset() <= stop_
      && batch.size() <= left_) {
    append_events(text_, format_, batch, epoch_, partition_, is_exact_);
    left_ -= batch.size();
    told_ = next_ = batch.end_offset();
    return true;
  }
  for (size_t i = std::max(next_, batch.first_offset) - batch.first_offset;
       i < batch.size() && left_ > 0 && batch.first_offset + i < stop_; ++i) {
    auto verdict = filter_.verdict(batch[i], batch.first_offset + i);
    if (!verdict)
      return false;
    next_ = batch.first_offset + i;
    auto matches = *verdict == actors::filter_verdict::match;
    // A reader that resumes after this event must know all errors before it.
    if (matches && told_errors_ < account_.filter_errors)
      tell_progress();
    if (*verdict == actors::filter_verdict::error)
      account_.count_error(filter_, batch[i], next_);
    next_ = next_ + 1;
    if (!matches)
      continue;
    append_events(text_, format_, batch.slice(i, i + 1), epoch_, partition_,
                  is_exact_);
    --left_;
    told_ = next_;
  }
  return true;
}

void read_job::tell_progress() {
  if (!tells_progress_ || query_.filter.takes_all())
    return;
  told_ms_ = bus_.now_ms();
  search_progress progress{next_.value, account_};
  progress.account.names.add({.seen = filter_.names().seen});
  progress.account.filter_errors
    -= std::exchange(told_errors_, account_.filter_errors);
  if (format_ == read_format::sse)
    append_sse(text_, id_before(epoch_, next_), "progress", progress.json());
  else
    text_ += progress.json() + '\n';
}

/// At the end of its range, reports the names that no event has had. A read
/// that waits gets only a few events, which prove little.
void read_job::conclude_names() {
  const auto& names = filter_.names();
  if (names.misses < (query_.wait_ms > 0 ? actors::live_misses_min : 1)
      || left_ == 0 || has_all_last_ || next_ < std::min(stop_, end_))
    return;
  account_.names.add(names);
  if (!account_.names.absent().empty())
    tell_progress();
}

/// Tells an EventSource where to resume, without giving it an event.
void read_job::tell_place(std::string& out, log_offset next) {
  append_start(out, id_before(epoch_, next),
               !session_.header("sec-fetch-mode").empty());
}

/// Reads until the page is full, or until it reaches the end or the limit.
task<result<void>> read_job::fill_page() {
  bool any = false;
  auto is_filtered = !query_.filter.takes_all();
  auto tells_progress = is_filtered && format_ != read_format::batch;
  auto end_ms
    = bus_.now_ms() + (tells_progress ? progress_interval_ms : page_ms_max);
  for (size_t i = 0;
       i < filtered_pieces_max && text_.size() < limits::read_bytes_max; ++i) {
    auto more = co_await next_piece();
    if (!more) {
      // Keeps the events read so far. The next request gets the error.
      if (any)
        break;
      co_return more.error();
    }
    if (!*more || !session_.may_extend_answer(text_.size())
        || (is_costly_ && session_.has_client_left())
        || ((is_filtered || text_.size() > 1) && bus_.now_ms() >= end_ms))
      break;
    any = true;
    // If a large page grew in steps, the heap would keep each smaller buffer.
    constexpr auto quarter = limits::read_bytes_max / 4;
    if (text_.size() >= quarter && !is_full() && next_ < end_)
      text_.reserve(limits::read_bytes_max + quarter);
  }
  tell_progress();
  co_return result<void>{};
}

/// @returns whether there is more now; false too when the client has left
task<result<bool>> read_job::wait_for_more(int64_t wait_ms) {
  session_.release_answer();
  if (!wait_) {
    wait_ = std::make_shared<event_wait>(bus_.context());
    session_.when_client_leaves([wait = wait_] {
      wait->has_client_left = true;
      wait->changed.notify();
    });
  }
  wait_->is_over = false;
  spawn(bus_.context(), wait_->run(session_.worker(), channel_, next_, wait_ms),
        wait_);
  while (!wait_->is_over) {
    if (wait_->has_client_left && session_.shared().abandoned_waits.take(1)) {
      wait_->is_abandoned = true;
      co_return false;
    }
    co_await wait_->changed.wait();
  }
  if (!wait_->end)
    co_return wait_->end.error();
  end_ = *wait_->end;
  co_return end_ > next_;
}

void read_job::add_headers(std::string& out) {
  add_header(out, "Eventd-Epoch", epoch_.value);
  add_header(out, "Eventd-Earliest-Offset", earliest_.value);
  add_header(out, "Eventd-End-Offset", end_.value);
  if (moved_to_ > 0) {
    add_header(out, "Eventd-Partition", partition_ ? "0" : "sealed");
    add_header(out, "Eventd-Partitions", uint64_t{moved_to_});
  }
  if (moved_to_ > 0 && !partition_ && format_ != read_format::sse)
    add_header(out, "Warning",
               R"(299 - ")" + actors::end_of_sealed_log(end_, moved_to_).detail
                 + '"');
  add_range_notes(out, account_, query_.filter_warning);
  if (is_exact_)
    add_header(out, "Preference-Applied", "exact");
}

/// Returns the headers that a stream can send only as trailers.
std::string read_job::closing_fields() const {
  std::string fields;
  add_header(fields, "Eventd-Next-Offset", next_.value);
  add_omissions(fields, account_);
  return fields;
}

task<> read_job::fail(const failure& why) {
  if (lacks_memory_)
    co_return co_await session_.fail_as_node(why);
  // Retention ran between the lookup and the read.
  if (why == ec::offset_trimmed && why.offset)
    earliest_ = log_offset{*why.offset};
  std::string headers;
  if (known_)
    add_headers(headers);
  co_await session_.fail(why, /*status=*/0, headers);
}

task<> read_job::answer_page() {
  conclude_names();
  if (format_ == read_format::batch)
    text_ += ']';
  auto& out = session_.begin(200);
  add_header(out, "Content-Type", media_type(format_));
  add_headers(out);
  out += closing_fields();
  return session_.finish(std::exchange(text_, {}));
}

task<> read_job::run() {
  if (auto ok = co_await resolve(); !ok) {
    if (format_ == read_format::sse && !query_.partition
        && ok.error().partitions > 1)
      co_return co_await stream_partitions(session_, ok.error().partitions);
    co_return co_await fail(ok.error());
  }
  // This also tells the reader when partitions are added.
  if (format_ == read_format::sse && moved_to_ == 1 && partition_ && !query_.to
      && !query_.last && (resumes_ || !query_.epoch))
    co_return co_await stream_partitions(session_, 1);
  if (next_ < end_)
    if (auto ok = co_await session_.reserve_answer(); !ok)
      co_return co_await session_.fail_as_node(ok.error());
  if (format_ == read_format::batch)
    text_ = "[";
  else if (format_ == read_format::sse && !resumes_)
    tell_place(text_, next_);
  auto begin = told_ = next_;
  if (auto ok = co_await fill_page(); !ok)
    co_return co_await fail(ok.error());
  // A read that has found only holes still waits.
  auto reached = query_.filter.takes_all() ? told_ : next_;
  bool waits = reached == begin && query_.wait_ms > 0 && !is_full();
  if (format_ == read_format::batch) {
    if (waits) {
      auto more = co_await wait_for_more(query_.wait_ms);
      if (!more && more.error() != ec::shutting_down)
        co_return co_await fail(
          co_await explain_seal(bus_, channel_, more.error()));
      if (more && *more)
        if (auto ok = co_await fill_page(); !ok)
          co_return co_await fail(ok.error());
    }
    co_return co_await answer_page();
  }
  if (format_ == read_format::sse)
    co_return co_await stream_events();
  if (is_full() || (next_ >= end_ && query_.wait_ms == 0))
    co_return co_await answer_page();
  co_await stream_lines();
}

/// Sends each piece before it reads the next.
task<> read_job::stream_lines() {
  auto& out = session_.begin(200);
  add_header(out, "Content-Type", media_type(format_));
  add_headers(out);
  if (session_.speaks_chunked())
    add_header(out, "Trailer",
               query_.filter.takes_all()
                 ? "Eventd-Next-Offset, Eventd-Erased"
                 : "Eventd-Next-Offset, Eventd-Filter-Errors, "
                   "Eventd-Filter-Error, Eventd-Filter-Absent");
  if (!co_await session_.begin_stream())
    co_return;
  stay_ahead();
  result<bool> more = true;
  std::string trailer;
  while (more && *more) {
    auto is_empty = text_.empty();
    auto writing = session_.write_owned(std::exchange(text_, {}));
    if (!co_await std::move(writing))
      co_return;
    trailer = closing_fields();
    // A filter may skip events for hours, and an engine may give none. Then no
    // write would ever fail.
    if (is_empty && (partition_ || !query_.filter.takes_all())
        && session_.has_client_left())
      co_return;
    // Live readers all wake at once, and share the few events that are new.
    if (!wait_ && !is_full() && next_ < end_)
      if (auto ok = co_await session_.reserve_answer(); !ok)
        co_return session_.cut_answer();
    more = co_await next_piece();
    if (!more && lacks_memory_)
      co_return session_.cut_answer();
    if (more && *more
        && (told_errors_ < account_.filter_errors
            || bus_.now_ms() >= told_ms_ + progress_interval_ms))
      tell_progress();
    if (!more && more.error() == ec::overloaded) {
      co_await sleep_ms(actors::filter_retry_ms);
      more = true;
    }
    if (more && !*more && !is_full() && query_.wait_ms > 0)
      more = co_await wait_for_more(query_.wait_ms);
  }
  if (more && !query_.filter.takes_all()) {
    tell_progress();
    conclude_names();
    trailer = closing_fields();
    auto writing = session_.write_owned(std::exchange(text_, {}));
    if (!co_await std::move(writing))
      co_return;
  }
  if (more || more.error() == ec::shutting_down)
    co_await session_.end_stream(trailer);
  else
    session_.close(); // Lines cannot carry an error, so the end is left out.
}

/// Sends the first page, and then follows the channel with all live readers.
task<> read_job::stream_events() {
  event_stream out{session_};
  channel_follower follower{bus_, channel_, query_.filter};
  follower.take_over({channel_, epoch_, next_, partition_, index_}, stop_,
                     told_ != next_, end_);
  const auto& next = follower.place().next;
  auto epoch = std::to_string(epoch_.value) + ':';
  follower.on_event = [&](feed_page& page, size_t i) {
    append_sse(out.text, epoch + std::to_string(next.value), /*name=*/{},
               page.json(i));
    if (--left_ == 0)
      follower.end();
  };
  // Events that the filter has skipped may be gone when the reader reconnects.
  auto tell_errors = [&] {
    if (auto account = follower.take_account(); tells_progress_)
      append_omissions(out.text, id_before(epoch_, next),
                       {next.value, account});
  };
  follower.on_skipped = [&] {
    tell_place(out.text, next);
    tell_errors();
  };
  follower.on_idle = [&] { out.ping(); };
  std::string headers;
  add_headers(headers);
  co_await out.begin(headers);
  out.text = std::move(text_);
  if (tells_progress_ && account_.erased > 0)
    append_omissions(out.text, id_before(epoch_, next),
                     {next.value, {.erased = account_.erased}});
  if (out.text.empty())
    session_.release_answer();
  else
    out.flush();
  result<void> done;
  // A client that has closed only its half still gets the stored events.
  session_.when_client_leaves([&] { follower.end_at(end_); });
  if (left_ > 0)
    done = co_await follower.run_until_failure(out);
  session_.when_client_leaves({});
  if (left_ > 0)
    tell_errors();
  if (!done)
    done = co_await explain_seal(bus_, channel_, done.error());
  if (!done && done.error().reason == actors::log_has_moved
      && done.error().partitions > 0 && !query_.partition) {
    tell_place(out.text, next);
    co_return co_await stream_after_move(session_, out, done.error(), left_);
  }
  std::string trailer;
  if (done || done.error() == ec::shutting_down)
    add_header(trailer, "Eventd-Next-Offset", next.value);
  else
    append_stream_error(out.text, done.error(), http_status(done.error().code));
  co_await out.end(trailer);
}

} // namespace

task<> handle_read(http_session& session) {
  auto format = negotiate_read(session.header("accept"));
  if (!format)
    co_return co_await session.fail(format.error(), 406);
  auto query = parse_read_query(session.request().query);
  if (!query)
    co_return co_await session.fail(query.error());
  auto last_id = session.header("last-event-id");
  if (*format == read_format::sse && !last_id.empty()) {
    // If it lists several partitions, `stream_partitions` reads the others.
    auto id = parse_event_id(
      query->partition ? last_id : last_id.substr(0, last_id.find(',')));
    if (!id)
      co_return co_await session.fail({ec::invalid_request,
                                       "Last-Event-ID must be epoch:offset",
                                       "last-event-id"});
    query->from = {position::kind::offset, id->next};
    query->epoch = id->epoch;
    query->last.reset(); // An EventSource reconnects with the same URL.
  }
  read_job job{session, *format, std::move(*query)};
  co_await job.run();
}

} // namespace eventd::runtime
