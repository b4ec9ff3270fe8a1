// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/link/translation.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "actors/base/budgets/admission.hpp"
#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/connections.hpp"
#include "actors/base/protocol/erase.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "actors/base/protocol/node_interfaces.hpp"
#include "actors/base/protocol/queues.hpp"
#include "actors/base/text/named_fields.hpp"
#include "actors/cluster/link/older_nodes.hpp"
#include "actors/cluster/link/tail_fields.hpp"
#include "actors/cluster/link/wire_verbs.hpp"
#include "actors/cluster/link/workload_fields.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

// -- the fields of calls to a READER ------------------------------------------

void each_field(auto& f, state_request& x) {
  f("shard", x.shard.value);
  f("token", x.token);
  f("offset", x.offset);
  f("part", x.part);
  f("applied", x.applied_min.value);
  f("from", x.from);
  f("bytes", x.bytes_max);
  f("term", x.term_max.value);
}

namespace {

template <class T>
const T* payload_if(const caf::message& x) {
  auto is_there = !x.empty() && x.match_element<T>(x.size() - 1);
  return is_there ? &x.get_as<T>(x.size() - 1) : nullptr;
}

template <class T>
void replace_payload(caf::message& x, T payload) {
  x = caf::message::concat(x.drop_right(1),
                           caf::make_message(std::move(payload)));
}

// -- payloads that are sent as text -------------------------------------------

struct text_codec {
  void (*write)(caf::message&) = nullptr;
  result<void> (*read)(caf::message&) = nullptr;
};

/// older_nodes.hpp overloads these two for some types.
std::string payload_text(const auto& x) {
  return to_fields(x);
}

result<void> read_payload(const std::string& text, auto& x) {
  return parse_fields(text, x);
}

template <class T>
void write_as_text(caf::message& x) {
  if (const auto* payload = payload_if<T>(x))
    replace_payload(x, payload_text(*payload));
}

template <class T>
result<void> read_from_text(caf::message& x) {
  T payload;
  const auto* text = payload_if<decltype(payload_text(payload))>(x);
  if (text == nullptr)
    return failure{ec::invalid_request, "a message lacks its payload"};
  auto done = read_payload(*text, payload);
  if (done)
    replace_payload(x, std::move(payload));
  return done;
}

template <class T>
constexpr text_codec as_text{write_as_text<T>, read_from_text<T>};

/// A query is sent as its prefix. Other requests have the same verbs.
constexpr text_codec as_prefix{
  [](caf::message& x) {
    if (const auto* query = payload_if<report_query>(x))
      replace_payload(x, query->prefix);
  },
  [](caf::message& x) -> result<void> {
    if (const auto* prefix = payload_if<std::string>(x))
      replace_payload(x, report_query{*prefix});
    return {};
  }};

/// A change of members is sent as its verb, its node and its address.
constexpr text_codec as_member_words{
  [](caf::message& x) {
    if (const auto* y = payload_if<member_change>(x))
      x = caf::make_message(atom::change_v, verb_of(*y), y->node, y->address);
  },
  [](caf::message& x) -> result<void> {
    if (!x.match_elements<atom::change, std::string, uint64_t, std::string>())
      return failure{ec::invalid_request, "a message lacks its payload"};
    const auto& verb = x.get_as<std::string>(1);
    const auto* found = std::ranges::find(member_verbs, verb);
    if (found == member_verbs.end())
      return failure{ec::invalid_request, "no such change: " + verb};
    auto kind = static_cast<member_change::kind>(found - member_verbs.begin());
    x = caf::make_message(
      atom::change_v,
      member_change{kind, x.get_as<uint64_t>(2), x.get_as<std::string>(3)});
    return {};
  }};

/// A request for a whole state is sent as three fields, and any other as text.
constexpr text_codec as_state_fields{
  [](caf::message& x) {
    if (const auto* y = payload_if<state_request>(x);
        y != nullptr && y->part == state_part::whole)
      x = caf::make_message(atom::fetch_v, y->shard, y->token, y->offset);
    else
      write_as_text<state_request>(x);
  },
  [](caf::message& x) -> result<void> {
    if (x.match_elements<atom::fetch, std::string>())
      return read_from_text<state_request>(x);
    if (x.match_elements<atom::fetch, shard_id, uint64_t, uint64_t>())
      x = caf::make_message(atom::fetch_v,
                            state_request{x.get_as<shard_id>(1),
                                          x.get_as<uint64_t>(2),
                                          x.get_as<uint64_t>(3)});
    return {};
  }};

struct call_form {
  call_name name;
  uint32_t since = 1; ///< The protocol version that has brought it.
  text_codec request = {};
  text_codec answer = {};
};

/// The calls that are newer than their target, or have a payload as text.
constexpr auto call_forms = std::to_array<call_form>({
  {{call_target::store, atom::change::value},
   feature::objects,
   as_text<forwarded_change>,
   as_text<object_response>},
  {{call_target::subscription, atom::inquire::value},
   feature::inquiries,
   as_text<inquiry_request>,
   as_text<inquiry_answer>},
  {{call_target::controller, atom::inquire::value},
   feature::v0_15,
   as_text<inquiry_request>,
   as_text<inquiry_answer>},
  {{call_target::controller, atom::hook::value},
   feature::sources,
   as_text<hook_request>,
   as_text<hook_response>},
  {{call_target::controller, atom::sources::value},
   feature::sources,
   as_prefix,
   as_text<std::vector<source_report>>},
  {{call_target::reader, atom::fetch::value},
   feature::first_release,
   as_state_fields},
  {{call_target::supervisor, atom::subs::value},
   feature::first_release,
   as_prefix},
  {{call_target::supervisor, atom::chans::value},
   feature::first_release,
   as_prefix},
  {{call_target::membership, atom::change::value},
   feature::first_release,
   as_member_words,
   as_text<cluster_view>},
  {{call_target::channel, atom::deliver::value}, feature::overdraft},
  {{call_target::channel, atom::append_if::value},
   feature::conditions,
   as_text<append_conditions>},
  {{call_target::channel, atom::erase::value},
   feature::erased_events,
   as_text<erase_request>,
   as_text<erase_answer>},
  {{call_target::channel, atom::erased::value},
   feature::erased_events,
   as_text<kept_events>,
   as_text<kept_events>},
  {{call_target::channel, atom::moved::value}, feature::moved_logs},
  {{call_target::eraser, atom::await::value}, feature::erased_events},
  {{call_target::channel, atom::produce::value},
   feature::engines,
   {},
   as_text<append_report>},
  {{call_target::channel, atom::schedule::value},
   feature::delayed_events,
   as_text<schedule_request>,
   as_text<schedule_answer>},
  {{call_target::workload, atom::proxy::value},
   feature::workloads,
   as_text<proxied_request>,
   as_text<proxied_answer>},
  {{call_target::workload, atom::read::value},
   feature::workloads,
   as_text<log_request>,
   as_text<log_answer>},
  {{call_target::workload, atom::stop::value},
   feature::workloads,
   as_text<end_request>,
   as_text<end_answer>},
  {{call_target::queue, atom::call::value},
   feature::queues,
   as_text<queue_request>,
   as_text<queue_answer>},
  {{call_target::queue, atom::inquire::value},
   feature::amqp_management,
   as_text<connection_query>,
   as_text<connection_page>},
});

const call_form* form_of(call_name call) {
  const auto* found = std::ranges::find_if(call_forms, [call](const auto& x) {
    return x.name.target == call.target && x.name.verb == call.verb;
  });
  return found == call_forms.end() ? nullptr : found;
}

text_codec codec_of(call_name call, call_part part) {
  const auto* form = form_of(call);
  if (form == nullptr)
    return {};
  return part == call_part::request ? form->request : form->answer;
}

// -- payloads that have a tail ------------------------------------------------

/// Calls `f` with the payload if it is a `T`, or with each `T` in its list.
template <class T>
void each_payload(caf::message& x, auto& f) {
  if (payload_if<T>(x))
    f(x.get_mutable_as<T>(x.size() - 1));
  else if (payload_if<std::vector<T>>(x))
    for (auto& item : x.get_mutable_as<std::vector<T>>(x.size() - 1))
      f(item);
}

/// @param has_tail a read has one only if its channel has erased events
void each_with_tail(caf::message& x, bool has_tail, auto f) {
  each_payload<subscription_status>(x, f);
  each_payload<channel_status>(x, f);
  if (const auto* read = payload_if<read_result>(x);
      read && (has_tail || read->erased.version.value != 0))
    each_payload<read_result>(x, f);
  each_payload<report_query>(x, f);
  each_payload<delivery_request>(x, f);
  each_payload<delivery_outcome>(x, f);
}

} // namespace

