// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

/// The one place where bytes become text. The charset is the one that a
/// byte-order mark names, or else the declared one, or else UTF-8. Nothing is
/// guessed from the bytes.
namespace eventd::actors {

/// The byte-order mark at the start of a text.
enum class text_mark : uint8_t { none, utf8, utf16_le, utf16_be };

text_mark text_mark_of(std::string_view begin);
/// Returns how many bytes the mark has: 0, 3, 2 or 2.
size_t size_of(text_mark mark);

/// Returns the charset of a text with this mark. "" is UTF-8.
std::string_view charset_of(text_mark mark, std::string_view declared = {});

/// Returns the charset that a Content-Type declares, in lower case. It is ""
/// for UTF-8, and for one that senders on the web do not use.
std::string charset_in(std::string_view content_type);

/// Converts to UTF-8 with the system's iconv. Threads: one.
class text_decoder {
public:
  /// Returns nothing if this machine does not know the charset.
  /// @param charset as in `iconv --list`; "" is UTF-8
  static std::optional<text_decoder> of(std::string_view charset);

  /// Moves characters from the front of `bytes` to the end of `text`. It stops
  /// at bytes that do not fit, or at a character that is not complete.
  void decode(std::string_view& bytes, std::string& text);

  /// Call it after the last bytes. Some charsets hold a letter back, because an
  /// accent may follow.
  void finish(std::string& text);

private:
  struct closer {
    void operator()(void* handle) const;
  };

  std::unique_ptr<void, closer> converter_; ///< Null for UTF-8.
};

} // namespace eventd::actors
