// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The WebSocket at `subscribe`. Its clients have no way to hear of an error,
// but they all connect again. So whatever goes wrong closes the connection.

#include <deque>
#include <set>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/token.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/extensions/rancher/project.hpp"
#include "runtime/extensions/rancher/resources.hpp"
#include "runtime/extensions/rancher/routes.hpp"
#include "runtime/gateway/bus/channel_follower.hpp"
#include "runtime/gateway/bus/member_text.hpp"
#include "runtime/gateway/bus/object_follower.hpp"
#include "runtime/gateway/bus/session_member.hpp"
#include "runtime/gateway/websocket/websocket.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime::rancher {

namespace {

/// The UI gives a connection up after 11 s without a frame.
constexpr uint64_t ping_s = 5;

/// A busy Go client answers no ping, but sends its own every 5 s.
constexpr std::string_view member_settings
  = R"({"leaseMs":15000,"credit":256})";

/// The Go client has ten workers by default, and drops events if all are busy.
constexpr uint32_t events_per_socket = 10;

/// After its connection has closed, a wait at the CONTROLLER lasts at most this
/// long.
constexpr uint64_t change_wait_ms = 10'000;

class subscriber : public std::enable_shared_from_this<subscriber> {
public:
  explicit subscriber(http_session& session)
    : bus_(session.bus()), options_(session.shared().options),
      caller_(session.caller()), base_url_(session.base_url()) {}

  /// Finds where to begin. This comes before the handshake, because clients
  /// count on all events from then on, and only understand errors in HTTP.
  task<result<void>> open(const http_session& session);
  task<> run(websocket_ptr socket);

private:
  result<void> hold_rights(bool fans_out);
  task<result<void>> open_channel(std::string group, std::string last_id);
  task<result<void>> open_changes(std::string version);
  task<result<void>> wait_for_channel(std::string group);
  task<> follow(std::string group);
  task<> tell_changes();
  task<> join(std::string group);
  task<> run_member(session_member& member);
  void take_job(const session_member& member, const std::string& group,
                const actors::group_job& job);
  std::string text_of(bus_event x) const;
  void send(bus_event x) { socket_->send(text_of(std::move(x))); }
  void close_for(const failure& why);

  void start(task<> work) {
    spawn(bus_.context(), std::move(work), shared_from_this());
  }

