// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <cstdlib>

#include "actors/base/filter/dialects.hpp"
#include "actors/base/filter/expression.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

void check_filter(const result<event_filter>& filter, const event_view& event) {
  if (!filter)
    return;
  auto again = event_filter::parse(filter->text());
  if (!again || *again != *filter
      || again->evaluate(event) != filter->evaluate(event))
    std::abort();
  if (filter->matches(event))
    for (const auto& x : filter->required_attributes())
      if (std::count(x.values.begin(), x.values.end(),
                     attribute_text(event, x.name))
          != 1)
        std::abort();
}

} // namespace

/// Called by libFuzzer with each input. Its first line is a filter, as CESQL or
/// as the spec of a Trigger. The rest is the subject and the data of an event.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view all{reinterpret_cast<const char*>(data), size};
  auto text = all.substr(0, all.find('\n'));
  auto rest = all.substr(std::min(size, text.size() + 1));
  std::string record;
  event_writer out{record, spec_version::v1_0, data_kind::binary, 4};
  for (const auto* name : {"id", "source", "type"})
    out.attribute({name, "1", {}, {}});
  out.attribute({"subject", rest, {}, {}});
  out.data(rest);
  auto event = event_view::trusted(std::string_view{record}.substr(4));
  if (auto x = cesql::parse(text); x && cesql::parse(print(*x)).value() != *x)
    std::abort();
  check_filter(event_filter::parse(text), event);
  if (auto spec = parse_document(text))
    check_filter(filter_of_spec(*spec), event);
  return 0;
}
