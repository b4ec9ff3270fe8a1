// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/source/outside.hpp"

#include <chrono>
#include <exception>
#include <unordered_map>
#include <utility>
#include <variant>

#include <pthread.h>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <caf/exit_reason.hpp>

#include "runtime/net/io_actor.hpp"
#include "runtime/source/file_door.hpp"
#include "runtime/source/http_door.hpp"
#include "runtime/source/program_door.hpp"

namespace eventd::runtime {

namespace {

using actors::outside_answer;
using actors::outside_request;

/// What is cut ends within milliseconds, but a program may have to tidy up.
/// Past it, it is killed.
constexpr std::chrono::seconds outside_stop_patience{3};

/// Something that a lane waits for.
struct outside_call {
  explicit outside_call(io_promise<outside_answer> x) : promise(std::move(x)) {}

  io_promise<outside_answer> promise;
  net::cancellation_signal cut; ///< Ends the coroutine that carries it out.
};

struct outside_lane {
  http_lane http;
  bool has_program = false;
  std::shared_ptr<outside_call> asked; ///< Null: it waits for nothing.

  bool is_quiet() const { return !asked && !http.stream && !has_program; }

  /// Nobody waits any more. What is in use goes when its coroutine has ended.
  void cut(failure why) {
    auto call = std::exchange(asked, nullptr);
    if (!call)
      return;
    call->promise.answer(std::move(why));
    call->cut.emit(net::cancellation_type::terminal);
  }
};

template <class T>
result<outside_answer> to_answer(result<T> x) {
  if (x)
    return outside_answer{std::move(*x)};
  return x.error();
}

} // namespace

/// All that lives on the I/O context of OUTSIDE.
/// Threads: the I/O thread, but for what says otherwise.
class outside_desk {
public:
  outside_desk(caf::actor_system& system, outside_options options);

  /// The whole life of the thread.
  void run();

  /// Ends everything; `run` returns soon after. Threads: any, once.
  void close();

  void ask(const std::string& name, outside_request what,
           io_promise<outside_answer> promise);
  void end(const std::string& name);

  actors::outside_actor handle() const {
    return caf::actor_cast<actors::outside_actor>(actor_);
  }

private:
  using lane_ptr = std::shared_ptr<outside_lane>;

  class door_keeper;

  task<result<outside_answer>> carry_out(std::string name, lane_ptr lane,
                                         outside_request what);
  task<result<outside_answer>> go_on(const std::string& name,
                                     outside_lane& lane, int64_t timeout_ms);
  void finish(const std::string& name, outside_lane& lane,
              const std::shared_ptr<outside_call>& asked,
              result<outside_answer> answer);
  task<> count_seconds();

  const outside_options options_;
  byte_budget held_;
  std::unordered_map<std::string, lane_ptr> lanes_; ///< Not the quiet ones.
  // Destroyed before the above: frames of coroutines end with the context.
  net::io_context context_{1};
  net::executor_work_guard<io_executor> work_;
  steady_timer timer_;
  http_door http_;
  file_door files_;
  std::unique_ptr<program_door> programs_; ///< Ends on its thread, as it must.
  caf::strong_actor_ptr actor_;
};

/// The actor itself. Others may keep it for longer than the desk lives.
class outside_desk::door_keeper final : public io_actor {
public:
  door_keeper(caf::actor_config& config, net::io_context& context,
              outside_desk& desk)
    : io_actor(config, context), desk_(desk) {}

  const char* name() const override { return "eventd.outside"; }

  void close() {
    close_inbox();
    cleanup(caf::exit_reason::normal, nullptr);
  }

private:
  void handle(caf::mailbox_element& what) override {
    auto& content = what.content();
    if (content
          .match_elements<actors::atom::call, std::string, outside_request>())
      desk_.ask(content.get_as<std::string>(1),
                content.move_if_unshared<outside_request>(2),
                {strong(), std::move(what.sender), what.mid});
    else if (content.match_elements<actors::atom::stop, std::string>())
      desk_.end(content.get_as<std::string>(1));
  }

