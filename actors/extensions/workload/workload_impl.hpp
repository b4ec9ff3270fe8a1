// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/extensions/workload/pod_log.hpp"
#include "actors/extensions/workload/source_view.hpp"
#include "actors/extensions/workload/workload.hpp"

namespace eventd::actors {

/// The most bytes of the requests that one workload has. More get
/// `ec::overloaded`, unless it has none.
inline constexpr size_t workload_bytes_max = size_t{32} << 20;

/// The most readers that wait for the logs of one workload. More get
/// `ec::overloaded`.
inline constexpr size_t log_readers_max = 256;

/// WORKLOAD: carries out the steps of its core.
class workload_impl final : public workload_actor::base {
public:
  workload_impl(caf::actor_config& config, workload_wiring wiring,
                workload_order order);

  const char* name() const override { return "eventd.workload"; }
  behavior_type make_behavior() override;

private:
  struct open_request {
    std::function<void(caf::message)> then; ///< It takes the answer.
    std::variant<delivery_request, proxied_request> what;
    size_t bytes = 0;
  };

  /// The processes of one Pod.
  struct pod_slot {
    std::string name;  ///< At HOST. Empty while there is no process.
    uint32_t asks = 0; ///< Requests to HOST that are not answered yet.
    std::string tail;  ///< The last lines of the process.
    std::optional<pod_log> log;
    std::optional<pod_log> previous;
    bool has_spoken = false; ///< `log` is of the present process.
    std::string noted;       ///< Its last failure in the node's log.
  };

  struct log_reader {
    caf::response_promise promise;
    log_request what;
    int64_t end_ms = 0;
  };

  moment now() const;
  void pump();
  void wake_at(int64_t ms);
  void end_now();

  void start(workload_steps::start& x);
  void ask_host(const std::string& pod, host_request what);
  void hear(const std::string& pod, const result<program_update>& update);
  void close(pod_slot& slot);
  void forget_slots();
  const instance* source_instance() const;
  void report(moment at);

  // workload_requests.cpp
  void add(open_request x, instance_pool::request asked,
           const std::string& host);
  void add_event(delivery_request x, transform_relay::handler then);
  void send_to_sink(delivery_request x, transform_relay::handler then);
  caf::result<delivery_outcome> deliver(delivery_request& x);
  caf::result<proxied_answer> proxy(proxied_request& x);
  void send_on(const workload_steps::send& x);
  void send_event(const workload_steps::send& to, delivery_request x);
  void send_request(const workload_steps::send& to, proxied_request x);
  void finish_event(uint64_t id, delivery_outcome outcome);
  void fail_request(uint64_t id, failure why);
  void answer(uint64_t id, caf::message x);
  void answer(const workload_steps::answer& x);
  caf::result<log_answer> read(log_request& what);
  result<log_answer> read_now(const log_request& what) const;
  void wake_readers(moment at);

  const workload_wiring wiring_;
  workload_core core_;
  transform_relay relay_;
  std::map<uint64_t, open_request> requests_;
  std::map<std::string, pod_slot> slots_; ///< By the name of the Pod.
  std::vector<log_reader> readers_;
  std::vector<caf::response_promise> stoppers_; ///< They wait for its end.
  std::vector<caf::response_promise> resters_;  ///< They wait for `requests_`.
  source_view source_;
  std::vector<pod_state> reported_;
  bool has_update_ = true;    ///< The next report must be sent.
  bool has_output_ = false;   ///< The same, but it can wait.
  int64_t report_due_ms_ = 0; ///< For `has_output_`.
  std::set<int64_t> timers_;  ///< When `pump` is going to be called.
  uint64_t started_ = 0;      ///< See `workload_report`.
  size_t bytes_ = 0;
  uint64_t serial_ = 0;
};

} // namespace eventd::actors
