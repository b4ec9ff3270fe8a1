// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/dispatcher.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>

#include "actors/base/budgets/storage_meter.hpp"
#include "actors/base/object/document.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/delivery/outgoing.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Targets that are known. Past it: only those with an attempt on the wire.
constexpr size_t targets_max = 1'024;

/// The URL of a channel may lead to another node. Its lack of room must not use
/// up the retries either, so its refusal becomes the error that a local channel
/// gives. A member of a group is no channel, even if it passes such a refusal
/// on.
result<actors::delivery_outcome>
unless_out_of_room(const actors::delivery_request& request,
                   actors::delivery_outcome&& x) {
  if (x.status == 507 && request.origin.subscription.empty())
    if (auto problem = actors::parse_document(x.body))
      for (const auto* reason : {actors::storage_key, actors::full_disk_reason})
        if (actors::string_at(*problem, "field") == reason)
          return failure{ec::no_space,
                         std::string{actors::string_at(*problem, "detail")},
                         because{reason}};
  return std::move(x);
}

/// A subscription's status goes on with "from URL".
failure unsent(failure why) {
  why.detail += "; so there is no answer";
  return why;
}

} // namespace

dispatcher::dispatcher(net::io_context& context, dispatcher_options options)
  : context_(context), options_(std::move(options)),
    client_(context, options_.answers, options_.idle_connections_max, {},
            options_.proxy, options_.guard) {}

void dispatcher::deliver(actors::delivery_request&& request,
                         delivery_promise promise) {
  if (options_.draining)
    return promise.answer(node_stops());
  if (running_ >= options_.attempts_max)
    return promise.answer(
      failure{ec::overloaded, "too many deliveries are in progress"});
  if (request.event.size() != 1)
    return promise.answer(
      failure{ec::internal, "a delivery holds exactly one event"});
  auto to = target_of(request);
  if (!to)
    return promise.answer(outcome_of(to.error()));
  share took{*to, request.event[0].record().size()};
  if (auto ok = admit(took); !ok)
    return promise.answer(ok.error());
  ++running_;
  ++options_.load.attempts;
  net::co_spawn(context_, run(std::move(request), std::move(promise), took),
                [this, took](std::exception_ptr thrown) {
                  // Its promise was answered when it was destroyed.
                  if (thrown)
                    end(took);
                });
}

/// Takes its share of the bounds. A target that has nothing on the wire gets
/// what the others, which are slow, may not have.
result<void> dispatcher::admit(const share& x) {
  auto busy = x.to->attempts > 0;
  auto quarter = options_.load.events.bytes_max() / 4;
  if (busy
      && (x.to->bytes + x.bytes > quarter
          || x.to->attempts >= target_attempts_max()))
    return failure{ec::overloaded, "too many deliveries to it are in progress"};
  // An event of any size can take the place of the last quarter.
  auto upto = 3 * quarter + (busy ? 0 : std::max(quarter, x.bytes));
  // Such an event can overdraw a small pool. It must not block all targets.
  if (!busy && x.bytes <= limits::small_body_bytes_max
      && quarter < limits::body_bytes_max)
    upto += limits::body_bytes_max;
  if (!options_.load.events.take(x.bytes, upto))
    return failure{ec::overloaded, "the deliveries in progress are too large"};
  x.to->bytes += x.bytes;
  ++x.to->attempts;
  return {};
}

/// Where few files may be open one target does not take all attempts.
size_t dispatcher::target_attempts_max() const {
  return std::max<size_t>(options_.attempts_max / 2, 1);
}

