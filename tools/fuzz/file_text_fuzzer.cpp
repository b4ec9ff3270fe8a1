// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "actors/base/text/utf8.hpp"
#include "actors/source/file/line_text.hpp"
#include "actors/source/file/log_position.hpp"
#include "runtime/base/text/unicode.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

/// Checks that the lines follow each other inside the piece, and that all text
/// is UTF-8.
void check_lines(const text_piece& piece) {
  auto found = split_lines(piece);
  size_t end = 0;
  for (const auto& x : found.lines) {
    if (x.begin < end || x.end <= x.begin || (x.is_text && !is_utf8(x.data)))
      std::abort();
    end = x.end;
  }
  if (found.end < end || found.end > piece.bytes.size())
    std::abort();
}

} // namespace

/// Called by libFuzzer with each input: a log that a FileSource follows, its
/// stored position, or a file that eventd reads whole.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view bytes{reinterpret_cast<const char*>(data), size};
  for (const auto* encoding : {"", "UTF-16LE"})
    for (auto is_json : {false, true})
      for (auto is_last : {false, true})
        check_lines({bytes, 0, true, is_last, is_last, text_mark::none,
                     encoding, is_json});
  stored_log_of(bytes);
  std::string memory;
  if (auto text = runtime::decoded(bytes, memory); text && !is_utf8(*text))
    std::abort();
  return 0;
}
