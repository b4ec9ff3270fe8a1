// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How WORKLOAD answers deliveries, requests to a Service, and readers of logs.

#include <algorithm>
#include <utility>

#include "actors/channel/lineage.hpp"
#include "actors/protocol/error.hpp"
#include "actors/workload/workload_impl.hpp"

namespace eventd::actors {

namespace {

constexpr uint64_t log_wait_ms_max = 10'000;

/// A container's port accepts connections for a moment after its process has
/// died. So a delivery without an answer keeps its place for this long, or its
/// sender would use up an attempt of one event after the other. With
/// `instance_wait_ms`, it is less than what a SUBSCRIPTION adds to its timeout.
constexpr int64_t unanswered_hold_ms = 1'000;

caf::error unreadable_request() {
  return to_caf(
    failure{ec::invalid_request, "the request to the workload cannot be read"});
}

/// Returns the URL with `address` in place of its host.
std::string url_at(const std::string& address, std::string_view url) {
  auto rest = url.find_first_of("/?", std::string_view{"http://"}.size());
  return "http://" + address
         + std::string{rest == url.npos ? "/" : url.substr(rest)};
}

proxied_answer proxied_answer_of(http_reply x) {
  proxied_answer made{static_cast<uint32_t>(x.status), {}, std::move(x.body)};
  for (auto& [name, value] : x.headers)
    made.headers.push_back({std::move(name), std::move(value)});
  return made;
}

} // namespace

void workload_impl::add(open_request x, workload_core::request asked) {
  asked.id = ++serial_;
  auto ok
    = bytes_ > 0 && bytes_ + x.bytes > workload_bytes_max
        ? failure{ec::overloaded, "the requests in progress at "
                                    + core_.order().title + " are too large"}
        : core_.add(std::move(asked), now());
  if (!ok) {
    x.promise.deliver(to_caf(ok.error()));
    return;
  }
  bytes_ += x.bytes;
  requests_.emplace(serial_, std::move(x));
  pump();
}

caf::result<delivery_outcome> workload_impl::deliver(delivery_request& x) {
  if (x.event.size() != 1)
    return unreadable_request();
  auto event = x.event[0];
  workload_core::request asked;
  if (core_.order().shape == workload_shape::job) {
    asked.identity = std::string{event.source()} + ' ' + std::string{event.id()}
                     + ' ' + std::to_string(lineage_of(event).digest);
    asked.event = wiring_.event_json(event);
  }
  auto bytes = event.record().size();
  add({make_response_promise(), std::move(x), bytes}, std::move(asked));
  return caf::delegated<delivery_outcome>{};
}

caf::result<proxied_answer> workload_impl::proxy(proxied_request& x) {
  if (!x.target.starts_with('/') || core_.order().shape == workload_shape::job)
    return unreadable_request();
  auto bytes = x.bytes();
  add({make_response_promise(), std::move(x), bytes}, {0, false});
  return caf::delegated<proxied_answer>{};
}

void workload_impl::send_on(const workload_steps::send& x) {
  auto& what = requests_.at(x.request).what;
  if (auto* event = std::get_if<delivery_request>(&what))
    send_event(x.request, std::move(*event), x.address);
  else
    send_request(x.request, std::get<proxied_request>(std::move(what)),
                 x.address);
}

void workload_impl::send_event(uint64_t id, delivery_request x,
                               const std::string& address) {
  x.target = url_at(address, x.target);
  x.ca = nullptr;
  x.is_to_instance = true;
  request(wiring_.dispatcher, caf::infinite, atom::deliver_v, std::move(x))
    .then(
      [this, id](delivery_outcome& outcome) {
        if (outcome.status != 0)
          return finish_event(id, std::move(outcome));
        after(unanswered_hold_ms,
              [this, id, outcome] { finish_event(id, outcome); });
      },
      [this, id](const caf::error& why) { fail_request(id, from_caf(why)); });
}

void workload_impl::finish_event(uint64_t id, delivery_outcome outcome) {
  // The event is not to blame if eventd has ended the instance.
  if (core_.finish(id) && outcome.status == 0)
    answer({id, failure{ec::no_responders, "its instance was stopped"}});
  else
    answer(id, caf::make_message(std::move(outcome)));
  pump();
}

void workload_impl::fail_request(uint64_t id, failure why) {
  if (why.reason == port_is_closed) {
    core_.finish_unsent(id, now());
    why = {ec::no_responders, "its instance has closed its port"};
  } else {
    core_.finish(id);
  }
  answer({id, why});
  pump();
}

void workload_impl::send_request(uint64_t id, proxied_request x,
                                 const std::string& address) {
  http_call call;
  call.method = std::move(x.method);
  call.url = "http://" + address + x.target;
  for (auto& [name, value] : x.headers)
    call.headers.emplace_back(std::move(name), std::move(value));
  call.body = std::move(x.body);
  call.trust.is_configured = true;
  call.timeout_ms = std::min(core_.order().timeout_ms, proxied_ms_max);
  call.is_proxied = true;
  // If a kept connection breaks, HOST sends the request again.
  call.is_once = call.method != "GET" && call.method != "HEAD";
  request(wiring_.host, caf::infinite, atom::call_v,
          wiring_.uid + '/' + std::to_string(this->id()) + '/'
            + std::to_string(id),
          host_request{std::move(call)})
    .then(
      [this, id](host_answer& reply) {
        core_.finish(id);
        answer(id, caf::make_message(proxied_answer_of(
                     std::get<http_reply>(std::move(reply)))));
        pump();
      },
      [this, id](const caf::error& error) {
        auto why = from_caf(error);
        // The instance may have acted on it, so nobody may send it again.
        if (why != ec::timeout && why != ec::overloaded)
          why.code = ec::unreachable;
        fail_request(id, std::move(why));
      });
}

void workload_impl::answer(uint64_t id, caf::message x) {
  if (auto found = requests_.extract(id)) {
    bytes_ -= found.mapped().bytes;
    found.mapped().promise.deliver(std::move(x));
  }
}

void workload_impl::answer(const workload_steps::answer& x) {
  if (!x.outcome)
    return answer(x.request, caf::make_message(to_caf(x.outcome.error())));
  delivery_outcome made;
  made.status = x.outcome->empty() ? 200 : 500;
  made.error = made.body = *x.outcome;
  answer(x.request, caf::make_message(std::move(made)));
}

// -- logs ---------------------------------------------------------------------

caf::result<log_answer> workload_impl::read(log_request& what) {
  if (readers_.size() >= log_readers_max)
    return to_caf(failure{ec::overloaded, "too many follow the logs of "
                                            + core_.order().title});
  auto end_ms
    = now().ms + static_cast<int64_t>(std::min(what.wait_ms, log_wait_ms_max));
  readers_.push_back({make_response_promise(), std::move(what), end_ms});
  wake_readers(now());
  return caf::delegated<log_answer>{};
}

result<log_answer> workload_impl::read_now(const log_request& what) const {
  const auto& all = core_.instances();
  auto x = std::ranges::find_if(
    all, [&](const instance& y) { return y.pod.name == what.pod; });
  if (x == all.end())
    return failure{ec::not_found, "pods \"" + what.pod + "\" not found"};
  auto who = "container \"" + x->from->frame.container + "\" in pod \""
             + what.pod + '"';
  auto found = lanes_.find(what.pod);
  const auto* lane = found == lanes_.end() ? nullptr : &found->second;
  // While it waits to start again, its last process is the previous one, too.
  auto wants_older = what.previous && x->pod.phase != pod_phase::waiting;
  if (lane && (wants_older ? lane->previous : lane->log))
    return (wants_older ? lane->previous : lane->log)->read(what);
  return failure{ec::invalid_request,
                 what.previous
                   ? "previous terminated " + who + " not found"
                   : who + " is waiting to start: " + x->pod.reason};
}

void workload_impl::wake_readers(moment at) {
  std::erase_if(readers_, [&](log_reader& x) {
    auto found = read_now(x.what);
    if (found && found->text.empty() && !found->is_ended && at.ms < x.end_ms) {
      wake_at(x.end_ms);
      return false;
    }
    if (found)
      x.promise.deliver(std::move(*found));
    else
      x.promise.deliver(to_caf(found.error()));
    return true;
  });
}

} // namespace eventd::actors
