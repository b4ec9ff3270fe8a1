// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/nats/reader.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <boost/json/serialize.hpp>

#include "storage/model/words.hpp"

namespace eventd::runtime::engine::nats {

using actors::engine_page;

namespace {

/// How long a pull waits for messages, and then for the server to say so.
constexpr milliseconds pull_life{1'500};
constexpr milliseconds pull_grace{1'000};
constexpr size_t pull_messages_max = 4'096;

/// How long the messages of a pull should take. All requests share one
/// connection, so on a slow link, larger pulls would let the others time out.
constexpr milliseconds pull_time{500};

/// How long a page waits for more messages, if the consumer has announced some.
constexpr milliseconds page_fill_time{20};

/// How often a cursor is looked at, and how long it is kept without a read.
constexpr milliseconds cursor_tick{250};
constexpr milliseconds cursor_life{5'000};

/// How often and how long we try to get a consumer on the stream's leader.
constexpr int placement_tries = 24;
constexpr milliseconds placement_time{1'000};

/// With this many cursors in a log, a new one replaces the longest unused.
constexpr size_t kept_cursors_max = 6;
/// With this many open reads of a log, further ones fail.
constexpr size_t open_cursors_max = 64;

/// Returns the lines of a delivered message's headers as they have arrived, or
/// nothing if it cannot tell. libnats only offers them as a hash table, which
/// takes as long to build as all other work for a message. Its version 3.4
/// keeps the subject for the reply, the headers and the body in one block.
std::optional<std::string_view> header_lines_of(natsMsg* x) {
  static const bool is_known = nats_GetVersionNumber() >> 8U == 0x0304;
  if (!is_known)
    return {};
  const auto* begin = natsMsg_GetReply(x);
  std::string_view text{begin, natsMsg_GetData(x)};
  take_word(text, '\0');
  if (!text.empty() && !take_word(text, '\n').starts_with("NATS/1.0"))
    return {};
  return text;
}

/// The result points into the message.
void read_nats_headers(natsMsg* x, std::vector<field>& out) {
  out.clear();
  if (auto lines = header_lines_of(x)) {
    while (!lines->empty()) {
      auto line = take_word(*lines, '\n');
      line = line.substr(0, line.find('\r'));
      if (line.find(':') == line.npos)
        continue;
      auto name = take_word(line, ':');
      out.push_back({name, cloudevents::trimmed(line)});
    }
    return;
  }
  const char** names = nullptr;
  int count = 0;
  if (natsMsgHeader_Keys(x, &names, &count) != NATS_OK)
    return;
  for (int i = 0; i < count; ++i) {
    const char** values = nullptr;
    int size = 0;
    if (natsMsgHeader_Values(x, names[i], &values, &size) != NATS_OK)
      continue;
    for (int j = 0; j < size; ++j)
      out.push_back({names[i], values[j]});
    std::free(static_cast<void*>(values));
  }
  std::free(static_cast<void*>(names));
}

} // namespace

void reader::read(log_offset from, read_kind kind,
                  engine_handler<engine_page> then) {
  cursor_ptr x;
  cursor_ptr oldest;
  for (const auto& each : cursors_) {
    if (each->then)
      continue;
    if (each->from == from)
      x = each;
    if (!oldest || each->used < oldest->used)
      oldest = each;
  }
  if (!x) {
    auto is_for_one = kind == read_kind::one_event;
    if (oldest && !is_for_one && cursors_.size() >= kept_cursors_max)
      drop(oldest);
    if (cursors_.size() >= open_cursors_max)
      return then(
        unreachable("too many reads are waiting for the stream " + stream_));
    x = cursors_.emplace_back(std::make_shared<cursor>());
    x->from = x->next = from;
    x->is_for_one = is_for_one;
    watch(x);
  }
  x->then = std::move(then);
  x->follows = kind == read_kind::follow;
  x->used = clock::now();
  x->is_quiet = !x->follows && x->pending == 0;
  advance(x);
}

void reader::close() {
  while (!cursors_.empty()) {
    auto x = cursors_.back();
    finish(x, unreachable("the stream " + stream_ + " was closed or replaced"));
  }
}

void reader::drop(cursor_ptr x) {
  stop_consumer(*x);
  x->is_dropped = true;
  std::erase(cursors_, x);
}

void reader::watch(const cursor_ptr& x) {
  client_.after(cursor_tick, [this, self = shared_from_this(),
                              weak = std::weak_ptr{x}] {
    auto y = weak.lock();
    if (!y || y->is_dropped)
      return;
    watch(y);
    auto age = clock::now() - y->used;
    if (!y->then && age > cursor_life)
      drop(y);
    else if (!y->then || age < max_wait)
      advance(y);
    else if (y->follows && y->pull != 0 && !y->problem)
      finish(y, engine_page{{}, y->from});
    else
      finish(y, y->problem.value_or(
                  unreachable("NATS does not deliver the stream " + stream_)));
  });
}

/// Takes the next step of the open read.
void reader::advance(const cursor_ptr& x) {
  if (!x->then)
    return;
  if (x->page.size() == 0) {
    if (!x->consumer.empty() && x->pull == 0)
      pull(x);
    if (x->consumer.empty() || x->is_quiet)
      check(x);
  } else if (x->pull == 0 || x->is_due) {
    if (x->jumped_to > x->checked_to)
      return check(x);
    x->from = x->next;
    x->is_due = false;
    // The server works on the next page while the caller works on this one.
    if (!x->consumer.empty() && x->pull == 0 && x->pending > 0
        && !x->is_for_one)
      pull(x);
    finish(x, x->page.take_page(x->next));
  }
}

void reader::finish(const cursor_ptr& x, result<engine_page> outcome) {
  auto then = std::exchange(x->then, {});
  ++x->turn;
  x->used = clock::now();
  x->is_stalled = false;
  if (!outcome || x->is_for_one)
    drop(x);
  if (then)
    then(std::move(outcome));
}

// -- asking the leader --------------------------------------------------------

void reader::check(const cursor_ptr& x) {
  if (std::exchange(x->is_asking, true))
    return;
  ask_bounds([this, x, turn = x->turn,
              next = x->next](const result<actors::log_bounds>& now) {
    x->is_asking = false;
    if (x->turn != turn)
      return advance(x);
    if (!now)
      return finish(x, now.error());
    x->checked_to = next;
    on_bounds(x, *now);
  });
}

void reader::on_bounds(const cursor_ptr& x, const actors::log_bounds& now) {
  if (x->from < now.start || x->from > now.end
      || (identity_ != 0 && identity_ != now.identity))
    return finish(x, failure{ec::offset_out_of_range,
                             "the stream " + stream_ + " does not have offset "
                               + std::to_string(x->from.value),
                             now.end.value});
  auto was_quiet = std::exchange(x->is_quiet, false);
  if (x->page.size() > 0)
    advance(x);
  else if (x->from == now.end && (was_quiet || !x->follows))
    finish(x, engine_page{{}, x->from});
  else if (x->consumer.empty())
    start_consumer(x, placement_tries, clock::now() + placement_time);
  else if (x->from < now.end)
    skip_hole(x, now.end);
}

/// Finds out why the consumer is quiet before the end of the stream.
void reader::skip_hole(const cursor_ptr& x, log_offset end) {
  x->is_asking = true;
  ask(client_, "STREAM.MSG.GET", stream_,
      {{"seq", x->from.value + 1}, {"next_by_subj", ">"}}, 3,
      [this, self = shared_from_this(), x, end,
       turn = x->turn](const result<json::value>& found) {
        x->is_asking = false;
        if (x->turn != turn || x->page.size() > 0)
          return advance(x);
        if (!found && error_of(found.error()) != api_error::no_message)
          return finish(x, found.error());
        auto after = found ? number_at(*found, "/message/seq") : end.value + 1;
        if (after > x->from.value + 1) {
          x->from = x->next = log_offset{after - 1};
          return finish(x, engine_page{{}, x->from});
        }
        // The message is there. Another consumer may get a better replica.
        if (x->is_stalled)
          stop_consumer(*x);
        advance(x);
      });
}

// -- consumers ----------------------------------------------------------------

/// NATS puts a consumer on any replica, by chance. After failures, those of
/// NATS 2.9 can differ in their messages and numbers. So we prefer the leader,
/// which also gives the offsets of new events and the bounds.
void reader::start_consumer(const cursor_ptr& x, int tries,
                            clock::time_point end) {
  x->is_asking = true;
  create_consumer(
    client_, stream_,
    {{"deliver_policy", "by_start_sequence"},
     {"opt_start_seq", x->next.value + 1}},
    [this, self = shared_from_this(), x, tries,
     end](const result<json::value>& made) {
      x->is_asking = false;
      if (!made)
        return finish(x, made.error());
      auto server = text_at(*made, "/cluster/leader");
      if (!server.empty() && !leader_.empty() && server != leader_ && tries > 1
          && clock::now() < end && !x->is_dropped) {
        x->is_asking = true;
        // The next one waits, because the number of consumers may be limited.
        return ask(client_, "CONSUMER.DELETE",
                   stream_ + '.' + std::string{text_at(*made, "/name")}, {}, 5,
                   [self, x, tries, end](const result<json::value>&) {
                     if (!x->is_dropped)
                       self->start_consumer(x, tries - 1, end);
                   });
      }
      x->consumer = text_at(*made, "/name");
      if (x->is_dropped)
        return stop_consumer(*x);
      if (auto limit = number_at(*made, "/config/max_batch"); limit > 0)
        x->batch_max = limit;
      x->delivered = 0;
      x->pending = number_at(*made, "/num_pending");
      x->is_quiet = !x->follows && x->pending == 0;
      client_.listeners[stream_ + '.' + x->consumer]
        = [this, x](const delivery& got) { on_delivery(x, got); };
      advance(x);
    });
}

void reader::stop_consumer(cursor& x) {
  client_.forget(std::exchange(x.early_pull, 0));
  end_pull(x);
  x.is_stalled = false;
  if (x.consumer.empty())
    return;
  client_.listeners.erase(stream_ + '.' + x.consumer);
  delete_consumer(client_, stream_, std::exchange(x.consumer, {}));
}

void reader::pull(const cursor_ptr& x) {
  x->batch = x->is_for_one ? 1 : std::min(x->batch, x->batch_max);
  x->pull = send_pull(x);
  x->pulled_since = clock::now();
}

uint64_t reader::send_pull(const cursor_ptr& x) {
  json::object body{{"batch", x->batch},
                    {"expires", std::chrono::nanoseconds{pull_life}.count()}};
  // A single message may have any size.
  if (x->batch > 1)
    body["max_bytes"] = limits::engine_page_bytes * 3 / 2;
  request what;
  what.max_wait = pull_life + pull_grace;
  what.make
    = [subject = "$JS.API.CONSUMER.MSG.NEXT." + stream_ + '.' + x->consumer,
       text = json::serialize(body)](size_t, const char* reply_to) {
        return make_message(subject, reply_to, text);
      };
  what.on_reply
    = [this, x](size_t, const result<natsMsg*>& reply) { on_status(x, reply); };
  return client_.send(std::move(what));
}

/// The server replies to a pull that ends before its batch is full. From NATS
/// 2.10 on, it also replies to a full one. That has ended here by its count,
/// unless messages were lost.
void reader::on_status(const cursor_ptr& x, const result<natsMsg*>& reply) {
  auto said = reply ? header_of(*reply, "Description") : "";
  if (x->late_pull != 0 && said == "Batch Completed") {
    x->late_pull = 0;
    return;
  }
  if (x->early_pull != 0 || x->late_pull != 0) {
    // Nobody knows how many messages the other request will still bring.
    x->may_overlap = false;
    stop_consumer(*x);
    return advance(x);
  }
  auto is_empty = x->pulled == 0;
  end_pull(*x);
  if (reply && header_of(*reply, "Status") == "408") {
    x->is_quiet = x->is_stalled = is_empty;
    x->problem.reset();
  } else if (said.ends_with("Exceeds MaxBytes")) {
    x->batch = is_empty ? 1 : x->batch;
  } else {
    x->problem
      = reply ? unreachable("NATS has ended a consumer of the stream " + stream_
                            + (said.empty() ? "" : ": ") + std::string{said})
              : failure{ec::unreachable, reply.error().detail,
                        because{reply.error().reason}};
    // `watch` makes the next consumer, so that this cannot spin.
    return stop_consumer(*x);
  }
  advance(x);
}

void reader::end_pull(cursor& x) {
  client_.forget(std::exchange(x.late_pull, 0));
  if (x.early_pull != 0) {
    x.late_pull = std::exchange(x.pull, std::exchange(x.early_pull, 0));
    x.pulled = x.pulled_bytes = 0;
    x.pulled_since = clock::now();
    x.is_due = x.page.size() > 0;
    return;
  }
  client_.forget(std::exchange(x.pull, 0));
  if (x.pulled > 0)
    x.batch = next_batch(x);
  x.pulled = x.pulled_bytes = 0;
}

size_t reader::next_batch(const cursor& x) {
  // The next pull should end by its count. If it meets its limit of bytes
  // exactly, it ends in silence, and we would take the consumer for dead.
  auto by_size = limits::engine_page_bytes * x.pulled / x.pulled_bytes;
  auto took
    = std::max<clock::duration>(clock::now() - x.pulled_since, milliseconds{1});
  auto by_time = static_cast<size_t>(pull_time * x.pulled / took);
  // The time may be that of a round trip, or of waiting for new messages.
  if (took < pull_time || x.pending == 0)
    by_time = std::max(by_time, 2 * x.pulled);
  return std::clamp<size_t>(std::min(by_size, by_time), 1, pull_messages_max);
}

/// After a third of a pull, says whether to send the next one, so that the
/// server does not idle between them. Both must end by their count. The page
/// grows meanwhile, so this stops when nobody takes it. Several readers keep
/// the server busy anyway, and larger pages would push each other out of the
/// cache.
bool reader::should_overlap(const cursor& x) const {
  auto is_alone = std::ranges::none_of(cursors_, [&x](const cursor_ptr& y) {
    return y.get() != &x && y->pending > 0;
  });
  auto is_quick = clock::now() - x.pulled_since < pull_time / 3;
  constexpr auto third = limits::engine_page_bytes / 3;
  auto is_well_sized
    = x.pulled_bytes <= third * 9 / 8
      && (x.pulled_bytes >= third / 2
          || x.batch >= std::min(pull_messages_max, x.batch_max));
  return x.may_overlap && is_alone && is_quick
         && x.page.bytes() < limits::engine_page_bytes && x.pulled > 1
         && x.pending >= 2 * x.batch && is_well_sized;
}

void reader::on_delivery(const cursor_ptr& x, const delivery& got) {
  // A message was lost on its way, and this consumer will not repeat it.
  if (got.number != ++x->delivered)
    return stop_consumer(*x);
  x->pending = got.pending;
  x->is_quiet = x->is_stalled = false;
  x->problem.reset();
  read_nats_headers(got.message, headers_);
  message_view message{headers_, body_of(got.message)};
  auto is_first = x->page.size() == 0;
  // A replica that lags begins too early.
  if (got.sequence > x->next.value) {
    message.time_ms = static_cast<int64_t>(got.time_ns / 1'000'000);
    message.source = source_;
    message.offset = got.sequence - 1;
    x->page.add(message);
    if (message.offset > x->next.value)
      x->jumped_to = log_offset{got.sequence};
    x->next = log_offset{got.sequence};
  }
  // The server counts the subjects, too.
  x->pulled_bytes += message.body.size() + 128;
  for (const auto& each : headers_)
    x->pulled_bytes += each.name.size() + each.value.size() + 4;
  if (++x->pulled == x->batch / 3 && should_overlap(*x))
    x->early_pull = send_pull(x);
  if (x->pulled >= x->batch) {
    end_pull(*x);
    advance(x);
  } else if (is_first || got.pending == 0) {
    // Even without a pause, the messages that have arrived with it come first.
    client_.after(got.pending == 0 ? milliseconds{0} : page_fill_time,
                  [this, self = shared_from_this(), weak = std::weak_ptr{x},
                   from = x->from] {
                    if (auto y = weak.lock(); y && y->from == from) {
                      y->is_due = y->page.size() > 0;
                      advance(y);
                    }
                  });
  }
}

} // namespace eventd::runtime::engine::nats
