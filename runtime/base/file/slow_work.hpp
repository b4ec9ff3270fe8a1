// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

#include <boost/asio/post.hpp>

#include "runtime/base/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// `result<T>`, unless `T` is a result already.
template <class T>
struct as_result : std::type_identity<result<T>> {};
template <class T>
struct as_result<result<T>> : std::type_identity<result<T>> {};

/// Runs work that may block for ever, as on a network file system whose server
/// is gone. A job gets an idle thread or a new one, so it does not wait for
/// other jobs. If it never ends, it is left behind: not even the destructor
/// waits for it.
/// Threads: the context's. Blocking: never.
class slow_work {
public:
  explicit slow_work(net::io_context& context, std::chrono::milliseconds timeout
                                               = std::chrono::seconds{60})
    : context_(context), timeout_(timeout),
      shared_(std::make_shared<shared_state>()) {
    shared_->context = &context;
  }
  ~slow_work() {
    std::lock_guard lock{shared_->mutex};
    shared_->context = nullptr;
  }
  slow_work(const slow_work&) = delete;
  slow_work& operator=(const slow_work&) = delete;

  /// Calls `work` on another thread. It must own all that it uses.
  /// @param place the folder that it works in. While a job hangs there, no
  ///   other starts there, so that hanging threads do not add up
  /// @errors `ec::timeout`: it takes too long, or another job hangs there;
  ///   `ec::overloaded`: there is no thread for it
  template <class Work, class Answer
                        = typename as_result<std::invoke_result_t<Work&>>::type>
  task<Answer> run(std::string place, Work work) {
    if (shared_->hanging.contains(place))
      co_return hangs(place);
    auto x = std::make_shared<state<Answer>>();
    steady_timer timer{context_, timeout_};
    x->timer = &timer;
    begin([x, place, shared = shared_,
           work = std::move(work)](bool may_run) mutable {
      auto made
        = std::make_shared<Answer>(may_run ? Answer{work()} : no_thread(place));
      shared->post([x, place, shared, made] {
        x->made = std::move(*made);
        if (x->timer)
          x->timer->cancel();
        else if (x->hangs)
          shared->hanging.erase(shared->hanging.find(place));
      });
    });
    auto [is_cut] = co_await timer.async_wait(no_throw);
    x->timer = nullptr;
    if (x->made)
      co_return std::move(*x->made);
    if (!is_cut) {
      x->hangs = true;
      shared_->hanging.insert(place);
    }
    co_return hangs(place);
  }

private:
  /// What a thread that was left behind may still use.
  struct shared_state {
    template <class Then>
    void post(Then then) {
      std::lock_guard lock{mutex};
      if (context)
        net::post(*context, std::move(then));
    }

    std::mutex mutex;
    net::io_context* context = nullptr; ///< Null after the destructor.
    std::multiset<std::string> hanging; ///< Used only on the context.
  };

  template <class T>
  struct state {
    std::optional<T> made;
    steady_timer* timer = nullptr; ///< Null if nobody waits any more.
    bool hangs = false;
  };

  static failure hangs(const std::string& place) {
    return {ec::timeout, "the file system of '" + place + "' does not answer"};
  }

  static failure no_thread(const std::string& place) {
    return {ec::overloaded,
            "there are too many threads to read '" + place + "'"};
  }

  static void begin(std::function<void(bool may_run)> job);

  net::io_context& context_;
  std::chrono::milliseconds timeout_;
  std::shared_ptr<shared_state> shared_;
};

} // namespace eventd::runtime
