// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "actors/source/file/line_text.hpp"
#include "actors/text/utf8.hpp"
#include "runtime/text/unicode.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

/// The lines cover the whole file, and each is UTF-8 or is refused.
void check_lines(std::string_view bytes, line_form form,
                 const std::string& encoding) {
  static text_decoder decoder;
  while (!bytes.empty()) {
    auto line = find_line(bytes, form, true);
    if (!line || line->whole == 0 || line->whole > bytes.size()
        || line->text > line->whole)
      std::abort();
    auto text = decoder.decode(bytes.substr(0, line->text), encoding);
    if (text && !is_utf8(*text))
      std::abort();
    bytes.remove_prefix(line->whole);
  }
}

} // namespace

/// Called by libFuzzer with each input: a log that a FileSource follows, or a
/// file that eventd reads whole.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view bytes{reinterpret_cast<const char*>(data), size};
  check_lines(bytes, line_form::one_byte, "");
  check_lines(bytes, line_form::utf16_le, "UTF-16LE");
  check_lines(bytes, line_form::utf16_be, "UTF-16BE");
  std::string memory;
  if (auto text = runtime::decoded(bytes, memory); text && !is_utf8(*text))
    std::abort();
  return 0;
}
