// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/line_text.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include <boost/json/parse.hpp>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

size_t width_of(line_form form) {
  return form == line_form::one_byte ? 1 : 2;
}

/// Returns the code unit that begins at `i`.
uint16_t unit_at(std::string_view bytes, size_t i, line_form form) {
  auto byte = [&](size_t at) { return static_cast<unsigned char>(bytes[at]); };
  if (form == line_form::one_byte)
    return byte(i);
  auto low = form == line_form::utf16_le ? i : i + 1;
  auto high = form == line_form::utf16_le ? i + 1 : i;
  return static_cast<uint16_t>(byte(low) | byte(high) << 8);
}

bool ends_with(std::string_view bytes, char c, line_form form) {
  auto width = width_of(form);
  return bytes.size() >= width
         && unit_at(bytes, bytes.size() - width, form) == c;
}

size_t find_line_feed(std::string_view bytes, line_form form) {
  if (form == line_form::one_byte)
    return bytes.find('\n');
  auto place = form == line_form::utf16_le ? 0U : 1U;
  for (auto i = bytes.find('\n'); i != bytes.npos; i = bytes.find('\n', i + 1))
    if (i % 2 == place && i - place + 2 <= bytes.size()
        && unit_at(bytes, i - place, form) == '\n')
      return i - place;
  return bytes.npos;
}

/// Returns where to cut a line that is too long. That is never inside a
/// character, nor between CR and LF.
size_t cut_of(std::string_view bytes, line_form form) {
  auto at = line_bytes_max;
  if (form == line_form::one_byte) {
    auto least = at - 3;
    while (at > least && (unit_at(bytes, at, form) & 0xc0) == 0x80)
      --at;
  } else if ((unit_at(bytes, at, form) & 0xfc00) == 0xdc00) {
    at -= 2;
  }
  return ends_with(bytes.substr(0, at), '\r', form) ? at - width_of(form) : at;
}

} // namespace

std::optional<found_line> find_line(std::string_view bytes, line_form form,
                                    bool is_last) {
  auto width = width_of(form);
  auto end = find_line_feed(bytes, form);
  auto has_end = end != bytes.npos;
  if (!has_end)
    end = bytes.size() / width * width;
  if (end > line_bytes_max + width) { // The CR does not count.
    auto at = cut_of(bytes, form);
    return found_line{at, at, true};
  }
  if (!has_end && (!is_last || end == 0))
    return {};
  auto text = end;
  if (ends_with(bytes.substr(0, end), '\r', form))
    text -= width;
  return found_line{text, has_end ? end + width : end};
}

std::optional<line_form> form_of_encoding(const std::string& encoding) {
  using namespace std::string_view_literals;
  // Without a byte order in its name, the machine's would decide.
  if (auto name = ascii::lower(encoding); name == "utf-16" || name == "utf16")
    return {};
  for (auto [bytes, form] : {std::pair{"\n"sv, line_form::one_byte},
                             {"\n\0"sv, line_form::utf16_le},
                             {"\0\n"sv, line_form::utf16_be}}) {
    std::string text;
    if (auto decoder = text_decoder::of(encoding))
      decoder->decode(bytes, text);
    if (text == "\n" && bytes.empty())
      return form;
  }
  return {};
}

bool is_json_type(std::string_view content_type) {
  auto type
    = ascii::lower(content_type.substr(0, content_type.find_first_of("; \t")));
  return type.ends_with("json") || type.ends_with("jsonl")
         || type.ends_with("jsonlines");
}

bool is_compressed(std::string_view begin) {
  using namespace std::string_view_literals;
  constexpr std::array magics{"\x1f\x8b\x08"sv, "\xfd\x37zXZ\0"sv,
                              "\x28\xb5\x2f\xfd"sv, "\x04\x22\x4d\x18"sv,
                              "PK\x03\x04"sv};
  auto fits = [&](std::string_view x) { return begin.starts_with(x); };
  return std::ranges::any_of(magics, fits)
         || (fits("BZh") && begin.size() >= 10
             && begin.substr(4, 6) == "1AY&SY");
}

