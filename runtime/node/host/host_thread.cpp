// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/host/host_thread.hpp"

#include <chrono>
#include <exception>
#include <mutex>
#include <optional>
#include <unordered_map>
#include <utility>
#include <variant>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <caf/exit_reason.hpp>

#include "runtime/base/file/file_reads.hpp"
#include "runtime/base/net/io_actor.hpp"
#include "runtime/base/threads/thread_setup.hpp"
#include "runtime/extensions/program/program_runs.hpp"
#include "runtime/node/host/http_calls.hpp"

namespace eventd::runtime {

namespace {

using actors::host_answer;
using actors::host_request;

/// Cancelled calls end within milliseconds, but a program may have to tidy up.
/// It is killed after this time, and so is a container.
constexpr std::chrono::seconds host_stop_timeout{3};

template <class T>
result<host_answer> to_answer(result<T> x) {
  if (x)
    return host_answer{std::move(*x)};
  return x.error();
}

/// Something that a reader waits for.
struct host_call {
  explicit host_call(io_promise<host_answer> x) : promise(std::move(x)) {}

  io_promise<host_answer> promise;
  net::cancellation_signal cut; ///< Cancels the coroutine of the call.
  bool is_overtaken = false;    ///< By `end_program`. It still gets its answer.
};

/// The inbox of a reader. Its driver answers the reader from any thread, maybe
/// after HOST has ended.
class host_inbox {
public:
  host_inbox(actors::engine& engines, actors::pull_inbox first)
    : first_(std::move(first)), inbox_(engines.open(*first_.plan)) {}
  host_inbox(const host_inbox&) = delete;
  host_inbox& operator=(const host_inbox&) = delete;
  ~host_inbox() {
    call_->answer(failure{ec::shutting_down, "the source was stopped"});
  }

  /// Whether this pull comes from the reader that got the last page.
  bool continues_with(const actors::pull_inbox& x) const {
    std::lock_guard guard{call_->mutex};
    return call_->has_page && x.plan == first_.plan;
  }

  void pull(io_promise<host_answer> promise) {
    call_ = std::make_shared<call>();
    call_->promise.emplace(std::move(promise));
    inbox_->next([x = call_](result<actors::inbox_page> page) {
      x->answer(to_answer(std::move(page)));
    });
  }

private:
  struct call {
    std::mutex mutex;
    std::optional<io_promise<host_answer>> promise;
    bool has_page = false;

    void answer(result<host_answer> x) {
      std::lock_guard guard{mutex};
      has_page = x.has_value();
      if (promise)
        promise->answer(std::move(x));
      promise.reset();
    }
  };

  actors::pull_inbox first_;
  std::unique_ptr<actors::engine_inbox> inbox_;
  std::shared_ptr<call> call_ = std::make_shared<call>();
};

struct host_reader {
  http_reader http;
  std::unique_ptr<host_inbox> inbox;
  std::shared_ptr<host_call> asked; ///< Null if it waits for nothing.

  bool is_quiet() const { return !asked && !http.stream && !inbox; }

  /// Fails the open call and cancels its coroutine, which then releases what it
  /// uses.
  void cut(failure why) {
    inbox = nullptr;
    auto call = std::exchange(asked, nullptr);
    if (!call)
      return;
    call->promise.answer(std::move(why));
    call->cut.emit(net::cancellation_type::terminal);
  }
};

} // namespace

/// Everything that lives on the I/O context of HOST.
/// Threads: the I/O thread, unless a function says otherwise.
class host_loop {
public:
  host_loop(caf::actor_system& system, host_options options);

  /// The body of the thread.
  void run();

  /// Ends everything; `run` returns soon after. Threads: any, once.
  void close();

  void ask(const std::string& name, host_request what,
           io_promise<host_answer> promise);
  void end(const std::string& name);

  actors::host_actor handle() const {
    return caf::actor_cast<actors::host_actor>(actor_);
  }

private:
  using reader_ptr = std::shared_ptr<host_reader>;

  class receiver;

  task<result<host_answer>> carry_out(std::string name, reader_ptr reader,
                                      host_request what);
  task<result<host_answer>> read_next(const std::string& name,
                                      host_reader& reader, int64_t timeout_ms);
  void finish(const std::string& name, host_reader& reader,
              const std::shared_ptr<host_call>& asked,
              result<host_answer> answer);
  task<> sweep_each_second();

