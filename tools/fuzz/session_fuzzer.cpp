// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "actors/base/text/utf8.hpp"
#include "runtime/gateway/bus/client_message.hpp"
#include "runtime/gateway/websocket/frames.hpp"

using namespace eventd;

namespace {

/// Whatever the bytes are, each message is valid text within the limit.
void read_as_frames(std::string_view bytes, size_t bytes_max) {
  using runtime::incoming;
  runtime::message_reader reader{bytes_max, true};
  reader.commit(bytes.copy(
    static_cast<char*>(reader.prepare(bytes.size()).data()), bytes.size()));
  for (;;) {
    auto x = reader.next();
    if (x.what == incoming::nothing || x.what == incoming::close
        || x.what == incoming::broken)
      return;
    if (x.what == incoming::data
        && (x.payload.size() > bytes_max || !actors::is_utf8(x.payload)))
      std::abort();
  }
}

} // namespace

/// Called by libFuzzer with each input: frames, or a message of `eventd.v1`,
/// which may be compressed. A refusal says why in valid text, and a request
/// survives the way to another node.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view text{reinterpret_cast<const char*>(data), size};
  constexpr size_t bytes_max = 10'000;
  read_as_frames(text, bytes_max);
  auto inflated = runtime::inflate_message(text, bytes_max);
  if (inflated && inflated->size() > bytes_max)
    std::abort();
  if (!actors::is_utf8(text))
    return 0;
  if (auto posted = runtime::read_posted_message(text);
      !posted && !actors::is_utf8(posted.error().detail))
    std::abort();
  auto x = runtime::read_client_message(text);
  if (x.problem) {
    if (x.problem->detail.empty() || !actors::is_utf8(x.problem->detail))
      std::abort();
    return 0;
  }
  auto sent = encode(x.request);
  actors::group_request received;
  if (!decode(sent, received) || encode(received) != sent)
    std::abort();
  return 0;
}
