// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How WORKLOAD answers deliveries, requests to a Service, and readers of logs.

#include <algorithm>
#include <utility>

#include "actors/base/errors/error.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/extensions/workload/workload_impl.hpp"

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

std::function<void(caf::message)>
taking_outcome(transform_relay::handler then) {
  return [then = std::move(then)](caf::message x) {
    if (x.match_elements<caf::error>())
      then(from_caf(x.get_as<caf::error>(0)));
    else
      then(std::move(x.get_mutable_as<delivery_outcome>(0)));
  };
}

proxied_answer proxied_answer_of(http_reply x) {
  proxied_answer made{static_cast<uint32_t>(x.status), {}, std::move(x.body)};
  for (auto& [name, value] : x.headers)
    made.headers.push_back({std::move(name), std::move(value)});
  return made;
}

} // namespace

void workload_impl::add(open_request x, instance_pool::request asked,
                        const std::string& host) {
  asked.id = ++serial_;
  auto ok
    = bytes_ > 0 && bytes_ + x.bytes > workload_bytes_max
        ? failure{ec::overloaded, "the requests in progress at "
                                    + core_.order().title + " are too large"}
        : core_.add(std::move(asked), host, now());
  if (!ok)
    return x.then(caf::make_message(to_caf(ok.error())));
  bytes_ += x.bytes;
  requests_.emplace(serial_, std::move(x));
}

caf::result<delivery_outcome> workload_impl::deliver(delivery_request& x) {
  if (x.event.size() != 1)
    return unreadable_request();
  auto then =
    [promise = make_response_promise()](result<delivery_outcome> done) mutable {
      if (done)
        promise.deliver(std::move(*done));
      else
        promise.deliver(to_caf(done.error()));
    };
  if (const auto& transform = core_.order().transform)
    relay_.deliver(*transform, std::move(x), std::move(then));
  else
    add_event(std::move(x), std::move(then));
  pump();
  return caf::delegated<delivery_outcome>{};
}

void workload_impl::send_to_sink(delivery_request x,
                                 transform_relay::handler then) {
  auto id = ++serial_;
  auto bytes = x.event.records().size();
  bytes_ += bytes;
  requests_[id] = {taking_outcome(std::move(then)), {}, bytes};
  auto finish = [this, id](auto& done) {
    answer(id, caf::make_message(std::move(done)));
    pump();
  };
  const auto& receiver = wiring_.router.receiver_of(x.to);
  request(receiver, caf::infinite, atom::deliver_v, std::move(x))
    .then([finish](delivery_outcome& done) { finish(done); },
          [finish](caf::error& why) { finish(why); });
}

void workload_impl::add_event(delivery_request x,
                              transform_relay::handler then) {
  auto event = x.event[0];
  instance_pool::request asked;
  if (core_.order().shape == workload_shape::job) {
    asked.identity = std::string{event.source()} + ' ' + std::string{event.id()}
                     + ' ' + std::to_string(lineage_of(event).digest);
    asked.event = wiring_.event_json(event);
  }
  auto bytes = event.record().size();
  auto host = x.target.substr(x.target.find("//") + 2);
  add({taking_outcome(std::move(then)), std::move(x), bytes}, std::move(asked),
      host);
}

caf::result<proxied_answer> workload_impl::proxy(proxied_request& x) {
  if (!x.target.starts_with('/') || core_.order().shape == workload_shape::job
      || core_.order().transform)
    return unreadable_request();
  auto bytes = x.bytes();
  auto header = std::ranges::find(x.headers, "Host", &http_header::name);
  auto host = header == x.headers.end() ? "" : header->value;
  auto then = [promise = make_response_promise()](caf::message done) mutable {
    promise.deliver(std::move(done));
  };
  add({std::move(then), std::move(x), bytes}, {0, false}, host);
  pump();
  return caf::delegated<proxied_answer>{};
}

void workload_impl::send_on(const workload_steps::send& x) {
  auto& what = requests_.at(x.request).what;
  if (auto* event = std::get_if<delivery_request>(&what))
    send_event(x, std::move(*event));
  else
    send_request(x, std::get<proxied_request>(std::move(what)));
}

void workload_impl::send_event(const workload_steps::send& to,
                               delivery_request x) {
  auto id = to.request;
  x.target = url_at(to.address, x.target);
  if (to.has_own_timeout)
    x.timeout_ms = std::min(x.timeout_ms, to.timeout_ms);
  x.ca = nullptr;
  x.is_to_instance = true;
  request(wiring_.router.http, caf::infinite, atom::deliver_v, std::move(x))
    .then(
      [this, id](delivery_outcome& outcome) {
        if (outcome.status != 0)
          return finish_event(id, std::move(outcome));
        run_after(this, unanswered_hold_ms,
                  [this, id, outcome] { finish_event(id, outcome); });
      },
      [this, id](const caf::error& why) { fail_request(id, from_caf(why)); });
}

void workload_impl::finish_event(uint64_t id, delivery_outcome outcome) {
  if (outcome.status != 0)
    core_.note_answer(id);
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

void workload_impl::send_request(const workload_steps::send& to,
                                 proxied_request x) {
  auto id = to.request;
  http_call call;
  // If a kept connection breaks, HOST sends the request again.
  call.is_once = !x.is_repeatable();
  call.method = std::move(x.method);
  call.url = "http://" + to.address + x.target;
  for (auto& [name, value] : x.headers)
    call.headers.emplace_back(std::move(name), std::move(value));
  call.body = std::move(x.body);
  call.trust.is_configured = true;
  call.timeout_ms = std::min(to.timeout_ms, proxied_ms_max);
  call.is_proxied = true;
  request(wiring_.host, caf::infinite, atom::call_v,
          wiring_.uid + '/' + std::to_string(this->id()) + '/'
            + std::to_string(id),
          host_request{std::move(call)})
    .then(
      [this, id](host_answer& reply) {
        core_.note_answer(id);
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
    found.mapped().then(std::move(x));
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
    return to_caf(failure{ec::overloaded, "too many clients follow the logs of "
                                            + core_.order().title});
  auto end_ms
    = now().ms + static_cast<int64_t>(std::min(what.wait_ms, log_wait_ms_max));
  readers_.push_back({make_response_promise(), std::move(what), end_ms});
  wake_readers(now());
  return caf::delegated<log_answer>{};
}

result<log_answer> workload_impl::read_now(const log_request& what) const {
  const auto* x = core_.find(what.pod);
  if (!x)
    return failure{ec::not_found, "pods \"" + what.pod + "\" not found"};
  auto who = "container \"" + x->from->frame.container + "\" in pod \""
             + what.pod + '"';
  auto found = slots_.find(what.pod);
  const auto* slot = found == slots_.end() ? nullptr : &found->second;
  // While it waits to start again, its last process is the previous one, too.
  auto wants_older = what.previous && x->pod.phase != pod_phase::waiting;
  if (slot && (wants_older ? slot->previous : slot->log))
    return (wants_older ? slot->previous : slot->log)->read(what);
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