call_name name_call(call_target target, const caf::message& request) {
  if (request.empty() || !request.match_element<caf::atom_value>(0))
    return {target};
  auto verb = request.get_as<caf::atom_value>(0);
  if (const auto* renamed = wire_verb_of({target, verb}))
    verb = renamed->own;
  return {target, verb,
          (verb == atom::subs::value || verb == atom::sources::value)
            && payload_if<uint64_t>(request) != nullptr};
}

uint32_t version_for(call_name call) {
  if (const auto* form = form_of(call))
    return form->since;
  switch (call.target) {
  case call_target::audit_reader:
    return feature::v0_15;
  case call_target::eraser:
    return feature::erasure;
  case call_target::workload:
    return feature::workloads;
  case call_target::controller:
    return feature::sources;
  case call_target::group:
    return feature::groups;
  case call_target::store:
    return feature::objects;
  default:
    return feature::first_release;
  }
}

std::string to_wire(call_name call, call_part part, caf::message& x,
                    uint32_t version) {
  // These nodes can only be asked for all of their own reports.
  if (version < feature::effects && part == call_part::request
      && (call.wants_updates || payload_if<report_query>(x)))
    x = call.verb == atom::sources::value ? caf::make_message(call.verb, false)
                                          : caf::make_message(call.verb);
  if (const auto* verb = wire_verb_of(call); verb && part == call_part::request)
    x.get_mutable_as<caf::atom_value>(0) = verb->sent;
  if (version < feature::state_parts && payload_if<state_request>(x))
    x.get_mutable_as<state_request>(x.size() - 1).part = state_part::whole;
  std::string tail;
  each_with_tail(x, /*has_tail=*/false, [&](auto& payload) {
    if (version >= feature::tails)
      storage::put_string(tail, to_fields(payload));
    else
      for_older_node(payload, version);
  });
  if (auto codec = codec_of(call, part); codec.write != nullptr)
    codec.write(x);
  return tail;
}

result<void> from_wire(call_name call, call_part part, caf::message& x,
                       std::string_view tail) {
  // The most frequent call needs no translation.
  if (call.target == call_target::channel && call.verb == atom::append::value)
    return {};
  if (const auto* verb = wire_verb_of(call); verb && part == call_part::request)
    x.get_mutable_as<caf::atom_value>(0) = verb->own;
  if (auto codec = codec_of(call, part); codec.read != nullptr)
    EVENTD_TRY(codec.read(x));
  // All reports come without a number. With 0, the caller asks for all again.
  if (call.wants_updates && part == call_part::answer && x.size() == 1)
    x = caf::message::concat(caf::make_message(uint64_t{0}), x);
  storage::byte_reader in{tail};
  auto is_good = true;
  each_with_tail(x, !tail.empty(), [&](auto& payload) {
    if (tail.empty())
      from_older_node(payload);
    else
      is_good = is_good && from_fields(in.string(), payload) && in.ok();
  });
  if (!is_good)
    return failure{ec::invalid_request, "the tail of a message is damaged"};
  auto derive = [](auto& payload) { derive_reason(payload); };
  each_payload<delivery_outcome>(x, derive);
  each_payload<inquiry_answer>(x, derive);
  return {};
}

} // namespace eventd::actors
