// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <thread>
#include <type_traits>
#include <utility>

#include <boost/asio/post.hpp>

#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Does what may block for ever, as a network file system does whose server is
/// gone. Each work has a thread of its own, which is left behind if it never
/// ends: nobody waits for it, not even the end of this object.
/// Threads: the context's. Blocking: never.
class slow_work {
public:
  explicit slow_work(net::io_context& context,
                     std::chrono::milliseconds patience
                     = std::chrono::seconds{60})
    : context_(context), patience_(patience), home_(std::make_shared<home>()) {
    home_->context = &context;
  }
  ~slow_work() {
    std::lock_guard lock{home_->mutex};
    home_->context = nullptr;
  }
  slow_work(const slow_work&) = delete;
  slow_work& operator=(const slow_work&) = delete;

  /// Calls `work` on another thread. It must own all that it uses.
  /// @param place where it works. While a work hangs there, no other begins, so
  ///   that hanging threads do not add up
  /// @errors `ec::timeout`: it takes too long, or another hangs there;
  ///   `ec::overloaded`: the system has no more threads
  template <class Work>
  task<result<std::invoke_result_t<Work&>>> run(std::string place, Work work) {
    using answer = std::invoke_result_t<Work&>;
    if (home_->hanging.contains(place))
      co_return hangs(place);
    auto x = std::make_shared<state<answer>>();
    steady_timer timer{context_, patience_};
    x->timer = &timer;
    auto body = [x, place, home = home_, work = std::move(work)]() mutable {
      auto made = std::make_shared<answer>(work());
      home->post([x, place, home, made] {
        x->made = std::move(*made);
        if (x->timer)
          x->timer->cancel();
        else if (x->hangs)
          home->hanging.erase(home->hanging.find(place));
      });
    };
    if (!begin(std::move(body)))
      co_return failure{ec::overloaded,
                        "there are too many threads to read '" + place + "'"};
    auto [is_cut] = co_await timer.async_wait(no_throw);
    x->timer = nullptr;
    if (x->made)
      co_return std::move(*x->made);
    if (!is_cut) {
      x->hangs = true;
      home_->hanging.insert(place);
    }
    co_return hangs(place);
  }

private:
  /// What a thread that was left behind may still use.
  struct home {
    template <class Then>
    void post(Then then) {
      std::lock_guard lock{mutex};
      if (context)
        net::post(*context, std::move(then));
    }

    std::mutex mutex;
    net::io_context* context = nullptr; ///< Null: it has ended.
    std::multiset<std::string> hanging; ///< Places. Only on the context.
  };

  template <class T>
  struct state {
    std::optional<T> made;
    steady_timer* timer = nullptr; ///< Null: nobody waits any more.
    bool hangs = false;
  };

  static failure hangs(const std::string& place) {
    return {ec::timeout, "the file system of '" + place + "' does not answer"};
  }

  template <class Body>
  static bool begin(Body body) {
    try {
      std::thread{std::move(body)}.detach();
      return true;
    } catch (const std::system_error&) {
      return false;
    }
  }

  net::io_context& context_;
  std::chrono::milliseconds patience_;
  std::shared_ptr<home> home_;
};

} // namespace eventd::runtime
