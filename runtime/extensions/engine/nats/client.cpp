// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/nats/client.hpp"

#include <algorithm>
#include <charconv>
#include <future>
#include <random>
#include <utility>

#include "storage/model/words.hpp"

namespace eventd::runtime::engine::nats {

namespace {

/// The pause after no server could be reached.
constexpr milliseconds redial_pause{250};

/// How long a thread sleeps if nothing wakes it.
constexpr milliseconds idle_pause{1'000};

/// libnats passes each message through three threads. While a consumer has a
/// backlog of this many, we let messages collect, so that the threads switch
/// once for many of them.
constexpr uint64_t backlog_messages = 1'024;
constexpr std::chrono::microseconds collecting_time{500};

/// The most requests that are open. Further ones fail.
constexpr size_t open_requests_max = 65'536;

/// libnats frees messages on a thread of its own. Destroying them one by one
/// would wake that thread for each, so we collect up to this many.
constexpr size_t written_messages_max = 128;

std::string random_inbox() {
  std::random_device random;
  auto made = std::string{"_INBOX."};
  for (int i = 0; i < 16; ++i)
    made += static_cast<char>('a' + random() % 26);
  return made + '.';
}

/// Removes the first token from a subject, and returns it as a number or 0.
uint64_t take_token(std::string_view& subject) {
  auto token = take_word(subject, '.');
  uint64_t number = 0;
  std::from_chars(token.data(), token.data() + token.size(), number);
  return number;
}

/// A server does not reply to a request that it forbids.
failure silence(bool lacks_permission) {
  if (!lacks_permission)
    return unreachable("NATS does not answer in time");
  return {ec::unreachable,
          "NATS has denied a permission: eventd must publish to $JS.API.> and "
          "the channel's subject, and subscribe to _INBOX.>",
          because{"Unauthorized"}};
}

} // namespace

result<message_ptr> make_message(const std::string& subject,
                                 const char* reply_to, std::string_view body) {
  natsMsg* made = nullptr;
  if (natsMsg_Create(&made, subject.c_str(), reply_to, body.data(),
                     static_cast<int>(body.size()))
      != NATS_OK)
    return unreachable("cannot make a message for the subject " + subject);
  return message_ptr{made};
}

std::string_view body_of(natsMsg* x) {
  return {natsMsg_GetData(x), static_cast<size_t>(natsMsg_GetDataLength(x))};
}

std::string_view header_of(natsMsg* x, const char* name) {
  const char* value = nullptr;
  return natsMsgHeader_Get(x, name, &value) == NATS_OK ? value : "";
}

client::client(actors::engine_access access)
  : dialer_(std::move(access)), inbox_(random_inbox()),
    loop_([this] { run_loop(); }), sender_([this] { run_sender(); }) {}

client::~client() {
  // This goes through the loop, so that what was posted is still sent.
  post([this] {
    std::lock_guard lock{mutex_};
    stops_sender_ = true;
    wakes_sender_.notify_one();
  });
  sender_.join();
  post([this] {
    away_ = unreachable("eventd has closed its connection to NATS");
    fail_all(*away_);
    std::lock_guard lock{mutex_};
    stops_loop_ = true;
  });
  loop_.join();
}

void client::post(task work) {
  {
    std::lock_guard lock{mutex_};
    tasks_.push_back(std::move(work));
  }
  wakes_loop_.notify_one();
}

// -- the loop -----------------------------------------------------------------

void client::after(milliseconds pause, task work) {
  timers_.emplace(clock::now() + pause, std::move(work));
}

void client::run_loop() {
  for (;;) {
    std::unique_lock lock{mutex_};
    if (stops_loop_ && tasks_.empty())
      return;
    auto until = clock::now() + idle_pause;
    if (!timers_.empty())
      until = std::min(until, timers_.begin()->first);
    if (!deadlines_.empty())
      until = std::min(until, deadlines_.begin()->first);
    wakes_loop_.wait_until(
      lock, until, [this] { return !tasks_.empty() || !received_.empty(); });
    auto now = clock::now();
    auto messages = std::exchange(received_, {});
    auto tasks = std::exchange(tasks_, {});
    lock.unlock();
    for (const auto& x : messages)
      receive(x.get());
    messages.clear(); // All at once: see `written_messages_max`.
    for (auto& x : tasks)
      x();
    while (!timers_.empty() && timers_.begin()->first <= now)
      timers_.extract(timers_.begin()).mapped()();
    while (!deadlines_.empty() && deadlines_.begin()->first <= now)
      fail(deadlines_.begin()->second, silence(lacks_permission_));
  }
}

uint64_t client::send(request what) {
  auto x = std::make_shared<call>();
  auto id = x->id = ++last_id_;
  auto refusal = away_;
  if (calls_.size() >= open_requests_max
      || (!what.is_alone && what.bytes > 0
          && bytes_ + what.bytes > limits::engine_queue_bytes_max))
    refusal
      = unreachable("too many events are waiting for NATS to acknowledge them");
  if (refusal)
    what.bytes = 0;
  bytes_ += what.bytes;
  x->is_answered.resize(what.count);
  x->deadline = clock::now() + what.max_wait;
  x->what = std::move(what);
  calls_.emplace(id, x);
  deadlines_.emplace(x->deadline, id);
  if (refusal) {
    post([this, id, why = *refusal] { fail(id, why); });
    return id;
  }
  {
    std::lock_guard lock{mutex_};
    unsent_.push_back(std::move(x));
  }
  wakes_sender_.notify_one();
  return id;
}

void client::forget(uint64_t id) {
  auto found = calls_.find(id);
  if (found == calls_.end())
    return;
  bytes_ -= found->second->what.bytes;
  deadlines_.erase({found->second->deadline, id});
  calls_.erase(found);
}

void client::receive(natsMsg* x) {
  // A consumer delivers under the message's own subject. Only the subject for
  // the acknowledgement tells which consumer it is.
  const auto* reply_to = natsMsg_GetReply(x);
  std::string_view rest = reply_to != nullptr ? reply_to : "";
  if (rest.starts_with("$JS.ACK.")) {
    // The long form has a domain and an account, too.
    for (auto n = std::ranges::count(rest, '.') > 8 ? 4 : 2; n > 0; --n)
      take_token(rest);
    auto name = rest.substr(0, rest.find('.', rest.find('.') + 1));
    for (int n = 3; n > 0; --n)
      take_token(rest);
    delivery made{x, take_token(rest), take_token(rest), take_token(rest),
                  take_token(rest)};
    has_backlog_.store(made.pending >= backlog_messages,
                       std::memory_order_relaxed);
    // The copy lets a listener remove itself.
    if (auto found = listeners.find(name); found != listeners.end())
      std::function{found->second}(made);
    return;
  }
  rest = natsMsg_GetSubject(x);
  if (!rest.starts_with(inbox_))
    return;
  rest.remove_prefix(inbox_.size());
  auto id = take_token(rest);
  answer(id, take_token(rest), x);
}

void client::answer(uint64_t id, size_t index, const result<natsMsg*>& reply) {
  auto found = calls_.find(id);
  if (found == calls_.end())
    return;
  auto x = found->second;
  if (index >= x->what.count || x->is_answered[index])
    return;
  x->is_answered[index] = true;
  if (++x->answers == x->what.count)
    forget(id);
  x->what.on_reply(index, reply);
}

void client::fail(uint64_t id, const failure& why) {
  auto found = calls_.find(id);
  if (found == calls_.end())
    return;
  auto count = found->second->what.count;
  auto sent = std::max(found->second->taken.exchange(count),
                       found->second->taken_before);
  result<natsMsg*> unsent = why;
  result<natsMsg*> unknown
    = failure{ec::timeout, why.detail, because{why.reason}};
  for (size_t i = 0; i < count; ++i)
    answer(id, i, i < sent ? unknown : unsent);
}

void client::fail_all(const failure& why) {
  for (const auto& x : std::map{calls_}) // Handlers change the original.
    fail(x.first, why);
}

/// Settles the calls of a connection that has ended. The sender waits for this,
/// so that no later call overtakes them.
void client::repeat_or_fail(uint64_t connection) {
  std::vector<std::shared_ptr<call>> again;
  for (const auto& [id, x] : std::map{calls_}) {
    if (x->connection != connection)
      continue;
    if (!std::exchange(x->what.may_repeat, false)) {
      fail(id, unreachable("the connection to NATS was lost"));
      continue;
    }
    size_t first_open = 0;
    while (first_open < x->what.count && x->is_answered[first_open])
      ++first_open;
    x->taken_before = x->taken.exchange(first_open);
    again.push_back(x);
  }
  std::lock_guard lock{mutex_};
  unsent_.insert(unsent_.begin(), again.begin(), again.end());
}

// -- the sender ---------------------------------------------------------------

void client::run_sender() {
  for (uint64_t number = 1;; ++number) {
    auto began = clock::now();
    if (auto made = connect()) {
      max_payload_
        = static_cast<size_t>(natsConnection_GetMaxPayload(made->get()));
      post([this, number] {
        away_.reset();
        connection_number_ = number;
      });
      serve(std::move(*made), number);
      auto settled = std::make_shared<std::promise<void>>();
      auto done = settled->get_future();
      post([this, number, settled] {
        repeat_or_fail(number);
        settled->set_value();
      });
      done.wait();
    } else {
      post([this, why = made.error()] {
        away_ = why;
        fail_all(why);
        std::lock_guard lock{mutex_};
        std::erase_if(unsent_, [](const auto& x) { return x->taken > 0; });
      });
    }
    std::unique_lock lock{mutex_};
    if (wakes_sender_.wait_until(lock, began + redial_pause,
                                 [this] { return stops_sender_; }))
      return;
  }
}

/// Tries each server once. Requests wait meanwhile, unless it has failed
/// before.
result<connection_ptr> client::connect() {
  auto worst = unreachable("");
  for (auto left = dialer_.size(); left > 0; --left) {
    auto made = dialer_.dial();
    if (made)
      return made;
    // The order of the servers must not change what the user reads.
    const auto& why = made.error();
    if (std::pair{why.reason != "Unreachable", why.detail.size()}
        > std::pair{worst.reason != "Unreachable", worst.detail.size()})
      worst = why;
    std::lock_guard lock{mutex_};
    if (stops_sender_)
      break;
  }
  return worst;
}

void client::serve(connection_ptr connection, uint64_t number) {
  auto on_message
    = [](natsConnection*, natsSubscription* from, natsMsg* x, void* closure) {
        int more = 0;
        natsSubscription_GetPending(from, &more, nullptr);
        auto* self = static_cast<client*>(closure);
        std::unique_lock lock{self->mutex_};
        self->received_.emplace_back(x);
        // Waking the loop for each message would cost more than its work.
        auto wakes = more <= 1 || self->received_.size() % 256 == 0;
        lock.unlock();
        if (wakes)
          self->wakes_loop_.notify_one();
        if (more <= 1 && self->has_backlog_.exchange(false))
          std::this_thread::sleep_for(collecting_time);
      };
  auto on_end = [](void* closure) {
    auto* self = static_cast<client*>(closure);
    std::lock_guard lock{self->mutex_};
    self->is_subscribed_ = false;
    self->wakes_sender_.notify_one();
  };
  natsSubscription* inbox = nullptr;
  if (natsConnection_Subscribe(&inbox, connection.get(), (inbox_ + '>').c_str(),
                               on_message, this)
      != NATS_OK)
    return;
  std::unique_ptr<natsSubscription, destroyer> owner{inbox};
  // Only what we have asked for arrives, and that is bounded.
  natsSubscription_SetPendingLimits(inbox, -1, -1);
  std::unique_lock lock{mutex_};
  is_subscribed_ = true;
  lock.unlock();
  if (natsSubscription_SetOnCompleteCB(inbox, on_end, this) != NATS_OK)
    return;
  write_calls(connection.get(), number);
  dialer_.learn(connection.get());
  natsConnection_Close(connection.get());
  lock.lock();
  wakes_sender_.wait(lock, [this] { return !is_subscribed_; });
}

void client::write_calls(natsConnection* connection, uint64_t number) {
  for (;;) {
    const char* text = nullptr;
    lacks_permission_
      = natsConnection_GetLastError(connection, &text) == NATS_NOT_PERMITTED;
    std::unique_lock lock{mutex_};
    wakes_sender_.wait_for(lock, idle_pause, [this] {
      return stops_sender_ || !is_subscribed_ || !unsent_.empty();
    });
    if (!is_subscribed_ || (stops_sender_ && unsent_.empty()))
      return;
    if (unsent_.empty())
      continue;
    auto x = std::move(unsent_.front());
    unsent_.pop_front();
    lock.unlock();
    x->connection = number;
    if (!write(connection, *x))
      return;
  }
}

/// Returns whether the connection can still be used.
bool client::write(natsConnection* connection, call& x) {
  auto prefix = inbox_ + std::to_string(x.id) + '.';
  std::string reply_to;
  std::vector<message_ptr> written;
  for (auto i = x.taken++; i < x.what.count; i = x.taken++) {
    reply_to.assign(prefix).append(std::to_string(i));
    auto made = x.what.make(i, reply_to.c_str());
    // The library compares the size, with the headers, to the server's limit.
    auto status
      = made ? natsConnection_PublishMsg(connection, made->get()) : NATS_OK;
    if (status == NATS_MAX_PAYLOAD)
      made
        = failure{ec::payload_too_large,
                  "NATS takes at most "
                    + std::to_string(natsConnection_GetMaxPayload(connection))
                    + " bytes in a message, with its headers (max_payload)"};
    else if (status != NATS_OK)
      return false;
    if (!made)
      post([this, id = x.id, i, why = made.error()] { answer(id, i, why); });
    else
      written.push_back(std::move(*made));
    if (written.size() == written_messages_max)
      written.clear();
  }
  return true;
}

} // namespace eventd::runtime::engine::nats
