// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/http_session.hpp"

#include <cstring>

#include <boost/asio/buffer.hpp>

#include "actors/kind/eventing/eventing.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/gateway/kube_api/object_options.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// The buffer begins small, for clients that send little. When it is full it
/// grows by one step, which is enough for most requests. With the zero at the
/// end of a string, it just fits one of tcmalloc's sizes.
constexpr size_t input_bytes_min = 2'047;
constexpr size_t input_step_bytes = 4'095;

/// The output buffer keeps this much memory between two requests.
constexpr size_t output_bytes_kept = 1'024;

/// Somebody who opens the URL of a channel in a browser wants to see its
/// events.
std::string wrong_method(std::string_view method, const routed& route) {
  auto why = std::string{method} + " is not allowed here";
  if (!route.row->takes_events || method != "GET")
    return why;
  const auto& to = route.request;
  why += ", where events are published; read them at /v1/namespaces/";
  why.append(to.namespace_name).append("/").append(to.resource).append("/");
  return why.append(to.name).append("/events");
}

/// At the host of Knative's ingress, /namespace/name means a Broker. It means a
/// Channel only if such a Channel exists, and no such Broker.
task<> prefer_broker(bus& on, api_request& request) {
  if (request.key.data() != request.path.data() + 1)
    co_return; // The path has another form.
  const auto& kind = actors::broker_kind;
  auto key = actors::run_key(kind, request.namespace_name, request.name);
  auto broker = co_await on.look_up(key);
  if (!broker && broker.error() == ec::not_found) {
    auto channel = co_await on.look_up(request.key);
    if (channel)
      co_return;
  }
  request.kind = &kind;
  request.group = kind.group;
  request.resource = kind.plural;
  request.text = std::make_unique<std::string>(std::move(key));
  request.key = *request.text;
}

} // namespace

http_session::http_session(http_protocol& protocol, accepted_socket accepted)
  : client_connection(std::move(accepted)), protocol_(protocol),
    date_(renew_date(worker_)), pace_(bounds().body_bytes_per_s_min) {}

http_session::~http_session() {
  end_request();
  if (is_handed_over_)
    --protocol_.websockets;
}

void http_session::set_deadline(uint64_t seconds) {
  // Part of the current second is gone. One more makes `seconds` a lower bound.
  deadline_s_ = worker_.now_s() + seconds + 1;
}

/// This is an upper bound. A client that sends slowly on purpose gets no extra
/// second.
void http_session::set_header_deadline() {
  deadline_s_ = worker_.now_s() + bounds().header_timeout_s;
}

void http_session::pass_second() {
  renew_date(worker_);
  check_again();
  if (auto other = upgraded_.lock())
    return other->pass_second();
  if (polls_client_)
    check_client();
  auto now_s = worker_.now_s();
  if ((deadline_s_ != 0 && now_s >= deadline_s_) || pace_.is_slow(now_s))
    return close();
  if (slow_from_s_ != 0 && now_s >= slow_from_s_ && holds_scarce_room()) {
    worker_.note_slow_client(caller_->address());
    give_back_room(); // At once, so that no more clients close than needed.
    close();
  }
}

void http_session::drain() {
  if (auto other = upgraded_.lock())
    return other->drain();
  if (idle_ && !pod_)
    close();
}

/// The bus ends streams and long polls. An idle connection stays open, because
/// it may belong to a probe or to the operator.
void http_session::dismiss(const failure& why) {
  if (auto other = upgraded_.lock())
    return other->dismiss(why);
  keep_alive_ = keep_alive_ && !(routed_.row && needs_cluster());
}

void http_session::close() {
  if (auto other = upgraded_.lock())
    return other->cut();
  socket_->close();
}

// -- the way of a request -----------------------------------------------------

/// The usual request needs only this coroutine, that of its handler, and
/// `send`. Each further one would cost every publish an allocation.
task<> http_session::run() {
  do {
    begin_request();
    auto is_whole = parse_header();
    while (is_whole && !*is_whole) {
      if (idle_ && shared().draining && !pod_)
        co_return;
      auto reading = socket_->async_read_some(make_room(), frameless);
      auto [failed, n] = co_await std::move(reading);
      if (failed)
        co_return log_read_error("HTTP", failed);
      end_ += n;
      if (std::exchange(idle_, false))
        set_header_deadline();
      is_whole = parse_header();
    }
    auto answering = is_whole ? serve() : fail_and_close(is_whole.error());
    co_await std::move(answering);
    // Publishes are counted by channel. The status is 0 if the client has gone.
    if (status_ != 0 && routed_.row && !routed_.row->takes_events)
      protocol_.load->requests.count(routed_.row->pattern,
                                     word_of(routed_.request.verb), status_);
    end_request();
  } while (keep_alive_ && socket_->is_open());
  if (lingers_ && socket_->is_open())
    co_await linger();
}

