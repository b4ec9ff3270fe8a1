// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <chrono>
#include <functional>
#include <utility>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>

#include "actors/base/text/debug_log.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/base/net/status.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/bus/problem.hpp"
#include "runtime/gateway/http/error_status.hpp"
#include "runtime/gateway/http/event_text.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/http/page_guard.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/backoff.hpp"

/// How a session answers.
namespace eventd::runtime {

namespace {

/// How long the answer to a change waits for its line in the audit log.
constexpr std::chrono::seconds audit_timeout{1};

failure no_room_for_answer() {
  return {ec::overloaded, "too many large responses are waiting for slow "
                          "clients; see --memory-bytes-max"};
}

/// Returns the part of a refused path that cannot be a secret. After a slip, a
/// webhook's token may follow a "&", a "%3F" or one more slash.
/// @param names_log the path is that of a channel, Broker or queue
std::string_view harmless_part(std::string_view path, bool names_log) {
  path = path.substr(0, path.find_first_of("&;=%#@"));
  auto first = path.substr(0, path.find('/', 1));
  if (names_log || first == "/api" || first == "/apis" || first == "/v1")
    return path;
  return path.substr(0, path.find('/', first.size() + 1));
}

task<> send_nothing() {
  co_return;
}

} // namespace

/// Logs no query, and no path to a Service or to a call's progress, because
/// these may contain a token.
void http_session::log_answer(const failure* why) const {
  auto level = why || status_ >= 400 ? verbosity::debug : verbosity::trace;
  if (!is_logged(level))
    return;
  constexpr size_t path_bytes_max = 400;
  std::string label = "a request";
  if (routed_.row && is_for_service())
    label.append(" to ").append(target_host().substr(0, path_bytes_max));
  else if (routed_.row && routed_.row->pattern.ends_with("/{item}/progress"))
    label.assign(method()).append(" ").append(routed_.row->pattern);
  else if (routed_.row) {
    auto path = status_ < 400
                  ? request().path
                  : harmless_part(request().path, !request().key.empty());
    label.assign(method()).append(" ").append(path, 0, path_bytes_max);
    if (path.size() < request().path.size()) // The error may quote the rest.
      return log_at(level, "HTTP client {}: {}...: {}", caller_->address(),
                    label, status_);
  }
  // An error can quote a body only if the handler has read that.
  auto has_document = routed_.row && !routed_.row->takes_events
                      && request().subresource != "events"
                      && framing_.kind != body_framing::none && body_done_;
  log_at(level, "HTTP client {}: {}: {}{}", caller_->address(), label, status_,
         why ? ' ' + loggable(*why, has_document) : "");
}

std::string& http_session::begin(unsigned status, const failure* why) {
  status_ = status;
  if (is_logged(verbosity::debug)) [[unlikely]]
    log_answer(why);
  skip_small_body();
  if (!body_done_) {
    // Without reading the body, nobody knows where the next request begins.
    keep_alive_ = false;
    lingers_ = true;
  }
  if (shared().stopping)
    keep_alive_ = false;
  if (std::exchange(is_change_, false)) {
    auto details
      = details_ ? *std::exchange(details_, nullptr) : access::change_details{};
    caller_->note_change(
      action_, status, is_dry_run_ ? "dry run" : details.note, details.changes);
  }
  output_.clear();
  begin_response(output_, status, date_);
  if (framing_.from_browser && !is_for_service())
    add_page_headers(output_, page_);
  return output_;
}

void http_session::skip_small_body() {
  if (!has_whole_body() || framing_.expects_continue)
    return;
  begin_ += framing_.content_length;
  body_done_ = true;
}

/// Sets how many bytes the answer takes of the node's budget. Returns false if
/// they do not fit.
bool http_session::hold_answer(size_t bytes, answer_stage stage) {
  bytes += kept_bytes_;
  if (bytes <= small_answer_bytes_max) {
    answer_.reset();
    return true;
  }
  if (!answer_) {
    const auto& who = caller_->who();
    answer_ = std::make_unique<answer_charge>(
      shared().budget(memory_pool::responses), protocol_.load->answers,
      who.is_anonymous() ? caller_->address() : who.user,
      routed_.row ? routed_.row->pattern : "");
  }
  auto fits = answer_->resize(bytes, stage);
  if (answer_->bytes() == 0)
    answer_.reset();
  return fits;
}

task<result<void>> http_session::reserve_answer(size_t bytes) {
  auto end_s = worker_.now_s() + memory_wait_s;
  for (uint64_t tries = 0; !try_reserve_answer(bytes); ++tries) {
    if (!socket_->is_open() || shared().draining)
      co_return no_room_for_answer();
    if (worker_.now_s() > end_s) {
      worker_.warn_rarely("there is no memory for a response",
                          "it was for " + caller_->address());
      co_return no_room_for_answer();
    }
    co_await sleep_ms(backoff<int64_t>(1, 100, tries));
  }
  co_return result<void>{};
}

bool http_session::may_extend_answer(size_t bytes) {
  auto& budget = shared().budget(memory_pool::responses);
  // Reads get short pages long before the pool is full.
  if (bytes <= small_answer_bytes_max
      || (hold_answer(bytes)
          && protocol_.load->answers.built.used() < budget.bytes_max() / 8))
    return true;
  budget.note_shortage();
  return false;
}

result<void> http_session::admit_change() {
  auto& audit = shared().authority.audit;
  if (audit.is_behind())
    return failure{ec::overloaded, "the disk of the audit log is too slow"};
  awaits_audit_ = audit.is_open();
  return {};
}

task<> http_session::send_when_audited() {
  if (awaits_audit_) {
    auto& audit = shared().authority.audit;
    std::function<void()> nothing = [] {};
    auto is_written = co_await run_on(audit.writer(), audit_timeout, nothing);
    if (!is_written)
      audit.report_unwritten();
  }
  co_await send();
}

task<bool> http_session::send_piece() {
  if (!output_.empty())
    co_await send();
  release_answer();
  co_return !is_broken_;
}

void http_session::before_send(size_t bytes) {
  if (bytes > small_answer_bytes_max
      && !hold_answer(bytes, answer_stage::sending)) {
    worker_.note_slow_client(caller_->address());
    close();
  }
  slow_from_s_ = worker_.now_s() + slow_client_s + 1;
  set_deadline(bounds().idle_timeout_s);
}

void http_session::after_send(bool has_failed) {
  deadline_s_ = slow_from_s_ = 0;
  output_.clear();
  if (output_.capacity() > limits::read_chunk_bytes_max)
    output_.shrink_to_fit();
  is_broken_ = has_failed;
  if (is_broken_)
    keep_alive_ = false;
}

task<> http_session::send() {
  before_send(output_.size());
  auto writing = net::async_write(*socket_, net::buffer(output_), frameless);
  auto [failed, n] = co_await std::move(writing);
  after_send(failed.failed());
}

std::string http_session::base_url() const {
  if (const auto& url = shared().options.web.public_url; !url.empty())
    return url;
  if (!framing_.host.empty())
    return (socket_->tls() ? "https://" : "http://")
           + std::string{framing_.host};
  return shared().own_urls.front();
}

task<> http_session::finish(std::string_view body) {
  // Other methods may have changed something, so they must not fail now.
  if (body.size() > small_answer_bytes_max && status_ == 200
      && method() == "GET" && !hold_answer(body.size()))
    return fail_as_node(no_room_for_answer());
  if (keep_alive_ && !speaks_chunked())
    output_ += "Connection: keep-alive\r\n"; // HTTP/1.0 closes by default.
  // A 304 has the length of the body, but not its bytes.
  end_response(output_, body, keep_alive_,
               method() == "HEAD" || status_ == 304);
  if (awaits_audit_)
    return send_when_audited();
  return send();
}

task<> http_session::finish_without_body() {
  if (!keep_alive_ || !speaks_chunked())
    add_header(output_, "Connection", keep_alive_ ? "keep-alive" : "close");
  output_ += "\r\n";
  return awaits_audit_ ? send_when_audited() : send();
}

task<> http_session::answer_json(const result<std::string>& text,
                                 unsigned status) {
  if (!text)
    return fail(text.error());
  add_header(begin(status), "Content-Type", "application/json");
  return finish(*text);
}

task<> http_session::answer_uncached(std::string_view type,
                                     std::string_view body) {
  add_header(begin(200), "Content-Type", type);
  add_header(output_, "Cache-Control", "no-store");
  return finish(body);
}

task<bool> http_session::begin_stream() {
  is_streaming_ = true;
  if (speaks_chunked())
    output_ += "Transfer-Encoding: chunked\r\n";
  else
    keep_alive_ = false;
  if (!keep_alive_)
    output_ += "Connection: close\r\n";
  output_ += "\r\n";
  co_await send_when_audited();
  co_return !is_broken_;
}

task<bool> http_session::write(std::string_view bytes) {
  if (speaks_chunked())
    append_chunk(output_, bytes);
  else
    output_ += bytes;
  return send_piece();
}

task<bool> http_session::write_owned(std::string bytes) {
  if (bytes.size() <= small_answer_bytes_max)
    co_return co_await write(bytes);
  // A slow client must not hold the room that was reserved for a larger page.
  if (bytes.capacity() > 2 * bytes.size())
    bytes.shrink_to_fit();
  std::string_view end = speaks_chunked() ? "\r\n" : "";
  if (speaks_chunked())
    begin_chunk(output_, bytes.size());
  before_send(bytes.size());
  // The piece may not have fitted into the budget, so it must go at once.
  if (!socket_->is_open())
    std::string{}.swap(bytes);
  std::array<net::const_buffer, 3> parts{net::buffer(output_),
                                         net::buffer(bytes), net::buffer(end)};
  // By default, Asio gives the kernel only 64 KiB at a time.
  auto at_once = [](const boost::system::error_code& failed, size_t) {
    return failed ? 0 : SIZE_MAX;
  };
  auto writing = net::async_write(*socket_, parts, at_once, frameless);
  auto [failed, n] = co_await std::move(writing);
  after_send(failed.failed());
  release_answer();
  co_return !is_broken_;
}

task<> http_session::end_stream(std::string_view trailer) {
  if (!speaks_chunked())
    return send_nothing();
  output_ += "0\r\n";
  output_ += trailer;
  if (shared().is_cut_off() && needs_cluster())
    add_header(output_, "Eventd-Reason", shared().why_cut_off());
  output_ += "\r\n";
  return send();
}

bool http_session::is_event_source() const {
  if (routed_.row == nullptr || !routed_.row->has_event_stream)
    return false;
  auto format = negotiate_read(header("accept"));
  return format && *format == read_format::sse;
}

task<> http_session::fail(const failure& why, unsigned status,
                          std::string_view headers) {
  if (why == ec::unreachable && !socket_->is_open())
    return send_nothing();
  if (status == 0)
    status = http_status(why.code);
  auto wait_s = retry_after_s(status);
  if (wait_s != 0 && is_event_source()) {
    std::string text;
    append_retry(text, wait_s);
    add_header(begin(200, &why), "Content-Type", media_type(read_format::sse));
    add_header(output_, "Cache-Control", "no-cache");
    return finish(text);
  }
  auto& out = begin(status, &why);
  if (wait_s != 0)
    add_header(out, "Retry-After", uint64_t{wait_s});
  if (status == 401)
    add_header(out, "WWW-Authenticate", "Bearer realm=\"eventd\"");
  out += headers;
  const auto& asked = routed_.request;
  std::string text;
  if (is_kubernetes_client(header("user-agent"), header("accept"), asked.path,
                           asked.query)) {
    // After a 401, kubectl shows its own text, but also the warnings.
    if (status == 401 && why.reason == access::expired_credential)
      add_header(out, "Warning",
                 R"(299 - "the token or certificate has expired")");
    add_header(out, "Content-Type", "application/json");
    text = status_json(why, status, asked);
  } else {
    add_header(out, "Content-Type", problem_media_type);
    text = problem_json(why, status);
  }
  return finish(text);
}

/// Turns on TCP keepalive, which notices a lost client while nothing is sent.
void http_session::probe_client() {
  if (std::exchange(is_probed_, true))
    return;
  auto set = [&](int level, int option, int value) {
    ::setsockopt(socket_->raw().native_handle(), level, option, &value,
                 sizeof value);
  };
  // Probes begin after a minute of silence. Four without an answer end it.
  set(IPPROTO_TCP, TCP_KEEPIDLE, 60);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 15);
  set(IPPROTO_TCP, TCP_KEEPCNT, 4);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
}

