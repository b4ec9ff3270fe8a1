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

/// Three heartbeats of 2 s, so that one late heartbeat does no harm.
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
  auto field = in.any(name);
  if (!field)
    return {};
  if (field->kind == cloudevents::json_kind::object
      && field->raw.size() <= member_part_bytes_max)
    return field->raw;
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

void write_member(json_object_writer& out, const actors::group_member& member) {
  out.string("id", member.id);
  out.raw("meta", member.meta.empty() ? "{}" : member.meta);
  out.string("since", to_rfc3339(member.since_ms));
  out.number("leaseMs", member.lease_ms);
  out.string_if_set("url", member.url);
  // Enough to tell sessions apart, and too little to act as one.
  if (member.has_connection())
    out.string("session", member.lease.substr(0, 8));
  if (member.polls)
    out.raw("poll", "true");
  if (member.is_draining)
    out.raw("draining", "true");
  if (member.kept != 0)
    out.number("keptNumber", member.kept);
  out.string_if_set("keptError", member.kept_error);
}

std::string snapshot_json(const actors::group_answer& answer) {
  std::string text;
  json_object_writer out{text};
  write_mark(out, answer.mark);
  if (answer.kept_number != 0)
    out.number("keptNumber", answer.kept_number);
  out.objects("members", answer.members, write_member);
  out.close();
  return text;
}

} // namespace

result<std::string> full_name(std::string_view text) {
  auto name
    = (text.find('/') == text.npos ? "default/" : "") + std::string{text};
  std::string_view both{name};
  auto slash = both.find('/');
  if (is_label(both.substr(0, slash)) && is_subdomain(both.substr(slash + 1)))
    return name;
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
  actors::group_member member;
  member.id = std::move(id);
  member.lease = actors::new_token();
  member.polls = !is_session && in.flag("poll");
  member.is_session = is_session || member.polls;
  if (member.polls)
    member.instance = in.text("instance").value_or("");
  if (member.instance.size() > instance_bytes_max)
    in.refuse("instance", "must have at most "
                            + std::to_string(instance_bytes_max) + " bytes");
  if (auto url = is_session ? std::nullopt : in.text("url")) {
    member.url = *url;
    if (member.polls)
      in.refuse("url", "cannot be given to a member that polls");
    else if (member.url.size() > member_part_bytes_max)
      in.refuse("url", "is too long");
    else if (auto problem = actors::problem_of_url(member.url);
             !problem.empty())
      in.refuse("url", "cannot be called: " + problem);
  }
  member.lease_ms = in.number("leaseMs", lease_ms_min, lease_ms_max)
                      .value_or(lease_ms_default);
  if (is_session)
    member.grace_ms = in.number("graceMs", 0, lease_ms_max).value_or(0);
  member.meta = small_object(in, "meta");
  auto room = [&](std::string_view name) {
    auto given = in.number(name, 0, limits::in_flight_max);
    return member.is_session || !member.url.empty()
             ? given.value_or(member_credit_default)
             : 0;
  };
  member.credit = room("credit");
  member.calls = room("calls");
  if (auto text = small_object(in, "will"); !text.empty()) {
    if (auto will = read_will(text, group, member.id))
      member.will = std::move(*will);
    else
      in.refuse("will", "is not valid: " + will.error().detail);
  }
  return member;
}

std::string channel_of_will(const std::string& group,
                            const actors::group_member& member) {
  const auto& name = member.will.channel;
  return name.empty() ? "" : group.substr(0, group.find('/') + 1) + name;
}

void write_mark(json_object_writer& out, const actors::group_mark& mark) {
  out.number("revision", mark.revision);
  if (mark.holder.empty())
    return;
  out.string("holder", mark.holder);
  out.number("fence", mark.fence);
}

std::vector<presence_note> notes_of(const actors::group_answer& answer) {
  if (answer.is_snapshot)
    return {{"snapshot", answer.mark.revision, snapshot_json(answer)}};
  constexpr std::array words{"join", "update", "leave"};
  std::vector<presence_note> notes;
  for (const auto& change : answer.changes) {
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