namespace {

constexpr std::string_view json_spaces = " \t\r\n";

/// A number at the end is incomplete, because more digits may follow.
bool is_complete_json(std::string_view text) {
  auto last = text.find_last_not_of(json_spaces);
  if (last == text.npos || (text[last] >= '0' && text[last] <= '9'))
    return false;
  boost::json::parse_options options;
  options.max_depth = 256;
  boost::system::error_code problem;
  boost::json::parse(text, problem, {}, options);
  return !problem;
}

class line_splitter {
public:
  explicit line_splitter(const text_piece& piece)
    : piece_(piece), bytes_(piece.bytes) {
    made_.end = std::min(piece.at, bytes_.size());
    read_mark();
    if (piece.has_rest) {
      auto data = bytes_.find_last_not_of('\0') + 1; // 0 if there is none.
      auto width = width_of(form_);
      bytes_ = bytes_.substr(
        0, std::max((data + width - 1) / width * width, made_.end));
    }
  }

  text_lines run() {
    while (made_.lines.size() < piece_.lines_max && take_line()) {
    }
    made_.has_half = made_.end < bytes_.size();
    return std::move(made_);
  }

private:
  void read_mark() {
    made_.mark = piece_.mark;
    // After a hole, the program continues in the encoding that it had before.
    if (piece_.is_file_begin && made_.end == 0 && !bytes_.empty()
        && !bytes_.starts_with(std::string_view{"\0\0", 2})) {
      made_.mark = text_mark_of(bytes_);
      made_.end = size_of(made_.mark);
    }
    std::string charset{charset_of(made_.mark, piece_.encoding)};
    decoder_ = text_decoder::of(charset);
    form_ = form_of_encoding(charset).value_or(form_);
  }

  /// Returns nothing if the bytes do not fit the charset.
  std::optional<std::string> decode(std::string_view bytes) {
    std::string text;
    if (decoder_) {
      decoder_->decode(bytes, text);
      decoder_->finish(text);
    }
    return bytes.empty() ? std::optional{std::move(text)} : std::nullopt;
  }

  /// Returns false if the piece has no more lines, or the batch is full.
  bool take_line() {
    auto width = width_of(form_);
    auto rest = bytes_.substr(made_.end);
    auto zeros = std::min(rest.find_first_not_of('\0'), rest.size());
    if (zeros >= width) {
      made_.end += zeros / width * width;
      return true;
    }
    auto line = find_line(rest, form_, piece_.is_last);
    auto hole = find_hole(rest.substr(0, line ? line->whole : rest.size()));
    if (hole != rest.npos)
      line = find_line(rest.substr(0, hole), form_, /*is_last=*/true);
    if (!line)
      return false;
    auto raw = rest.substr(0, line->text);
    auto text = decode(raw);
    auto has_end = line->goes_on || hole != rest.npos
                   || ends_with(rest.substr(0, line->whole), '\n', form_);
    if (piece_.is_json && !has_end && !is_blank(text)
        && !(text && is_complete_json(*text)))
      return false;
    auto end = made_.end + line->whole;
    if (piece_.is_json ? !is_blank(text) : !raw.empty() || is_line_begin()) {
      auto is_text = text.has_value();
      auto data = is_text ? std::move(*text) : std::string{raw};
      if (!made_.lines.empty() && size_ + data.size() > piece_.bytes_max)
        return false;
      size_ += data.size();
      made_.lines.push_back(
        {made_.end, end, std::move(data), is_text, line->goes_on});
    }
    made_.end = end;
    return true;
  }

  /// Returns where the first hole begins, rounded up to a whole code unit.
  size_t find_hole(std::string_view bytes) const {
    static constexpr std::array<char, hole_bytes_min> zeros{};
    auto at = bytes.find(std::string_view{zeros.data(), zeros.size()});
    return at == bytes.npos ? at : at + at % width_of(form_);
  }

  static bool is_blank(const std::optional<std::string>& text) {
    return text && text->find_first_not_of(json_spaces) == text->npos;
  }

  /// If this is false, a line feed here is no empty line. It only ends the
  /// previous line, which was taken without it.
  bool is_line_begin() const {
    return (piece_.is_file_begin && made_.end == size_of(made_.mark))
           || ends_with(bytes_.substr(0, made_.end), '\n', form_);
  }

  const text_piece& piece_;
  std::string_view bytes_;
  line_form form_ = line_form::one_byte;
  std::optional<text_decoder> decoder_;
  text_lines made_;
  size_t size_ = 0; ///< The size of all data in `made_`.
};

} // namespace

text_lines split_lines(const text_piece& piece) {
  return line_splitter{piece}.run();
}

} // namespace eventd::actors
