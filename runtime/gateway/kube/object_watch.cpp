// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>

#include "runtime/base/net/offload.hpp"
#include "runtime/gateway/bus/object_follower.hpp"
#include "runtime/gateway/http/error_status.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "runtime/gateway/kube_api/shown.hpp"

/// Watches. A slow client holds up nobody. It costs the changes of one answer
/// from the CONTROLLER, which all clients share, and one piece of text.
namespace eventd::runtime {

namespace {

/// A watch without `timeoutSeconds` ends after half an hour, as in Kubernetes.
/// Its client then begins a new one.
constexpr uint64_t watch_s = 1'800;

/// The time between two bookmarks. If a client takes none, the watch wakes up
/// just as often, but writes nothing.
constexpr uint64_t bookmark_s = 60;

/// The text is sent when it has reached this size.
constexpr size_t watch_piece_bytes = size_t{64} << 10;

class watch_job {
public:
  watch_job(http_session& session, const read_options& options)
    : session_(session), options_(options),
      query_(query_of(session.request(), options)),
      follower_(session.bus(), query_, options.version.value_or(0)),
      base_(session.base_url()),
      end_(std::chrono::steady_clock::now()
           + std::chrono::seconds(options.timeout_s == 0 ? watch_s
                                                         : options.timeout_s)),
      view_(view_of(session, options, base_)) {}

  task<> run() {
    // If the version is too old, the client gets an error instead of a stream.
    result<object_follower::changes> begun;
    if (options_.version)
      begun = co_await follower_.next(0);
    else
      begun = co_await follower_.list();
    if (!begun)
      co_return co_await session_.fail(begun.error());
    changes_ = std::move(*begun);
    owes_bookmark_ = !options_.version && options_.initial_events;
    add_header(session_.begin(200), "Content-Type", "application/json");
    if (!co_await session_.begin_stream())
      co_return;
    while (co_await step()) {
      // One piece is sent before the next is asked for.
    }
  }

private:
  /// Sends the next piece, or waits for more.
  /// @returns false when the watch has ended
  task<bool> step() {
    while (at_ < changes_.size() && text_.size() < watch_piece_bytes) {
      auto x = std::exchange(changes_[at_++], {});
      auto bytes = (x.after ? x.after : x.before)->document().size();
      take(x);
      co_await turn_.count(bytes);
    }
    auto is_told = at_ == changes_.size();
    if (is_told && std::exchange(owes_bookmark_, false))
      bookmark(true);
    if (is_told)
      changes_ = object_follower::changes{};
    session_.keep_for_answer(changes_.size() * sizeof(actors::object_change));
    auto writing = session_.write(std::exchange(text_, {}));
    if (!co_await std::move(writing))
      co_return false;
    if (!is_told)
      co_return true;
    co_return co_await wait();
  }

  /// Waits for changes.
  task<bool> wait() {
    auto left = std::chrono::duration_cast<std::chrono::seconds>(
                  end_ - std::chrono::steady_clock::now())
                  .count();
    if (left <= 0) {
      co_await session_.end_stream();
      co_return false;
    }
    session_.close_when_client_leaves();
    auto wait_s = std::min(static_cast<uint64_t>(left), bookmark_s);
    auto found = co_await follower_.next(wait_s * 1'000);
    if (!found) {
      // After any other error, the client can resume at its version.
      if (found.error() == ec::offset_trimmed) {
        text_ = R"({"type":"ERROR","object":)";
        text_ += status_json(found.error(), 410, session_.request());
        text_ += "}\n";
        co_await session_.write(text_);
      }
      co_await session_.end_stream();
      co_return false;
    }
    changes_ = std::move(*found);
    at_ = 0;
    if (changes_.empty() && options_.bookmarks)
      bookmark(false);
    co_return session_.socket()->is_open();
  }

  void take(const actors::object_change& x) {
    auto was = x.before && options_.select.matches(*x.before);
    auto is = x.after && options_.select.matches(*x.after);
    if (is) {
      tell(was ? "MODIFIED" : "ADDED", *x.after);
    } else if (was) {
      // Its last state, with the version from which a watch can go on.
      auto gone = *x.before;
      gone.version = x.version;
      tell("DELETED", gone);
    }
  }

  void tell(std::string_view type, const actors::stored_object& x) {
    text_.append(R"({"type":")").append(type).append(R"(","object":)");
    if (options_.is_table) {
      view_.now_ms = session_.shared().options.wall_ms();
      begin_table(text_, view_, {std::to_string(x.version), {}, 0},
                  std::exchange(first_, false));
      append_row(text_, view_, x);
      end_table(text_);
    } else {
      text_ += boost::json::serialize(
        shown(x, base_, nullptr, session_.request().version));
    }
    text_ += "}\n";
  }

  void bookmark(bool ends_initial) {
    boost::json::object meta{
      {"resourceVersion", std::to_string(follower_.version())}};
    if (ends_initial)
      meta["annotations"] = {{"k8s.io/initial-events-end", "true"}};
    boost::json::object object{
      {"kind", options_.is_table ? "Table" : query_.kind->name},
      {"apiVersion", options_.is_table ? std::string{"meta.k8s.io/v1"}
                                       : query_.kind->api_version()},
      {"metadata", std::move(meta)}};
    if (options_.is_table)
      object["rows"] = boost::json::array{};
    text_ += boost::json::serialize(
      boost::json::object{{"type", "BOOKMARK"}, {"object", std::move(object)}});
    text_ += '\n';
  }

  http_session& session_;
  const read_options& options_;
  actors::object_query query_;
  object_follower follower_;
  std::string base_;
  std::chrono::steady_clock::time_point end_;
  table_view view_;
  turn_meter turn_;
  std::string text_;
  object_follower::changes changes_; ///< Those that are being sent.
  size_t at_ = 0;                    ///< The next one of them.
  bool owes_bookmark_ = false;       ///< Due after the initial objects.
  bool first_ = true; ///< Only the first Table names its columns.
};

} // namespace

task<> answer_watch(http_session& session, const read_options& options) {
  watch_job job{session, options};
  co_await job.run();
}

} // namespace eventd::runtime
