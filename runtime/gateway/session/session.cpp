// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A connection that speaks `eventd.v1`. No stream or request waits for
// another.

#include <map>
#include <unordered_map>

#include "actors/base/text/debug_log.hpp"
#include "runtime/gateway/bus/channel_follower.hpp"
#include "runtime/gateway/bus/group_client.hpp"
#include "runtime/gateway/bus/later.hpp"
#include "runtime/gateway/bus/member_watch.hpp"
#include "runtime/gateway/bus/open_call.hpp"
#include "runtime/gateway/bus/server_message.hpp"
#include "runtime/gateway/bus/session_member.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/session/routes.hpp"
#include "runtime/gateway/session/session_rights.hpp"
#include "runtime/gateway/websocket/websocket.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Limits of one connection. Beyond them, it answers `ec::overloaded`.
constexpr size_t session_streams_max = 256;
constexpr size_t session_calls_max = 1'024;
constexpr size_t session_held_bytes_max = size_t{32} << 20; ///< Calls, watches.

/// A stream that the client has ended may still wait for an actor.
constexpr size_t session_stream_tasks_max = 4 * session_streams_max;

/// The connection is not read while this many other requests are unanswered.
constexpr size_t session_requests_max = 1'024;
constexpr size_t session_request_bytes_max = size_t{4} << 20;

class v1_session : public std::enable_shared_from_this<v1_session> {
public:
  v1_session(http_session& session, websocket_ptr socket)
    : bus_(session.bus()), shared_(session.shared()), caller_(session.caller()),
      socket_(std::move(socket)), answered_(bus_.context()) {}

  task<> run();

private:
  /// A watch has neither `follower` nor `member`.
  struct stream {
    message_tag tag;
    std::optional<channel_follower> follower;
    std::shared_ptr<session_member> member;
    std::shared_ptr<const void> right;
    bool has_ended = false;
  };

  struct started_call {
    open_call call;
    message_tag tag;
    size_t bytes = 0;
    std::shared_ptr<v1_session> session; ///< It lives until the call ends.
  };

  void greet();
  void log_request(const client_message& message) const;
  void refuse(const message_tag& tag, const failure& why,
              bool ends_stream = false);
  bool hold(size_t bytes);
  void release(size_t bytes);
  void take(client_message& x, size_t bytes);
  result<void> carry_out(client_message& x, size_t bytes);
  result<void> begin_stream(client_message& x);
  result<void> control_stream(client_message& x, size_t bytes);
  void end_stream(stream& x);
  task<> run_stream(std::shared_ptr<stream> x, task<result<void>> work);
  task<result<void>> subscribe(stream& x, read_query query);
  task<result<void>> join(stream& x, std::string previous_lease);
  task<result<void>> watch(stream& x, member_watch members);
  void end_request(size_t bytes);
  void publish(const client_message& x, size_t bytes);
  void answer(message_tag tag, actors::group_request&& request, size_t bytes);
  void call(client_message& message, size_t bytes);

  void start(task<> work) {
    spawn(bus_.context(), std::move(work), shared_from_this());
  }
  void send(const std::string& text) { socket_->send(text); }
  int64_t wall_ms() { return shared_.options.wall_ms(); }

  bus& bus_;
  server_shared& shared_;
  const std::shared_ptr<access::caller> caller_;
  const websocket_ptr socket_;
  std::map<uint64_t, std::shared_ptr<stream>> streams_; ///< By sid.
  std::unordered_map<uint64_t, started_call> calls_;    ///< By id.
  size_t stream_tasks_ = 0;
  size_t held_bytes_ = 0;
  size_t requests_ = 0;
  size_t request_bytes_ = 0;
  wakeup answered_;
};

bool v1_session::hold(size_t bytes) {
  auto fits = held_bytes_ + bytes <= session_held_bytes_max
              && shared_.session_bytes.take(bytes);
  held_bytes_ += fits ? bytes : 0;
  return fits;
}

