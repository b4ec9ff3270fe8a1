// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "actors/base/object/object_meta.hpp"
#include "runtime/gateway/kube_api/protobuf.hpp"

using namespace eventd;
using actors::field;
using actors::schema;
using actors::value_type;

namespace {

void require(bool x) {
  if (!x)
    std::abort();
}

/// A message that can contain itself. Only the decoder bounds its depth.
extern const schema nested;
constexpr schema number_or_text{value_type::number_or_text};
const schema many{value_type::list, {}, &nested};
const auto fields = std::to_array<field>({
  {"metadata", &actors::schemas::object_meta, "", 1},
  {"again", &nested, "", 2},
  {"many", &many, "", 3},
  {"port", &number_or_text, "", 4},
  {"flag", &actors::schemas::boolean, "", 5},
  {"secrets", &actors::schemas::bytes_map, "", 6},
});
const schema nested{value_type::object, fields};

void check(const result<boost::json::object>& made) {
  if (!made) {
    require(!made.error().detail.empty());
    require(made.error() == ec::invalid_request
            || made.error() == ec::unsupported_media);
    return;
  }
  auto again = actors::parse_document(boost::json::serialize(*made));
  require(again.has_value() && *again == *made);
}

} // namespace

/// libFuzzer calls this with each input. The decoder must not crash, and must
/// return a document that can be stored and read again.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view bytes{reinterpret_cast<const char*>(data), size};
  check(runtime::decode_protobuf(bytes));
  check(runtime::decode_message(bytes, nested));
  return 0;
}
