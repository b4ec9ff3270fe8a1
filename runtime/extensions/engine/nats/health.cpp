// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/nats/health.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>

namespace eventd::runtime::engine::nats {

namespace {

/// The client needs up to a second to notice that a permission was denied.
constexpr milliseconds probe_timeout{2'000};

/// All streams share the account's statistics for this long.
constexpr milliseconds account_life{1'000};

/// How long a shortage counts if nothing shows its end, and how long an entry
/// is kept that nobody uses.
constexpr milliseconds health_memory{60'000};

/// About the size of an event without data, for a stream that is empty.
constexpr uint64_t smallest_event_bytes = 200;

/// The copies of a stream answer their leader every second.
constexpr uint64_t replica_silence_ns = 4'000'000'000;

std::optional<failure> lacks_quorum(const json::value& info) {
  const auto* others = value_at(info, "/cluster/replicas").if_array();
  if (others == nullptr)
    return {};
  auto away = std::ranges::count_if(*others, [](const json::value& x) {
    return value_at(x, "/offline") == true
           || number_at(x, "/active") > replica_silence_ns;
  });
  if (2 * away <= std::ssize(*others))
    return {};
  return failure{ec::unreachable,
                 "has no quorum: " + std::to_string(away) + " of its "
                   + std::to_string(others->size() + 1) + " servers are away",
                 because{actors::too_few_replicas}};
}

/// Returns the limit that one more event would pass, or an empty text.
std::string limit_reached(const json::value& info, std::string_view subject,
                          uint64_t bytes) {
  auto is_past = [&](const char* limit, uint64_t wanted) {
    auto most = number_at(value_at(info, "/config"), limit);
    return most > 0 && wanted > most;
  };
  const auto* counts = value_at(info, "/state/subjects").if_object();
  const auto* count = counts ? counts->if_contains(subject) : nullptr;
  if (count && is_past("/max_msgs_per_subject", number_at(*count, "") + 1))
    return "max_msgs_per_subject";
  if (is_past("/max_msgs", number_at(info, "/state/messages") + 1))
    return "max_msgs";
  if (is_past("/max_bytes", number_at(info, "/state/bytes") + bytes))
    return "max_bytes";
  return {};
}

std::optional<failure> lacks_room(const json::value& info,
                                  const json::value& account,
                                  std::string_view subject) {
  auto count = number_at(info, "/state/messages");
  auto bytes = count == 0 ? smallest_event_bytes
                          : number_at(info, "/state/bytes") / count + 1;
  auto limit = limit_reached(info, subject, bytes);
  if (!limit.empty() && text_at(info, "/config/discard") == "new"
      && (limit != "max_msgs_per_subject"
          || value_at(info, "/config/discard_new_per_subject") == true))
    return failure{ec::unreachable,
                   "is full: it has reached its " + limit + " of "
                     + std::to_string(number_at(info, "/config/" + limit))
                     + ", and discards new messages",
                   because{"TopicFull"}};
  auto copies = number_at(info, "/config/num_replicas");
  // The event replaces an old one, which a single server takes into account.
  if (!limit.empty() && copies == 1)
    bytes = 0;
  const auto& tier = value_at(account, "/tiers/R" + std::to_string(copies));
  const auto& usage = tier.is_null() ? account : tier;
  std::string kind
    = text_at(info, "/config/storage") == "memory" ? "memory" : "storage";
  auto most = number_at(usage, "/limits/max_" + kind);
  // Servers differ in whether the limit of a tier is for each copy.
  if (!tier.is_null())
    most *= copies;
  if (most == 0 || number_at(usage, '/' + kind) + bytes * copies <= most)
    return {};
  return failure{ec::unreachable,
                 "cannot grow: the account in NATS has used up its " + kind
                   + " of " + std::to_string(most) + " bytes",
                 because{"EngineFull"}};
}

failure failure_in_ack(const json::value& ack, const std::string& stream) {
  std::string said{text_at(ack, "/error/description")};
  auto code = static_cast<api_error>(number_at(ack, "/error/err_code"));
  if (code == api_error::no_resources || code == api_error::account_full)
    return {ec::unreachable,
            "NATS is out of storage for the stream " + stream + ": " + said,
            because{"EngineFull"}};
  if (said.starts_with("maximum "))
    return unreachable("the stream " + stream + " in NATS is full: " + said);
  auto is_large = code == api_error::message_too_large
                  || code == api_error::headers_too_large;
  return {is_large ? ec::payload_too_large : ec::unreachable,
          "NATS refuses the event: " + said};
}

} // namespace

result<actors::event_outcome> read_stream_ack(natsMsg* reply,
                                              const std::string& stream) {
  if (natsMsg_IsNoResponders(reply))
    return unreachable("the stream " + stream
                       + " in NATS is missing, has no leader, or does not take "
                         "the subject");
  std::array<unsigned char, 512> buffer{};
  json::monotonic_resource memory{buffer.data(), buffer.size()};
  boost::system::error_code error;
  auto ack = json::parse(body_of(reply), error, &memory);
  // The header Nats-Expected-Stream would let the server check this. But it is
  // stored with the message, and a mirror in NATS 2.9 then refuses that.
  if (auto taker = text_at(ack, "/stream"); !taker.empty() && taker != stream)
    return failure{ec::unreachable,
                   "the stream " + std::string{taker}
                     + " in NATS has taken over the subject of " + stream,
                   because{"TopicRefused"}};
  auto sequence = number_at(ack, "/seq");
  auto is_duplicate = value_at(ack, "/duplicate") == true;
  // A cluster gives one of these answers, depending on its version, while it
  // replicates the original. PARTITIONER then sends the copy again.
  if ((is_duplicate && sequence == 0)
      || static_cast<api_error>(number_at(ack, "/error/err_code"))
           == api_error::duplicate_in_process)
    return failure{ec::not_ready,
                   "NATS is still storing an event with this source and id"};
  if (ack.is_object() && ack.get_object().contains("error"))
    return failure_in_ack(ack, stream);
  if (sequence == 0)
    return failure{ec::timeout,
                   "a client of NATS has answered, not the stream"};
  return actors::event_outcome{ec::none, is_duplicate,
                               log_offset{sequence - 1}};
}

std::optional<failure> refusal_in(const json::value& info,
                                  const json::value& account,
                                  std::string_view subject) {
  auto why = lacks_quorum(info);
  if (value_at(info, "/config/sealed") == true)
    why = failure{ec::unreachable, "is sealed, and takes no more messages",
                  because{"TopicRefused"}};
  if (!why)
    why = lacks_room(info, account, subject);
  if (why)
    why->detail = "the stream " + std::string{text_at(info, "/config/name")}
                  + ' ' + why->detail;
  return why;
}

stream_health::entry_ptr stream_health::find(const actors::topic_plan& plan) {
  auto now = clock::now();
  if (now >= sweep_due_) {
    sweep_due_ = now + health_memory;
    std::erase_if(entries_, [now](const auto& x) {
      return x.second.use_count() == 1 && x.second->used + health_memory < now;
    });
  }
  auto& x = entries_[{plan.name, plan.subject}];
  if (!x)
    x = std::make_shared<entry>(entry{plan.name, plan.subject});
  x->used = now;
  return x;
}

void stream_health::note(entry& x, const failure& why) {
  if (why.reason == "TopicRefused") {
    x.barrier = why;
  } else if (why == ec::timeout && why.reason == "Unauthorized") {
    x.barrier = failure{ec::unreachable,
                        "NATS denies the permission to publish to " + x.subject,
                        because{why.reason}};
  } else if (why.reason == "EngineFull") {
    if (!std::exchange(x.shortage, why))
      account_due_ = {}; // Less usage than now will end it.
    x.shortage_end = clock::now() + health_memory;
    x.shortage_on = client_.connection_number();
    refresh_account();
  }
}

void stream_health::recheck(const entry_ptr& x) {
  if (x->barrier && x->waiting.empty())
    probe(x, [] {});
}

/// Sends a message that every stream refuses. Plain subscribers of the subject
/// see it, so it is sent only when there is a reason.
void stream_health::probe(const entry_ptr& x, client::task then) {
  x->waiting.push_back(std::move(then));
  if (x->waiting.size() > 1)
    return;
  request what;
  what.max_wait = probe_timeout;
  what.make = [subject = x->subject](size_t, const char* reply_to) {
    auto made = make_message(subject, reply_to, "");
    // No name of a stream has a dot.
    if (made
        && natsMsgHeader_Add(made->get(), "Nats-Expected-Stream",
                             "eventd.probe")
             != NATS_OK)
      made = unreachable("cannot write a header for NATS");
    return made;
  };
  what.on_reply = [this, x](size_t, const result<natsMsg*>& reply) {
    if (reply) {
      x->barrier.reset();
      x->probed_on = client_.connection_number();
    }
    if (auto ack = reply ? read_stream_ack(*reply, x->name) : reply.error();
        !ack)
      note(*x, ack.error());
    for (const auto& each : std::exchange(x->waiting, {}))
      each();
  };
  client_.send(std::move(what));
}

/// Routine checks do not wait for the answer, because streams work without it.
void stream_health::refresh_account(client::task then) {
  if (clock::now() < account_due_)
    return then();
  account_due_ = clock::now() + max_wait;
  ask(client_, "INFO", "", {}, 1, [this, then](const result<json::value>& x) {
    account_ = x ? *x : nullptr;
    auto usage
      = number_at(account_, "/storage") + number_at(account_, "/memory");
    if (x && usage < std::exchange(usage_, usage))
      for (const auto& each : entries_)
        each.second->shortage.reset();
    auto is_denied = !x && x.error().reason == "Unauthorized";
    account_due_ = clock::now() + (is_denied ? health_memory : account_life);
    then();
  });
}

std::optional<failure> stream_health::review(const entry_ptr& x,
                                             const actors::topic_plan& plan,
                                             const json::value& info) {
  x->subject = subject_in(value_at(info, "/config"), plan);
  recheck(x);
  if (x->shortage) {
    refresh_account();
    // If the statistics show the shortage, they will also show its end.
    if (clock::now() > x->shortage_end
        || x->shortage_on != client_.connection_number()
        || refusal_in(info, account_, x->subject))
      x->shortage.reset();
  }
  return x->barrier ? x->barrier : x->shortage;
}

void stream_health::check(const actors::topic_plan& plan,
                          const json::value& info, refusal_handler then) {
  auto x = find(plan);
  review(x, plan, info);
  refresh_account();
  if (auto why = refusal_in(info, account_, x->subject))
    return then(std::move(why));
  auto finish = [x, then = std::move(then)] {
    then(x->barrier ? x->barrier : x->shortage);
  };
  // The plain subscribers of a stream that is in use expect only events.
  auto is_untried = has_login_ && number_at(info, "/state/last_seq") == 0;
  if (x->barrier || (is_untried && x->probed_on != client_.connection_number()))
    probe(x, finish);
  else
    finish();
}

} // namespace eventd::runtime::engine::nats
