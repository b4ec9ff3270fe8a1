// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/password_checker.hpp"

#include <algorithm>
#include <chrono>

#include "actors/base/text/token.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/access/token_file.hpp"

namespace eventd::runtime::access {

namespace {

/// Each needs 16 MiB while it works.
constexpr size_t hash_threads_max = 4;

/// A full set of results is emptied.
constexpr size_t remembered_logins_max = 32'768;

/// A login that has waited so long for its turn is refused, in time for the
/// deadline of a handshake.
constexpr std::chrono::seconds hash_wait_max{8};

/// The pause before a refusal grows with each open attempt of the address.
constexpr size_t refusal_pause_ms_min = 500;
constexpr size_t refusal_pause_step_ms = 100;
constexpr size_t refusal_pause_ms_max = 8'000;

/// New passwords from one address for one user. The pauses alone keep an
/// address with the usual limit of connections below this.
constexpr uint64_t guesses_per_s_max = 50;

double steady_seconds() {
  return std::chrono::duration<double>{
    std::chrono::steady_clock::now().time_since_epoch()}
    .count();
}

failure too_many_passwords() {
  return {ec::overloaded,
          "too many passwords are waiting to be checked; try again"};
}

/// Only the ratios between jobs matter to the pool.
constexpr size_t hash_steps = 1'000;

} // namespace

password_checker::password_checker()
  : secret_(actors::new_token()), guesses_(0, guesses_per_s_max),
    pool_(std::clamp<size_t>(usable_cores() / 2, 1, hash_threads_max)) {}

std::optional<bool> password_checker::recall(const std::string& key) {
  std::lock_guard guard{mutex_};
  if (right_.contains(key))
    return true;
  return wrong_.contains(key) ? std::optional{false} : std::nullopt;
}

std::string password_checker::key_of(const std::string& stored,
                                     const given_password& given) const {
  return digest_of(secret_ + stored + ':' + fast_hash_of(stored, given));
}

bool password_checker::remember(const std::string& key, bool is_right) {
  std::lock_guard guard{mutex_};
  auto& known = is_right ? right_ : wrong_;
  if (known.size() >= remembered_logins_max)
    known.clear();
  known.insert(key);
  return is_right;
}

/// Returns how many other attempts the group has open.
size_t password_checker::enter(const std::string& group) {
  std::lock_guard guard{mutex_};
  return open_[group]++;
}

void password_checker::leave(const std::string& group) {
  std::lock_guard guard{mutex_};
  if (--open_[group] == 0)
    open_.erase(group);
}

task<bool> password_checker::await_turn(const std::string& group,
                                        const std::atomic<bool>& is_stopping) {
  auto end = std::chrono::steady_clock::now() + hash_wait_max;
  while (!guesses_.admit(group, 0, steady_seconds())) {
    if (is_stopping || std::chrono::steady_clock::now() >= end)
      co_return false;
    co_await sleep_ms(refusal_pause_step_ms);
  }
  co_return true;
}

task<result<bool>>
password_checker::check(attempt login, const std::atomic<bool>& is_stopping) {
  using clock = std::chrono::steady_clock;
  auto user = digest_of(login.user);
  auto group = login.address + user;
  auto start = clock::now();
  if (auto has_turn = co_await await_turn(group, is_stopping); !has_turn)
    co_return too_many_passwords();
  // Unknown users share no result, or they would get quicker answers.
  auto key
    = key_of(login.stored.empty() ? user : login.stored, {login.password});
  auto verdict = recall(key);
  if (verdict == true)
    co_return true;
  // Many clients with one old password must not slow those with the new one.
  if (enter(key) == 0 && !verdict)
    guesses_.add(group, 1, steady_seconds());
  auto of_address = enter(login.address);
  auto of_user = enter(group);
  std::function<void()> work = [&] {
    verdict = recall(key); // A crowd with one password needs only one hash.
    if (!verdict && !is_stopping && clock::now() < start + hash_wait_max)
      verdict = remember(key, is_password_of(login.stored, login.password));
  };
  // The pool prefers short jobs, so other addresses and users pass a guesser.
  if (!verdict)
    co_await run_on(pool_, hash_steps * (1 + of_address) * (1 + of_user), 0,
                    work);
  std::chrono::milliseconds pause{
    std::min(refusal_pause_ms_max,
             refusal_pause_ms_min + of_address * refusal_pause_step_ms)};
  while (verdict != true && clock::now() < start + pause && !is_stopping)
    co_await sleep_ms(refusal_pause_step_ms);
  leave(key);
  leave(group);
  leave(login.address);
  if (!verdict)
    co_return too_many_passwords();
  co_return *verdict;
}

task<result<std::string>> password_checker::hash_for(given_password given,
                                                     std::string current) {
  result<std::string> hash = failure{ec::shutting_down, "the node is stopping"};
  std::function<void()> work = [&] { hash = hash_password(given, current); };
  co_await run_on(pool_, hash_steps, 0, work);
  if (hash && *hash != given.hash)
    remember(key_of(*hash, given), true);
  co_return hash;
}

} // namespace eventd::runtime::access
