// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/losses.hpp"

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

task<> record_loss(bus& on, actors::object_ptr about, std::string reason,
                   std::string message) {
  auto document = actors::parse_document(about->document()).value();
  auto now = format_time(wall_ms());
  auto prefix = std::string{about->name().substr(0, 200)} + '.';
  boost::json::object event{
    {"metadata", {{"generateName", prefix}}},
    {"involvedObject",
     {{"apiVersion", about->kind->api_version()},
      {"kind", about->kind->name},
      {"namespace", about->namespace_name()},
      {"name", about->name()},
      {"uid", actors::string_at(document, "metadata.uid")}}},
    {"source", {{"component", "eventd"}}},
    {"type", "Warning"},
    {"reason", reason},
    {"message", message},
    {"firstTimestamp", now},
    {"lastTimestamp", now},
    {"count", 1}};
  auto request = creation_of(actors::event_kind, about->namespace_name(),
                             boost::json::serialize(event));
  request.cause = "events were lost";
  if (auto done = co_await on.change_object(request); !done)
    spdlog::warn("cannot record the Event {} about {}: {}", reason,
                 actors::title_of(*about), done.error().detail);
}

task<> announce_purge(bus& on, actors::object_ptr queue, uint64_t messages) {
  if (messages == 0)
    co_return;
  auto text = actors::title_of(*queue) + " is purged of "
              + std::to_string(messages) + " message(s)";
  spdlog::warn("{}", text);
  co_await record_loss(on, std::move(queue), "Purged", text);
}

} // namespace eventd::runtime