void http_session::when_client_leaves(std::function<void()> then) {
  boost::system::error_code ignored;
  when_left_ = std::move(then);
  polls_client_ = false;
  socket_->raw().cancel(ignored);
  if (!when_left_)
    return;
  socket_->raw().async_wait(tcp::socket::wait_read,
                            [self = shared_from_this()](auto failed) {
                              if (!self->when_left_)
                                return;
                              if (!self->socket_->is_open())
                                self->abandon();
                              else if (!failed)
                                self->check_client();
                            });
}

bool http_session::has_client_hung_up() {
  return socket_->has_hung_up() || has_client_left();
}

/// If the client has sent more data, a wait on the socket would end at once. So
/// from then on, `pass_second` calls this.
void http_session::check_client() {
  polls_client_ = !has_client_hung_up();
  if (!polls_client_)
    when_left_();
}

void http_session::close_when_client_leaves() {
  probe_client();
  if (!when_left_)
    when_client_leaves([this] { abandon(); });
}

void http_session::hand_over(std::weak_ptr<upgraded_connection> to) {
  upgraded_ = std::move(to);
  status_ = 101;
  log_answer(/*why=*/nullptr);
  ++protocol_.websockets;
  is_handed_over_ = true;
  keep_alive_ = false;
  // Otherwise the kernel buffers megabytes, and pings and answers wait behind
  // them.
  int unsent_max = 64 << 10;
  ::setsockopt(socket_->raw().native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT,
               &unsent_max, sizeof unsent_max);
}

std::string http_session::header_list(std::string_view name) const {
  std::string all;
  for (const auto& x : fields())
    if (ascii::iequals(x.name, name))
      all.append(all.empty() ? "" : ", ").append(x.value);
  return all;
}

void http_session::name_object(std::string name) {
  object_name_ = std::move(name);
  action_.name = routed_.request.name = object_name_;
}

} // namespace eventd::runtime