  outside_desk& desk_;
};

outside_desk::outside_desk(caf::actor_system& system, outside_options options)
  : options_(std::move(options)), held_(options_.bytes_max),
    work_(context_.get_executor()), timer_(context_.get_executor()),
    http_(context_, held_, options_.name_servers, options_.proxy,
          options_.guard),
    files_(context_, options_.allowed.file_dirs, options_.data_dir),
    programs_(
      std::make_unique<program_door>(context_, options_.allowed.program_dirs)),
    actor_(make_io_actor<door_keeper>(system, context_, *this)) {}

void outside_desk::run() {
  ::pthread_setname_np(::pthread_self(), "eventd.outside");
  net::co_spawn(context_, count_seconds(), net::detached);
  context_.run();
  // `close` has cut everything, and the coroutines see it now.
  context_.restart();
  context_.run_for(outside_stop_patience);
  programs_ = nullptr;
}

task<> outside_desk::count_seconds() {
  while (work_.owns_work()) { // The end may come before the first second.
    timer_.expires_after(std::chrono::seconds{1});
    auto [cancelled] = co_await timer_.async_wait(no_throw);
    if (cancelled)
      co_return;
    http_.sweep();
  }
}

void outside_desk::close() {
  net::post(context_, [this] {
    static_cast<door_keeper*>(actor_->get())->close();
    for (auto lanes = std::exchange(lanes_, {}); auto& [name, lane] : lanes)
      lane->cut(node_stops());
    programs_->close();
    http_.close();
    files_.close();
    timer_.cancel();
    work_.reset();
    context_.stop();
  });
}

void outside_desk::ask(const std::string& name, outside_request what,
                       io_promise<outside_answer> promise) {
  auto found = lanes_.find(name);
  if (found != lanes_.end() && found->second->asked) {
    // It has begun again, and nobody waits for the earlier answer.
    end(name);
    found = lanes_.end();
  }
  if (found == lanes_.end()) {
    if (lanes_.size() >= options_.lanes_max)
      return promise.answer(
        failure{ec::overloaded, "the sources of this node have "
                                  + std::to_string(options_.lanes_max)
                                  + " calls, files and programs open, which is "
                                    "as many as they may"});
    found = lanes_.emplace(name, std::make_shared<outside_lane>()).first;
  }
  auto lane = found->second;
  auto asked = std::make_shared<outside_call>(std::move(promise));
  lane->asked = asked;
  net::co_spawn(
    context_, carry_out(name, lane, std::move(what)),
    net::bind_cancellation_slot(
      asked->cut.slot(), [this, name, lane, asked](std::exception_ptr broken,
                                                   result<outside_answer> x) {
        if (broken)
          x = failure{ec::internal, "eventd could not carry this out"};
        finish(name, *lane, asked, std::move(x));
      }));
}

task<result<outside_answer>>
outside_desk::carry_out(std::string name, lane_ptr lane, outside_request what) {
  if (auto* call = std::get_if<actors::http_call>(&what)) {
    if (call->is_stream && std::exchange(lane->has_program, false))
      programs_->end(name);
    auto reply = co_await http_.call(*call, lane->http);
    co_return to_answer(std::move(reply));
  }
  if (auto* next = std::get_if<actors::next_piece>(&what))
    co_return co_await go_on(name, *lane, next->timeout_ms);
  if (auto* program = std::get_if<actors::run_program>(&what)) {
    lane->http.stream = nullptr;
    auto news = co_await programs_->run(name, std::move(*program));
    lane->has_program = news.has_value();
    co_return to_answer(std::move(news));
  }
  if (auto* folder = std::get_if<actors::list_folder>(&what)) {
    auto files = co_await files_.list(std::move(*folder));
    co_return to_answer(std::move(files));
  }
  if (auto* change = std::get_if<actors::await_change>(&what)) {
    auto files = co_await files_.await(std::move(*change), name);
    co_return to_answer(std::move(files));
  }
  auto piece = co_await files_.read(std::get<actors::read_file>(what), name);
  co_return to_answer(std::move(piece));
}

task<result<outside_answer>> outside_desk::go_on(const std::string& name,
                                                 outside_lane& lane,
                                                 int64_t timeout_ms) {
  if (lane.http.stream) {
    auto reply = co_await http_.next(lane.http, timeout_ms);
    co_return to_answer(std::move(reply));
  }
  if (!lane.has_program)
    co_return failure{ec::invalid_request,
                      "the source has nothing open that could go on"};
  auto news = co_await programs_->more(name, timeout_ms);
  lane.has_program = news && !news->end;
  co_return to_answer(std::move(news));
}

void outside_desk::finish(const std::string& name, outside_lane& lane,
                          const std::shared_ptr<outside_call>& asked,
                          result<outside_answer> answer) {
  if (lane.asked != asked)
    return; // The lane has ended, and was told so.
  lane.asked = nullptr;
  if (lane.is_quiet())
    lanes_.erase(name);
  asked->promise.answer(std::move(answer));
}

void outside_desk::end(const std::string& name) {
  files_.end(name);
  auto found = lanes_.find(name);
  if (found == lanes_.end())
    return;
  auto lane = std::move(found->second);
  lanes_.erase(found);
  programs_->end(name);
  lane->cut({ec::shutting_down, "the source was stopped"});
}

// -- outside ------------------------------------------------------------------

outside::outside(caf::actor_system& system, outside_options options)
  : desk_(std::make_unique<outside_desk>(system, std::move(options))),
    handle_(desk_->handle()), thread_([x = desk_.get()] { x->run(); }) {}

std::unique_ptr<outside> outside::start(caf::actor_system& system,
                                        outside_options options) {
  return std::unique_ptr<outside>{new outside{system, std::move(options)}};
}

outside::~outside() {
  stop();
}

void outside::stop() {
  if (!thread_.joinable())
    return;
  desk_->close();
  thread_.join();
}

} // namespace eventd::runtime