void http_session::end_request() {
  is_admitted_ = is_change_ = is_streaming_ = is_dry_run_ = awaits_audit_
    = false;
  details_.reset();
  caller_->log_out();
  if (when_left_)
    when_client_leaves({});
  if (proxy_header_ == proxy_header::x_forwarded_for)
    forget_forwarded();
  give_back_room();
}

void http_session::give_back_room() {
  shared().bodies.give_back(std::exchange(reserved_bytes_, 0));
  kept_bytes_ = 0;
  if (answer_)
    release_answer();
}

/// Returns free space after the unread bytes, at most one step. It also frees
/// the memory that an earlier, larger request needed.
net::mutable_buffer http_session::make_room() {
  auto held = end_ - begin_;
  auto size = input_.empty() ? input_bytes_min
                             : (held / input_step_bytes + 1) * input_step_bytes;
  auto fits = end_ < input_.size() && input_.size() <= size;
  if (fits && held > 0)
    return net::buffer(input_) + end_;
  if (fits || input_.size() == size) {
    std::memmove(input_.data(), input_.data() + begin_, held);
  } else {
    std::string other(size, '\0');
    std::memcpy(other.data(), input_.data() + begin_, held);
    input_.swap(other);
  }
  begin_ = 0;
  end_ = held;
  return net::buffer(input_) + end_;
}

task<bool> http_session::receive() {
  auto [failed, n] = co_await socket_->async_read_some(make_room(), no_throw);
  end_ += n;
  co_return !failed;
}

bool http_session::had_fold(std::string_view bytes) {
  if (bytes.empty())
    return false;
  auto is_space = [](char c) { return c == ' ' || c == '\t'; };
  if (std::exchange(last_byte_, bytes.back()) == '\n' && is_space(bytes[0]))
    return true;
  for (auto at = bytes.find('\n'); at < bytes.size() - 1;
       at = bytes.find('\n', at + 1))
    if (is_space(bytes[at + 1]))
      return true;
  return false;
}

void http_session::begin_request() {
  parser_.emplace(request_, bounds().body_bytes_max, bounds().header);
  if (output_.capacity() > output_bytes_kept)
    output_.shrink_to_fit();
  header_bytes_ = 0;
  status_ = 0;
  last_byte_ = 0;
  folded_ = false;
  framing_ = {};
  routed_ = {};
  page_ = {};
  idle_ = begin_ == end_;
  keep_alive_ = true;
  body_done_ = true;
  // A handshake or a probe gets no more time than a header.
  if (idle_
      && !(input_.empty()
           && (socket_->tls() || listener_ == listener_kind::probes)))
    set_deadline(bounds().idle_timeout_s);
  else
    set_header_deadline();
}

/// Parses the unread bytes, and returns whether the header is complete.
result<bool> http_session::parse_header() {
  if (begin_ == end_)
    return false;
  boost::system::error_code failed;
  auto used = parser_->put(net::buffer(unread()), failed);
  folded_ = had_fold(unread().substr(0, used)) || folded_;
  header_bytes_ += used;
  begin_ += used;
  if (parser_->is_header_done() && !failed)
    return true; // The framing guard checks the total size.
  // The parser limits each field, so many small fields would pass.
  if ((!failed || failed == http::error::need_more)
      && header_bytes_ + (end_ - begin_) > bounds().header.bytes_max)
    failed = http::error::header_limit;
  if (header_bytes_ == 0 && lacks_version(unread()))
    failed = http::error::bad_version;
  if (!failed || failed == http::error::need_more)
    return false;
  EVENTD_TRY(check_no_proxy_preface({input_.data(), end_}));
  auto large = failed == http::error::header_limit;
  return failure{large ? ec::payload_too_large : ec::invalid_request,
                 "the request's header: " + failed.message()
                   + (large ? " (--header-bytes-max)" : "")};
}

/// Answers a request whose header cannot be accepted.
task<> http_session::fail_and_close(const failure& why) {
  keep_alive_ = false;
  lingers_ = true;
  return fail(why, why == ec::payload_too_large ? 431 : 0);
}

std::string_view http_session::target_host() const {
  if (listener_ != listener_kind::containers)
    return host();
  return pod_ ? pod_->host : std::string_view{};
}

