// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/extensions/rancher/bus_event.hpp"

using namespace eventd;
using namespace eventd::runtime;

/// Called by libFuzzer with each input: an event of Rancher. Whatever it
/// contains, everything that eventd makes of it is JSON with the same fields.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  auto x = rancher::read_event({reinterpret_cast<const char*>(data), size});
  if (!x)
    return 0;
  auto again = rancher::read_event(rancher::frame_of(*x));
  if (!again || again->id != x->id || again->name != x->name
      || again->resource_id != x->resource_id || again->message != x->message
      || again->data != x->data || again->time_ms != x->time_ms)
    std::abort();
  constexpr size_t any_depth = 1'000;
  auto said = rancher::answer_of(*x, "token");
  const auto* answer = std::get_if<actors::group_verb::answer>(&said);
  const auto& body
    = answer ? answer->body : std::get<actors::group_verb::progress>(said).body;
  for (const auto& text : {rancher::cloud_event_of(*x, "type"), body.bytes})
    if (!cloudevents::is_json_text(text, any_depth))
      std::abort();
  return 0;
}
