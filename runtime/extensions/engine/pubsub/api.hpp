// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <mutex>
#include <string>

#include "actors/source/pubsub/client.hpp"
#include "runtime/base/threads/job_pool.hpp"
#include "runtime/extensions/engine/driver.hpp"

namespace eventd::runtime::engine::pubsub {

namespace json = boost::json;

/// How long a publish waits for its answer. Google's clients wait for a minute,
/// but the gateway gives up after `limits::ask_timeout_s`.
inline constexpr milliseconds publish_timeout{25'000};

/// Calls the REST API of Pub/Sub for one project. Threads: any.
class api {
public:
  api(actors::engine_access access, const driver_wiring& wiring)
    : access_(std::move(access)), call_(wiring.call), client_(access_.servers) {
  }

  /// Blocks. After `ec::timeout` and `ec::outcome_unknown`, the call may have
  /// had its effect.
  /// @param path is below the project: "topics/orders:publish"
  result<json::object> call(const char* method, const std::string& path,
                            const std::string& body = {},
                            milliseconds wait = max_wait);

  /// Blocks, and repeats what fails for a passing cause within `max_wait`.
  /// @errors `ec::timeout` if the messages may be stored, or `ec::unreachable`
  result<void> publish(const std::string& path, const std::string& body,
                       clock::time_point deadline);

  std::string full_name(const std::string& path) const {
    return "projects/" + access_.space + '/' + path;
  }

  bool is_emulator() const { return access_.servers.starts_with("http://"); }

private:
  result<void> renew_token();
  result<json::object> exchange(actors::http_call what, milliseconds wait);

  const actors::engine_access access_;
  const decltype(driver_wiring::call) call_;
  std::mutex mutex_; ///< Guards the members below.
  actors::pubsub_client client_;
  clock::time_point next_renewal_; ///< The earliest, while there is a token.
};

/// The arguments must outlive the calls of the result.
std::unique_ptr<actors::engine_log> make_log(const actors::topic_plan& plan,
                                             api& server, job_pool& jobs);
std::unique_ptr<actors::engine_inbox> make_inbox(const actors::inbox_plan& plan,
                                                 api& server, job_pool& jobs);

} // namespace eventd::runtime::engine::pubsub