task<> dispatcher::run(actors::delivery_request request,
                       delivery_promise promise, share took) {
  auto finish = [&](result<actors::delivery_outcome> outcome) {
    if (ended_.empty())
      net::post(context_, [this] { answer_all(); });
    ended_.push_back({std::move(promise), std::move(outcome), std::move(took)});
  };
  result<delivery_proof> proof;
  if (!request.secrets.empty())
    proof = co_await proofs_.find(request);
  if (!proof && is_retryable(proof.error()))
    co_return finish(proof.error());
  if (!proof)
    co_return finish(outcome_of(unsent(proof.error())));
  auto& to = *took.to;
  auto text = build_delivery(request, to.url, *proof);
  auto timeout_ms = std::max<int64_t>(request.timeout_ms, 1);
  exchange_options how{.uses_body = use_of_answer(request)};
  auto answer = co_await client_.exchange(to.url, std::move(text), timeout_ms,
                                          to.answers, to.trust, how);
  finish(judge(request, *proof, std::move(answer)));
}

/// What one turn of the I/O thread brings: a subscription that gets all of it
/// at once is woken once. It counts the attempts.
void dispatcher::answer_all() {
  for (auto& x : std::exchange(ended_, {})) {
    x.promise.answer(std::move(x.outcome));
    end(x.took);
  }
}

void dispatcher::end(const share& took) {
  auto& to = *took.to;
  to.bytes -= took.bytes;
  if (--to.attempts == 0 && targets_.size() > targets_max)
    targets_.erase(to.key);
  options_.load.events.give_back(took.bytes);
  --running_;
  --options_.load.attempts;
  options_.on_ended();
}

result<std::shared_ptr<dispatcher::target>>
dispatcher::target_of(const actors::delivery_request& request) {
  if (request.is_to_instance) {
    // It has a key of its own, because users may not name this URL.
    auto found = target_of('\n' + request.target, request.target, {});
    if (found && !(*found)->trust) {
      actors::http_trust trust;
      trust.is_configured = true;
      (*found)->trust = std::make_shared<const actors::http_trust>(trust);
    }
    return found;
  }
  if (!request.ca || request.ca->empty())
    return target_of(request.target, request.target, {});
  return target_of(request.target + '\n' + *request.ca, request.target,
                   *request.ca);
}

/// A few URLs are used over and over.
result<std::shared_ptr<dispatcher::target>>
dispatcher::target_of(const std::string& key, const std::string& url_text,
                      const std::string& ca) {
  if (auto found = targets_.find(key); found != targets_.end())
    return found->second;
  auto url = EVENTD_TRY(parse_http_url(url_text));
  if (targets_.size() >= targets_max)
    std::erase_if(targets_,
                  [](const auto& x) { return x.second->attempts == 0; });
  auto made = std::make_shared<target>(key, std::move(url),
                                       options_.answers.bytes_max() / 4);
  if (!ca.empty()) {
    actors::http_trust trust;
    trust.ca = ca;
    trust.also_system = true;
    made->trust = std::make_shared<const actors::http_trust>(std::move(trust));
  }
  return targets_[key] = std::move(made);
}

/// Returns an error if the attempt does not count.
result<actors::delivery_outcome>
dispatcher::judge(const actors::delivery_request& request,
                  const delivery_proof& proof,
                  result<std::unique_ptr<client_answer>> answer) const {
  if (answer) {
    auto outcome = outcome_of(**answer, options_.wall_ms());
    if (!request.secrets.empty())
      hide_credentials(proof, **answer, outcome);
    add_plain_answer(request, **answer, outcome);
    return unless_out_of_room(request, std::move(outcome));
  }
  // Cut by ourselves: the event is delivered by the next start, and this
  // attempt must not count against its subscriber.
  if (is_closed_)
    return node_stops();
  // Others may be to blame: it is made again, and not counted either.
  if (answer.error() == ec::overloaded)
    return answer.error();
  // WORKLOAD restarts such an instance.
  if (request.is_to_instance && answer.error().reason == actors::port_is_closed)
    return answer.error();
  if (answer.error() == ec::forbidden)
    return outcome_of(unsent(answer.error()));
  return outcome_of(answer.error());
}

} // namespace eventd::runtime
