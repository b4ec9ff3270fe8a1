// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_set>

#include "runtime/base/net/net.hpp"
#include "runtime/base/threads/compute_pool.hpp"
#include "runtime/gateway/access/password.hpp"
#include "runtime/gateway/access/rate_limit.hpp"

namespace eventd::runtime::access {

/// Runs the slow hash on threads of its own, and remembers the results. Each
/// waiting job belongs to a connection, so their limits bound the jobs too.
/// Threads: any I/O thread.
class password_checker {
public:
  struct attempt {
    std::string address;
    std::string user;
    std::string password;
    std::string stored; ///< The user's hash; empty if there is no such user.
  };

  password_checker();

  /// Returns whether the password is right. Any other answer comes after a
  /// pause, in which a guesser's connection counts against its address, even if
  /// the guesser hangs up. While an address guesses too fast at a user, even
  /// the right password waits, or its quick answer would give it away.
  /// @param is_stopping ends that pause
  /// @errors `ec::overloaded`
  task<result<bool>> check(attempt login, const std::atomic<bool>& is_stopping);

  /// Runs `hash_password`. Logins with that password then need no slow hash.
  task<result<std::string>> hash_for(given_password given,
                                     std::string current = {});

  /// Call it before the contexts of the I/O threads are destroyed.
  void stop() { pool_.stop(); }

private:
  task<bool> await_turn(const std::string& group,
                        const std::atomic<bool>& is_stopping);
  std::optional<bool> recall(const std::string& key);
  bool remember(const std::string& key, bool is_right);
  std::string key_of(const std::string& stored,
                     const given_password& given) const;
  size_t enter(const std::string& group);
  void leave(const std::string& group);

  const std::string secret_; ///< Salts the keys in `right_` and `wrong_`.
  std::mutex mutex_;
  /// Two sets, so that guesses cannot displace the right passwords.
  std::unordered_set<std::string> right_;
  std::unordered_set<std::string> wrong_;
  /// Unanswered attempts by address, by address and user, and by password.
  std::map<std::string, size_t> open_;
  rate_limit guesses_; ///< By address and user. A new password is one byte.
  compute_pool pool_;
};

} // namespace eventd::runtime::access