/// Browsers send characters such as [ as they are. A Service gets them escaped,
/// and eventd's own routes refuse them.
bool http_session::frame_for_service() {
  escaped_ = with_escapes(request_.target());
  auto passed = framing_guard({request_.method(), escaped_, request_.version(),
                               request_.fields(), header_bytes_, folded_},
                              bounds().header);
  if (passed)
    framing_ = *passed;
  return passed && protocol_.services.find(target_host());
}

void http_session::find_route() {
  if (auto service = protocol_.services.find(target_host()))
    routed_ = protocol_.routes.route_to(*service, target());
  else
    routed_ = protocol_.routes.route(method(), target(), target_host(),
                                     method() == "GET" && wants_websocket());
}

task<> http_session::serve() {
  deadline_s_ = 0; // A handler sets deadlines for its own waits.
  auto passed
    = framing_guard({request_.method(), request_.target(), request_.version(),
                     request_.fields(), header_bytes_, folded_},
                    bounds().header);
  if (passed)
    framing_ = *passed;
  else if (!frame_for_service())
    return fail_and_close(passed.error());
  keep_alive_ = !framing_.close;
  body_done_ = framing_.kind == body_framing::none
               || (framing_.kind == body_framing::length
                   && framing_.content_length == 0);
  find_route();
  if (listener_ == listener_kind::containers
      || listener_ == listener_kind::probes)
    if (auto ok = listener_ == listener_kind::probes ? admit_probe()
                                                     : admit_container();
        !ok) {
      routed_ = {};
      return fail(ok.error());
    }
  if (framing_.coding != body_coding::none && !is_for_service()
      && !(framing_.coding == body_coding::gzip && is_for_source()))
    return fail_and_close({ec::unsupported_media,
                           "a body with this Content-Encoding is not "
                           "supported; only webhooks may use gzip",
                           "content-encoding"});
  return framing_.from_browser || is_at_broker_ingress() ? prepare_and_handle()
                                                         : handle();
}

bool http_session::is_at_broker_ingress() const {
  return routed_.row->takes_events && actors::is_broker_ingress(target_host())
         && shared().serving;
}

task<> http_session::prepare_and_handle() {
  if (is_at_broker_ingress())
    co_await prefer_broker(worker_.bus(), routed_.request);
  // This is checked here for all routes, so that no handler can forget it.
  auto goes_on = true;
  if (framing_.from_browser)
    goes_on = co_await admit_page();
  if (goes_on)
    co_await handle();
}

task<> http_session::handle() {
  if (proxy_header_ == proxy_header::x_forwarded_for)
    if (auto ok = take_forwarded_for(); !ok)
      return fail_as_node(ok.error());
  const auto& row = *routed_.row;
  if (!shared().serving && !row.always)
    return fail(shared().not_yet());
  if (row.open_to != route_audience::everybody)
    if (auto known = identify(); !known)
      return handle_unidentified(known.error());
  return handle_caller();
}

task<> http_session::handle_caller() {
  const auto& row = *routed_.row;
  if (row.open_to != route_audience::everybody)
    if (auto ok = authorize(); !ok)
      return fail(ok.error());
  if (!routed_.is_allowed)
    return fail({ec::method_not_allowed, wrong_method(method(), routed_)},
                /*status=*/0, "Allow: " + std::string{row.methods} + "\r\n");
  if (shared().is_cut_off() && needs_cluster())
    return refuse_as_cut_off();
  return row.answer(*this);
}

/// Probes, metrics, backups, the console and /v1/cluster work without the
/// cluster. So does a read that asks for this node's copy of the objects.
bool http_session::needs_cluster() const {
  const auto& row = *routed_.row;
  if (row.subresource.empty()
      && (action_.verb == "get" || action_.verb == "list") && request().kind)
    if (auto options = read_options_of(request(), /*accept=*/{});
        options && !options->fresh)
      return false;
  return row.kinds != route_kinds::none || row.needs_cluster || row.takes_events
         || is_for_service() || wants_websocket();
}

task<> http_session::refuse_as_cut_off() {
  keep_alive_ = false; // The balancer gives a new connection to another node.
  return fail({ec::not_leader, shared().why_cut_off()});
}

task<> http_session::linger() {
  socket_->end_sending();
  set_deadline(limits::linger_timeout_s);
  size_t read = 0;
  for (; read < limits::linger_bytes_max; read += end_) {
    begin_ = end_ = 0;
    if (!co_await receive())
      co_return;
  }
}

} // namespace eventd::runtime