  const host_options options_;
  std::unordered_map<std::string, reader_ptr> readers_; ///< Without quiet ones.
  // Destroyed before the members above, which its coroutines use.
  net::io_context context_{1};
  net::executor_work_guard<io_executor> work_;
  steady_timer timer_;
  http_calls http_;
  file_reads files_;
  std::unique_ptr<program_runs> programs_; ///< Must end on the I/O thread.
  caf::strong_actor_ptr actor_;
};

/// The actor itself. Others may keep it for longer than the loop lives.
class host_loop::receiver final : public io_actor {
public:
  receiver(caf::actor_config& config, net::io_context& context, host_loop& loop)
    : io_actor(config, context), loop_(loop) {}

  const char* name() const override { return "eventd.host"; }

  void close() {
    close_inbox();
    cleanup(caf::exit_reason::normal, nullptr);
  }

private:
  void handle(caf::mailbox_element& what) override {
    auto& content = what.content();
    if (content.match_elements<actors::atom::call, std::string, host_request>())
      loop_.ask(content.get_as<std::string>(1),
                content.move_if_unshared<host_request>(2),
                {strong(), std::move(what.sender), what.mid});
    else if (content.match_elements<actors::atom::stop, std::string>())
      loop_.end(content.get_as<std::string>(1));
  }