void v1_session::release(size_t bytes) {
  held_bytes_ -= bytes;
  shared_.session_bytes.give_back(bytes);
}

void v1_session::greet() {
  socket_->on_heard = [this] {
    for (const auto& [sid, x] : streams_)
      if (x->member)
        x->member->heard();
  };
  socket_->on_ping = [this] {
    send(server_message{"ping", {}}.number("time", wall_ms()).end());
  };
  send(server_message{"hello", {}}
         .string("protocol", "eventd.v1")
         .number("pingMs", websocket_ping_s * 1'000)
         .number("messageBytesMax", shared_.options.bounds.body_bytes_max)
         .number("time", wall_ms())
         .end());
}

void v1_session::log_request(const client_message& message) const {
  EVENTD_TRACE("WebSocket client {}: {} {}{} (sid {}, id {})",
               caller_->address(), message.op_name, message.channel,
               message.request.group, message.tag.sid.value_or(0),
               message.tag.id.value_or(0));
}

void v1_session::refuse(const message_tag& tag, const failure& why,
                        bool ends_stream) {
  EVENTD_DEBUG("WebSocket client {}: refused (sid {}, id {}): {}",
               caller_->address(), tag.sid.value_or(0), tag.id.value_or(0),
               loggable(why));
  send(error_message(tag, why, ends_stream));
}

task<> v1_session::run() {
  greet();
  while (auto text = co_await socket_->read()) {
    auto x = read_client_message(*text);
    log_request(x);
    admit_message(*caller_, x, text->size());
    // Publishes that each looked the channel up could overtake each other. If
    // this fails, so does the publish.
    if (!x.problem && x.op == session_op::publish && !bus_.known(x.channel))
      co_await bus_.look_up(x.channel);
    take(x, text->size());
    while (requests_ >= session_requests_max
           || request_bytes_ >= session_request_bytes_max) {
      co_await answered_.wait_ms(limits::stream_retry_ms);
      socket_->on_heard(); // The client is not to blame for the silence.
    }
  }
  for (const auto& [sid, x] : std::exchange(streams_, {})) {
    if (x->member)
      x->member->end();
    end_stream(*x);
  }
  for (auto& [id, x] : calls_)
    x.call.cancel();
  co_await socket_->finish();
}

void v1_session::take(client_message& x, size_t bytes) {
  if (auto ok = x.problem ? *x.problem : carry_out(x, bytes); !ok)
    refuse(x.tag, ok.error(),
           x.begins_stream() && x.tag.sid && !streams_.contains(*x.tag.sid));
}

result<void> v1_session::carry_out(client_message& x, size_t bytes) {
  switch (x.op) {
  case session_op::beat:
    return {};
  case session_op::publish:
    publish(x, bytes);
    return {};
  case session_op::cancel:
    if (auto found = calls_.find(*x.tag.id); found != calls_.end())
      found->second.call.cancel();
    return {};
  case session_op::call:
    if (calls_.contains(*x.tag.id))
      return failure{ec::conflict, "a call with this id is open", "id"};
    if (calls_.size() >= session_calls_max || !hold(bytes))
      return failure{ec::overloaded, "too many calls are open"};
    call(x, bytes);
    return {};
  default:
    return x.begins_stream() ? begin_stream(x) : control_stream(x, bytes);
  }
}

// -- streams ------------------------------------------------------------------

result<void> v1_session::begin_stream(client_message& x) {
  if (streams_.contains(*x.tag.sid))
    return failure{ec::conflict, "a stream with this sid is open", "sid"};
  if (streams_.size() >= session_streams_max
      || stream_tasks_ >= session_stream_tasks_max)
    return failure{ec::overloaded, "too many streams are open"};
  auto made = streams_[*x.tag.sid] = std::make_shared<stream>();
  made->tag.sid = x.tag.sid;
  made->right = std::move(x.right);
  auto& asked = x.request;
  if (x.op == session_op::subscribe) {
    made->follower.emplace(bus_, x.channel, x.query.filter, x.credit);
    start(run_stream(made, subscribe(*made, std::move(x.query))));
  } else if (x.op == session_op::join) {
    const auto& verb = std::get<actors::group_verb::join>(asked.verb);
    made->member = std::make_shared<session_member>(bus_, socket_, asked.group,
                                                    verb.member);
    start(run_stream(made, join(*made, verb.previous_lease)));
  } else {
    const auto& verb = std::get<actors::group_verb::members>(asked.verb);
    auto since = verb.has_after ? std::optional{verb.after} : std::nullopt;
    start(run_stream(made, watch(*made, {bus_, asked.group, since})));
  }
  return {};
}

result<void> v1_session::control_stream(client_message& x, size_t bytes) {
  auto found = streams_.find(*x.tag.sid);
  auto open = found == streams_.end() ? nullptr : found->second;
  if (x.op == session_op::member) {
    if (!open || !open->member)
      return failure{ec::fenced, "this sid is not a member of a group", "sid"};
    answer(x.tag, open->member->request(std::move(x.request.verb)), bytes);
  } else if (!open) {
    return failure{ec::not_found, "no stream with this sid is open", "sid"};
  } else if (x.op == session_op::credit) {
    if (!open->follower)
      return failure{ec::invalid_request, "only a subscription takes credit"};
    open->follower->add_credit(*x.credit);
  } else if (open->member) {
    open->member->leave(actors::leave_reason::left);
  } else {
    end_stream(*open);
  }
  return {};
}

void v1_session::end_stream(stream& x) {
  x.has_ended = true;
  x.right = nullptr;
  if (x.follower)
    x.follower->end();
  streams_.erase(*x.tag.sid);
}

task<> v1_session::run_stream(std::shared_ptr<stream> x,
                              task<result<void>> work) {
  ++stream_tasks_;
  auto ok = co_await std::move(work);
  --stream_tasks_;
  if (x->has_ended)
    co_return;
  if (!ok)
    refuse(x->tag, ok.error(), true);
  end_stream(*x);
}

task<result<void>> v1_session::subscribe(stream& x, read_query query) {
  auto& follower = *x.follower;
  auto ok = co_await follower.open(query.from, query.epoch, query.partition);
  if (!ok || x.has_ended)
    co_return ok;
  const auto& at = follower.place();
  auto tell_place = [&](std::string_view op) {
    auto has_recovered = query.epoch && follower.gap().empty();
    send(server_message{op, x.tag}
           .partition(at.partition)
           .string("epoch", std::to_string(at.epoch.value))
           .number("from", at.next.value)
           .raw("recovered", has_recovered ? "true" : "false")
           .string("gap", follower.gap())
           .string("filterWarning", op == "granted" ? query.filter_warning : "")
           .account(follower.take_account())
           .end());
  };
  tell_place("granted");
  follower.on_gap = [&] { tell_place("gap"); };
  follower.on_moved = [&] {
    query.epoch = at.epoch.value; // Nothing is lost, so it has recovered.
    tell_place("granted");
  };
  follower.on_event =
    [&, form = "sid " + std::to_string(*x.tag.sid)](feed_page& page, size_t i) {
      socket_->send_shared(
        page, i, form, [&] { return event_message(x.tag, at, page.json(i)); });
    };
  follower.on_skipped = [&] {
    send(server_message{"position", x.tag}
           .number("offset", at.next.value - 1)
           .account(follower.take_account())
           .end());
  };
  co_return co_await follower.run(*socket_);
}

task<result<void>> v1_session::join(stream& x, std::string previous_lease) {
  auto& member = *x.member;
  EVENTD_CO_ASSIGN(auto mark, co_await member.join(std::move(previous_lease)));
  send(server_message{"joined", x.tag}
         .string("member", member.settings().id)
         .string("lease", member.settings().lease)
         .number("leaseMs", member.settings().lease_ms)
         .number("revision", mark.revision)
         .end());
  member.on_role = [&](uint64_t fence) {
    send(fence == 0
           ? server_message{"standby", x.tag}.end()
           : server_message{"granted", x.tag}.number("fence", fence).end());
  };
  member.on_job = [&](const actors::group_job& job) {
    send(job_message(x.tag, job, wall_ms()));
  };
  auto reason = co_await member.run();
  send(server_message{"left", x.tag}.string("reason", reason).end());
  co_return result<void>{};
}

task<result<void>> v1_session::watch(stream& x, member_watch members) {
  while (!x.has_ended) {
    EVENTD_CO_ASSIGN(auto notes, co_await members.next());
    size_t bytes = 0;
    for (const auto& note : notes)
      bytes += note.json.size();
    if (!hold(bytes))
      co_return failure{ec::overloaded,
                        "too many bytes are waiting to be sent"};
    for (const auto& note : notes) {
      co_await socket_->wait_for_room();
      if (!x.has_ended)
        send(server_message{"presence", x.tag}
               .string("change", note.change)
               .end(note.json));
    }
    release(bytes);
    notes.clear();
    co_await socket_->wait_for_room();
  }
  co_return result<void>{};
}

// -- requests -----------------------------------------------------------------

void v1_session::end_request(size_t bytes) {
  --requests_;
  request_bytes_ -= bytes;
  answered_.notify();
}

void v1_session::publish(const client_message& x, size_t bytes) {
  ++requests_;
  request_bytes_ += bytes;
  auto then = [self = shared_from_this(), tag = x.tag,
               bytes](const result<actors::append_result>& stored) {
    if (stored)
      self->send(published_message(tag, *stored));
    else
      self->refuse(tag, stored.error());
    self->end_request(bytes);
  };
  if (!x.when)
    return bus_.publish_then(
      x.channel, x.event, std::move(then),
      {.condition = x.condition ? &*x.condition : nullptr});
  later_options later{*x.when, [this] { return socket_->has_client_left(); }};
  bus_.publish_then(x.channel, x.event, std::move(then), {.when = &later});
}

void v1_session::answer(message_tag tag, actors::group_request&& request,
                        size_t bytes) {
  ++requests_;
  request_bytes_ += bytes;
  auto then = [this, alive = shared_from_this(), tag,
               bytes](const result<actors::group_answer>& x) {
    if (!x)
      refuse(tag, x.error());
    else if (!x->reason.empty())
      refuse(tag, {ec::fenced, "this member is gone: " + x->reason});
    else if (tag.id)
      send(server_message{"acked", tag}.end());
    end_request(bytes);
  };
  bus_.groups().ask({shared_request(std::move(request)), std::move(then)});
}

void v1_session::call(client_message& message, size_t bytes) {
  started_call made{
    {bus_, std::move(message.request)}, message.tag, bytes, shared_from_this()};
  auto& x = calls_.try_emplace(*message.tag.id, std::move(made)).first->second;
  x.call.on_progress = [this, &x](const actors::call_row& row) {
    send(server_message{"progress", x.tag}
           .string("member", row.member)
           .data(row.body)
           .end());
  };
  x.call.start([this, &x](result<actors::call_view>& view) {
    auto ended = calls_.extract(*x.tag.id);
    release(x.bytes);
    if (x.call.is_cancelled())
      return;
    if (view)
      send(result_message(x.tag, std::move(*view)));
    else
      refuse(x.tag, view.error());
  });
}

} // namespace

task<> handle_session(http_session& session) {
  auto socket = co_await accept_websocket(session, "eventd.v1");
  if (!socket)
    co_return;
  auto x = std::make_shared<v1_session>(session, std::move(socket));
  co_await x->run();
}

} // namespace eventd::runtime
