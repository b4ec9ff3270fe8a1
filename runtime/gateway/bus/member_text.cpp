// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/member_text.hpp"

#include "actors/base/text/token.hpp"
#include "actors/kind/destination.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

using cloudevents::json_fields, cloudevents::json_object_writer;

namespace {

/// Three beats of 2 s, so that one late beat does no harm.
constexpr uint64_t lease_ms_default = 6'000;
constexpr uint64_t lease_ms_min = 1'000;
constexpr uint64_t lease_ms_max = 3'600'000;
constexpr uint64_t member_credit_default = 64;
constexpr size_t member_id_bytes_max = 128;
constexpr size_t instance_bytes_max = 64;

/// Applies to each of the URL, the metadata and the will.
constexpr size_t member_part_bytes_max = size_t{4} << 10;

/// Returns the text of a field that must be a small object. It is empty if the
/// field is absent.
std::string_view small_object(json_fields& in, std::string_view name) {
  auto x = in.any(name);
  if (!x)
    return {};
  if (x->kind == cloudevents::json_kind::object
      && x->raw.size() <= member_part_bytes_max)
    return x->raw;
  in.refuse(name, "must be an object of at most "
                    + std::to_string(member_part_bytes_max) + " bytes");
  return {};
}

result<actors::last_will> read_will(std::string_view text,
                                    const std::string& group,
                                    const std::string& id) {
  json_fields in{text};
  in.need("channel");
  in.need("event");
  auto space = group.substr(0, group.find('/') + 1);
  auto channel = in.text("channel").value_or("");
  if (channel.starts_with(space))
    channel.erase(0, space.size());
  if (!is_label(channel))
    in.refuse("channel", "must name a channel in the namespace of the group");
  auto given = small_object(in, "event");
  json_fields has{given};
  if (!has.any("type"))
    in.refuse("event", "must have a type");
  EVENTD_TRY(in.done());
  std::string event;
  json_object_writer out{event};
  auto fill_in = [&](std::string_view name, const std::string& value) {
    if (!has.any(name))
      out.string(name, value);
  };
  fill_in("specversion", "1.0");
  fill_in("id", actors::new_token());
  fill_in("source",
          "/v1/namespaces/" + space + "groups/" + group.substr(space.size()));
  fill_in("subject", id);
  out.close_with(given);
  auto stored = EVENTD_TRY(cloudevents::parse_request(
    cloudevents::json_mode_of(event), event, {1, limits::json_depth_max}));
  return actors::last_will{channel, std::move(stored)};
}

void write_member(json_object_writer& out, const actors::group_member& x) {
  out.string("id", x.id);
  out.raw("meta", x.meta.empty() ? "{}" : x.meta);
  out.string("since", to_rfc3339(x.since_ms));
  out.number("leaseMs", x.lease_ms);
  out.string_if_set("url", x.url);
  // Enough to tell sessions apart, and too little to act as one.
  if (x.has_connection())
    out.string("session", x.lease.substr(0, 8));
  if (x.polls)
    out.raw("poll", "true");
  if (x.is_draining)
    out.raw("draining", "true");
  if (x.kept != 0)
    out.number("keptNumber", x.kept);
  out.string_if_set("keptError", x.kept_error);
}

std::string snapshot_json(const actors::group_answer& x) {
  std::string text;
  json_object_writer out{text};
  write_mark(out, x.mark);
  if (x.kept_number != 0)
    out.number("keptNumber", x.kept_number);
  out.objects("members", x.members, write_member);
  out.close();
  return text;
}

} // namespace

result<std::string> full_name(std::string_view text) {
  auto made
    = (text.find('/') == text.npos ? "default/" : "") + std::string{text};
  std::string_view both{made};
  auto slash = both.find('/');
  if (is_label(both.substr(0, slash)) && is_subdomain(both.substr(slash + 1)))
    return made;
  return failure{ec::invalid_request,
                 "'" + std::string{text.substr(0, 320)}
                   + "' must be namespace/name, in lower case letters, digits, "
                     "'-' and, in the name, '.'"};
}

result<void> check_member_id(std::string_view id) {
  static constexpr cloudevents::char_set allowed{"-_.:@"};
  if (id.size() <= member_id_bytes_max && allowed.has_all(id)
      && id.find_first_not_of('.') != id.npos)
    return {};
  return failure{ec::invalid_request,
                 "a member's id must have 1 to "
                   + std::to_string(member_id_bytes_max)
                   + " letters, digits and -_.:@",
                 "member"};
}

actors::group_member read_member(json_fields& in, const std::string& group,
                                 std::string id, bool is_session) {
  actors::group_member x;
  x.id = std::move(id);
  x.lease = actors::new_token();
  x.polls = !is_session && in.flag("poll");
  x.is_session = is_session || x.polls;
  if (x.polls)
    x.instance = in.text("instance").value_or("");
  if (x.instance.size() > instance_bytes_max)
    in.refuse("instance", "must have at most "
                            + std::to_string(instance_bytes_max) + " bytes");
  if (auto url = is_session ? std::nullopt : in.text("url")) {
    x.url = *url;
    if (x.polls)
      in.refuse("url", "cannot be given to a member that polls");
    else if (x.url.size() > member_part_bytes_max)
      in.refuse("url", "is too long");
    else if (auto problem = actors::problem_of_url(x.url); !problem.empty())
      in.refuse("url", "cannot be called: " + problem);
  }
  x.lease_ms = in.number("leaseMs", lease_ms_min, lease_ms_max)
                 .value_or(lease_ms_default);
  if (is_session)
    x.grace_ms = in.number("graceMs", 0, lease_ms_max).value_or(0);
  x.meta = small_object(in, "meta");
  auto room = [&](std::string_view name) {
    auto given = in.number(name, 0, limits::in_flight_max);
    return x.is_session || !x.url.empty()
             ? given.value_or(member_credit_default)
             : 0;
  };
  x.credit = room("credit");
  x.calls = room("calls");
  if (auto text = small_object(in, "will"); !text.empty()) {
    if (auto will = read_will(text, group, x.id))
      x.will = std::move(*will);
    else
      in.refuse("will", "is not valid: " + will.error().detail);
  }
  return x;
}

std::string channel_of_will(const std::string& group,
                            const actors::group_member& x) {
  const auto& name = x.will.channel;
  return name.empty() ? "" : group.substr(0, group.find('/') + 1) + name;
}

void write_mark(json_object_writer& out, const actors::group_mark& x) {
  out.number("revision", x.revision);
  if (x.holder.empty())
    return;
  out.string("holder", x.holder);
  out.number("fence", x.fence);
}

std::vector<presence_note> notes_of(const actors::group_answer& x) {
  if (x.is_snapshot)
    return {{"snapshot", x.mark.revision, snapshot_json(x)}};
  constexpr std::array words{"join", "update", "leave"};
  std::vector<presence_note> notes;
  for (const auto& change : x.changes) {
    notes.push_back(
      {words.at(static_cast<size_t>(change.kind)), change.mark.revision, {}});
    json_object_writer out{notes.back().json};
    write_member(out, change.member);
    out.string_if_set("reason", change.reason);
    write_mark(out, change.mark);
    out.close();
  }
  return notes;
}

} // namespace eventd::runtime