  host_loop& loop_;
};

host_loop::host_loop(caf::actor_system& system, host_options options)
  : options_(std::move(options)), work_(context_.get_executor()),
    timer_(context_.get_executor()),
    http_(context_, *options_.memory, options_.name_servers, options_.proxy,
          options_.guard),
    files_(context_, options_.allowed.file_dirs, options_.data_dir),
    programs_(std::make_unique<program_runs>(
      context_, options_.allowed, options_.data_dir, program_limits{},
      options_.around)),
    actor_(make_io_actor<receiver>(system, context_, *this)) {}

void host_loop::run() {
  set_up_thread("eventd.host");
  net::co_spawn(context_, sweep_each_second(), net::detached);
  context_.run();
  // `close` has cancelled everything. Lets the coroutines see that and end.
  context_.restart();
  context_.run_for(host_stop_timeout);
  programs_ = nullptr;
}

task<> host_loop::sweep_each_second() {
  while (work_.owns_work()) { // `close` may come before the first wait.
    timer_.expires_after(std::chrono::seconds{1});
    auto [cancelled] = co_await timer_.async_wait(no_throw);
    if (cancelled)
      co_return;
    http_.sweep();
  }
}

void host_loop::close() {
  net::post(context_, [this] {
    static_cast<receiver*>(actor_->get())->close();
    for (auto readers = std::exchange(readers_, {});
         auto& [name, reader] : readers)
      reader->cut(node_stops());
    programs_->close();
    http_.close();
    files_.close();
    timer_.cancel();
    work_.reset();
    context_.stop();
  });
}

void host_loop::ask(const std::string& name, host_request what,
                    io_promise<host_answer> promise) {
  const auto* pull = std::get_if<actors::pull_inbox>(&what);
  if (pull && !options_.engines)
    return promise.answer(
      failure{ec::invalid_request,
              "this node cannot connect to "
                + std::string{actors::title_of(pull->plan->access.kind)},
              because{"NotSupported"}});
  auto found = readers_.find(name);
  auto is_waiting = found != readers_.end() && found->second->asked;
  if (is_waiting && std::holds_alternative<actors::end_program>(what)) {
    found->second->asked->is_overtaken = true;
  } else if (is_waiting) {
    // The reader has restarted, and nobody waits for the earlier answer.
    end(name);
    found = readers_.end();
  }
  if (found == readers_.end()) {
    // Slow Services must leave readers for sources, and for starting instances.
    const auto* call = std::get_if<actors::http_call>(&what);
    if (call && call->is_proxied
        && readers_.size() >= options_.readers_max / 4 * 3)
      return promise.answer(
        failure{ec::overloaded,
                "the Services of its node have too many open requests"});
    if (readers_.size() >= options_.readers_max)
      return promise.answer(failure{
        ec::overloaded,
        "the sources of this node have " + std::to_string(options_.readers_max)
          + " calls, files and programs open, which is the limit"});
    found = readers_.emplace(name, std::make_shared<host_reader>()).first;
  }
  auto reader = found->second;
  if (pull) {
    if (!reader->inbox || !reader->inbox->continues_with(*pull)) {
      reader->inbox = nullptr; // The old one must give its messages back first.
      reader->inbox = std::make_unique<host_inbox>(*options_.engines, *pull);
    }
    return reader->inbox->pull(std::move(promise));
  }
  auto asked = std::make_shared<host_call>(std::move(promise));
  reader->asked = asked;
  net::co_spawn(
    context_, carry_out(name, reader, std::move(what)),
    net::bind_cancellation_slot(
      asked->cut.slot(), [this, name, reader, asked](std::exception_ptr broken,
                                                     result<host_answer> x) {
        if (broken)
          x = failure{ec::internal,
                      "the request failed because of an internal error"};
        finish(name, *reader, asked, std::move(x));
      }));
}

task<result<host_answer>>
host_loop::carry_out(std::string name, reader_ptr reader, host_request what) {
  if (auto* call = std::get_if<actors::http_call>(&what)) {
    if (call->is_stream)
      programs_->end(name);
    auto reply = co_await http_.call(*call, reader->http);
    co_return to_answer(std::move(reply));
  }
  if (auto* next = std::get_if<actors::next_piece>(&what))
    co_return co_await read_next(name, *reader, next->timeout_ms);
  if (auto* program = std::get_if<actors::run_program>(&what)) {
    reader->http.stream = nullptr;
    auto update = co_await programs_->run(name, std::move(*program));
    co_return to_answer(std::move(update));
  }
  if (auto* ending = std::get_if<actors::end_program>(&what)) {
    programs_->terminate(name, ending->grace_ms);
    co_return co_await read_next(name, *reader,
                                 actors::next_piece{}.timeout_ms);
  }
  if (auto* change = std::get_if<actors::await_change>(&what)) {
    auto files = co_await files_.await(std::move(*change), name);
    co_return to_answer(std::move(files));
  }
  auto piece = co_await files_.read(std::get<actors::read_file>(what), name);
  co_return to_answer(std::move(piece));
}

task<result<host_answer>> host_loop::read_next(const std::string& name,
                                               host_reader& reader,
                                               int64_t timeout_ms) {
  if (reader.http.stream) {
    auto reply = co_await http_.next(reader.http, timeout_ms);
    co_return to_answer(std::move(reply));
  }
  if (!programs_->has_program(name))
    co_return failure{ec::invalid_request,
                      "the source has no open stream or program"};
  auto update = co_await programs_->more(name, timeout_ms);
  co_return to_answer(std::move(update));
}

void host_loop::finish(const std::string& name, host_reader& reader,
                       const std::shared_ptr<host_call>& asked,
                       result<host_answer> answer) {
  if (asked->is_overtaken)
    return asked->promise.answer(std::move(answer));
  if (reader.asked != asked)
    return; // The reader has ended, and its call was answered then.
  reader.asked = nullptr;
  if (reader.is_quiet() && !programs_->has_program(name))
    readers_.erase(name);
  asked->promise.answer(std::move(answer));
}

void host_loop::end(const std::string& name) {
  files_.end(name);
  auto found = readers_.find(name);
  if (found == readers_.end())
    return;
  auto reader = std::move(found->second);
  readers_.erase(found);
  programs_->end(name);
  reader->cut({ec::shutting_down, "the source was stopped"});
}

// -- host_thread --------------------------------------------------------------

host_thread::host_thread(caf::actor_system& system, host_options options)
  : loop_(std::make_unique<host_loop>(system, std::move(options))),
    handle_(loop_->handle()), thread_([x = loop_.get()] { x->run(); }) {}

std::unique_ptr<host_thread> host_thread::start(caf::actor_system& system,
                                                host_options options) {
  return std::unique_ptr<host_thread>{
    new host_thread{system, std::move(options)}};
}

host_thread::~host_thread() {
  stop();
}

void host_thread::stop() {
  if (!thread_.joinable())
    return;
  loop_->close();
  thread_.join();
}

} // namespace eventd::runtime