  bus& bus_;
  const server_options& options_;
  const std::shared_ptr<access::caller> caller_;
  std::deque<std::string> held_keys_; ///< The caller has views of them.
  const std::string base_url_;
  std::string space_;
  names_by_group wanted_;
  websocket_ptr socket_;
  std::map<std::string, channel_follower> followers_; ///< By group.
  std::set<std::string> missing_; ///< Groups whose channel does not exist yet.
  std::vector<std::shared_ptr<session_member>> members_;
  std::optional<object_follower> objects_; ///< For `resource.change`.
};

task<result<void>> subscriber::open(const http_session& session) {
  EVENTD_CO_ASSIGN(auto in, project_of(session));
  EVENTD_CO_ASSIGN(auto wanted, read_wanted(in.query));
  space_ = in.name;
  wanted_ = std::move(wanted);
  auto fans_out
    = in.query.contains("fanout") && is_true(value_of(in.query, "fanout"));
  auto last_id = value_of(in.query, "lastEventId");
  if (!last_id.empty() && fans_out && wanted_.size() > 1)
    co_return failure{
      ec::invalid_request,
      "with fanout, lastEventId needs the same suffix on all names",
      "lastEventId"};
  EVENTD_CO_TRY(hold_rights(fans_out));
  for (const auto& x : wanted_) {
    if (!x.first.empty() && !fans_out)
      continue;
    EVENTD_CO_TRY(co_await open_channel(x.first, last_id));
  }
  if (!wanted_.contains("") || !name_among(wanted_.at(""), "resource.change"))
    co_return result<void>{};
  auto version = value_of(in.query, "resourceVersion");
  co_return co_await open_changes(version);
}

result<void> subscriber::hold_rights(bool fans_out) {
  for (const auto& [group, names] : wanted_) {
    auto joins = !group.empty() && !fans_out;
    const auto& key = held_keys_.emplace_back(
      space_ + '/' + (joins ? group : channel_for(group)));
    auto what = joins ? access::on_group("create", "members", key)
                      : access::on_events("watch", key);
    EVENTD_TRY(caller_->hold(what, weak_from_this()));
  }
  return {};
}

task<> subscriber::run(websocket_ptr socket) {
  socket_ = std::move(socket);
  for (const auto& x : wanted_)
    if (!followers_.contains(x.first) && socket_->is_open())
      co_await join(x.first);
  socket_->on_heard = [this] {
    for (const auto& member : members_)
      member->heard();
  };
  socket_->on_ping = [this] {
    bus_event ping;
    ping.id = actors::new_token();
    ping.name = "ping";
    ping.data = R"({"options":{},"resources":[]})";
    send(std::move(ping));
  };
  socket_->on_ping(); // The first frame says that all is ready.
  for (const auto& member : members_)
    start(run_member(*member));
  for (const auto& x : followers_)
    start(follow(x.first));
  if (objects_)
    start(tell_changes());
  while (auto text = co_await socket_->read()) {
    // Clients publish over HTTP.
  }
  for (const auto& member : members_)
    member->end();
  for (auto& x : followers_)
    x.second.end();
  co_await socket_->finish();
}

std::string subscriber::text_of(bus_event x) const {
  if (x.time_ms <= 0)
    x.time_ms = options_.wall_ms();
  return frame_of(x);
}

void subscriber::close_for(const failure& why) {
  socket_->close(why == ec::offset_trimmed ? close_code::gap
                                           : close_code::try_later,
                 why.detail);
}

// -- events for everybody -----------------------------------------------------

failure gap_in(const channel_follower& x) {
  return {ec::offset_trimmed, "events of " + x.place().channel + " are gone",
          x.place().next.value};
}

task<result<void>> subscriber::open_channel(std::string group,
                                            std::string last_id) {
  position from{position::kind::latest};
  std::optional<uint64_t> epoch;
  if (auto id = parse_event_id(last_id)) {
    from = {position::kind::offset, id->next};
    epoch = id->epoch;
  } else if (!last_id.empty()) {
    co_return failure{ec::invalid_request, "lastEventId must be EPOCH:OFFSET",
                      "lastEventId"};
  }
  auto key = space_ + '/' + channel_for(group);
  // A publish would create the channel, too. Reading gives no such right.
  auto may_create = caller_->may(access::on_events("create", key));
  if (may_create)
    EVENTD_CO_TRY(co_await provide_channel(bus_, space_, group));
  auto& x = followers_.try_emplace(group, bus_, key).first->second;
  auto ok = co_await x.open(from, epoch);
  auto is_missing = !ok && ok.error() == ec::not_found && !may_create;
  if (is_missing ? epoch.has_value() : ok && !x.gap().empty())
    co_return gap_in(x);
  if (!is_missing)
    co_return ok;
  missing_.insert(group);
  co_return result<void>{};
}

/// All events of the new channel are younger than the connection.
task<result<void>> subscriber::wait_for_channel(std::string group) {
  actors::object_query what{&actors::channel_kind, space_, channel_for(group)};
  position first{position::kind::earliest};
  while (socket_->is_open()) {
    auto ok = co_await followers_.at(group).open(first, std::nullopt);
    if (ok || (ok.error() != ec::not_found && !is_retryable(ok.error())))
      co_return ok;
    co_await wait_for_object(bus_, what);
  }
  co_return result<void>{};
}

task<> subscriber::follow(std::string group) {
  auto& follower = followers_.at(group);
  const auto& names = wanted_.at(group);
  follower.on_event = [&](feed_page& page, size_t i) {
    auto name = name_among(names, std::string{page.event(i).type()});
    if (!name)
      return;
    socket_->send_shared(page, i, "rancher " + *name, [&] {
      auto x = event_of(page.event(i));
      const auto& at = follower.place();
      x.name = *name;
      x.place
        = std::to_string(at.epoch.value) + ':' + std::to_string(at.next.value);
      return text_of(std::move(x));
    });
  };
  follower.on_gap = [&] { close_for(gap_in(follower)); };
  result<void> ok;
  if (missing_.contains(group))
    ok = co_await wait_for_channel(group);
  if (ok)
    ok = co_await follower.run(*socket_);
  if (!ok)
    close_for(ok.error());
}

// -- changes of objects -------------------------------------------------------

task<result<void>> subscriber::open_changes(std::string version) {
  // Any small query will do, because each answer has the version of the whole
  // store.
  actors::object_query what{&actors::namespace_kind, "", space_};
  EVENTD_CO_ASSIGN(auto now, co_await bus_.find_objects(what));
  auto after = version.empty() ? now.version : parse_number(version);
  if (!after || *after > now.version)
    co_return failure{
      ec::invalid_request,
      "resourceVersion must be the version of an earlier change",
      "resourceVersion"};
  objects_.emplace(bus_, actors::object_query{nullptr, space_, ""}, *after);
  co_return result<void>{};
}

task<> subscriber::tell_changes() {
  turn_meter turn;
  while (socket_->is_open()) {
    auto found = co_await objects_->next(change_wait_ms);
    if (!found)
      co_return close_for(found.error());
    for (const auto& x : *found) {
      co_await socket_->wait_for_room();
      const auto& object = x.after ? *x.after : *x.before;
      if (caller_->may({"watch", object.kind->group, object.kind->plural, "",
                        object.namespace_name(), object.name()}))
        send(change_event(x, base_url_));
      co_await turn.count(object.document().size());
    }
  }
}

// -- requests for a handler or agent ------------------------------------------

task<> subscriber::join(std::string group) {
  auto key = space_ + '/' + group;
  cloudevents::json_fields settings{member_settings};
  auto made = read_member(settings, key, actors::new_token(), true);
  for (const auto& x : wanted_.at(group))
    made.names.append(made.names.empty() ? "" : " ").append(x.type);
  made.share = events_per_socket;
  made.node = options_.node_id;
  made.run = actors::this_run();
  auto member
    = std::make_shared<session_member>(bus_, socket_, key, std::move(made));
  member->on_job
    = [this, own = member.get(), group](const actors::group_job& job) {
        take_job(*own, group, job);
      };
  if (auto ok = co_await member->join(""); !ok)
    co_return close_for(ok.error());
  members_.push_back(std::move(member));
}

task<> subscriber::run_member(session_member& member) {
  auto reason = co_await member.run();
  socket_->close(close_code::try_later, "no longer in the group: " + reason);
}

void subscriber::take_job(const session_member& member,
                          const std::string& group,
                          const actors::group_job& job) {
  if (job.kind == actors::job_kind::cancel)
    return; // Rancher has no way to say so.
  auto refuse = [&](int32_t status, std::string why) {
    actors::group_verb::answer answer{
      job.token, {}, {"text/plain", std::move(why)}, status};
    bus_.tell_group(member.request(std::move(answer)));
  };
  auto x = job.kind == actors::job_kind::call ? read_event(job.body().bytes)
                                              : event_of(job.event[0]);
  if (!x)
    return refuse(400, x.error().detail);
  if (x->name.empty())
    return refuse(400, R"(a Rancher client takes {"name": "...", "data": {}})");
  // The client would drop it without a word.
  auto name
    = name_among(wanted_.at(group), x->name.substr(0, x->name.find(';')));
  if (!name)
    return refuse(404, "it has not subscribed to " + x->name);
  if (x->id.empty())
    x->id = actors::new_token();
  x->name = *name;
  x->reply_to
    = reply_name({member.group(), job.token, actors::stable_hash(x->id)});
  x->timeout_ms = job.timeout_ms;
  send(std::move(*x));
}

} // namespace

task<> handle_subscribe(http_session& session) {
  auto x = std::make_shared<subscriber>(session);
  result<void> opened;
  if (session.wants_websocket() && session.method() == "GET")
    opened = co_await x->open(session);
  if (!opened)
    co_return co_await session.fail(opened.error());
  if (auto socket = co_await accept_websocket(session, "", ping_s))
    co_await x->run(socket);
}

} // namespace eventd::runtime::rancher
