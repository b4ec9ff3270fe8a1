// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/parsed_data.hpp"

#include <algorithm>
#include <atomic>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <iterator>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include <boost/json/parse.hpp>
#include <fmt/format.h>
#include <simdjson.h>

#include "actors/base/filter/evaluation.hpp"

namespace eventd::actors {

namespace {

/// Smaller data is parsed about as fast as it is found in the cache.
constexpr size_t cached_data_bytes_min = 128;

/// Larger data is not cached. No thread keeps parser buffers for it either.
constexpr size_t kept_data_bytes_max = size_t{1} << 20;

/// The memory that the cache needs for a document, besides its contents.
constexpr size_t cached_data_overhead_bytes = 256;

thread_local uint64_t data_parse_count = 0;

/// Whether this is a number of JSON that simdjson cannot hold.
bool is_huge_number(std::string_view token) {
  auto overflows = [token](auto number) {
    return std::from_chars(token.begin(), token.end(), number).ec
           == std::errc::result_out_of_range;
  };
  auto is_huge
    = token.find_first_of(".eE") != token.npos
        ? std::isinf(std::strtod(std::string{token}.c_str(), nullptr))
        : overflows(int64_t{}) && (token[0] == '-' || overflows(uint64_t{}));
  boost::system::error_code not_json;
  return is_huge && boost::json::parse(token, not_json).is_number();
}

/// Returns the text with its huge numbers as marked strings, or "" if it has
/// none.
std::string with_huge_numbers_marked(std::string_view data) {
  std::string marked;
  size_t copied = 0;
  auto is_in_string = false;
  for (size_t at = 0; at < data.size(); ++at) {
    if (data[at] == '"') {
      is_in_string = !is_in_string;
    } else if (is_in_string) {
      at += data[at] == '\\' ? 1 : 0;
    } else if (data[at] == '-' || (data[at] >= '0' && data[at] <= '9')) {
      auto token
        = data.substr(at, data.find_first_not_of("0123456789+-.eE", at) - at);
      if (is_huge_number(token)) {
        fmt::format_to(std::back_inserter(marked), "{}\"{}{}\"",
                       data.substr(copied, at - copied),
                       cesql::huge_number_mark, token);
        copied = at + token.size();
      }
      at += token.size() - 1;
    }
  }
  if (!marked.empty())
    marked += data.substr(copied);
  return marked;
}

/// simdjson refuses a whole document for one number, such as a SIM card's id.
bool parse_any_json(simdjson::dom::parser& parser, std::string_view data) {
  ++data_parse_count;
  if (!parser.parse(data.data(), data.size()).error())
    return true;
  auto marked = with_huge_numbers_marked(data);
  return !marked.empty() && !parser.parse(marked).error();
}

/// Returns the document of this thread's parser, or null.
const simdjson::dom::document* run_data_parser(std::string_view data) {
  thread_local simdjson::dom::parser parser;
  return parse_any_json(parser, data) ? &parser.doc : nullptr;
}

/// A parser needs up to 14 times the size of its text. So these buffers are
/// freed with the result.
/// @param takes_turns whether the node is too small for several such parsers
std::shared_ptr<const simdjson::dom::document>
parse_large_data(std::string_view data, bool takes_turns) {
  static std::recursive_mutex mutex;
  struct large_parse {
    std::unique_lock<std::recursive_mutex> turn{mutex, std::defer_lock};
    simdjson::dom::parser parser;
  };
  auto parse = std::make_shared<large_parse>();
  if (takes_turns)
    parse->turn.lock();
  if (!parse_any_json(parse->parser, data))
    return nullptr;
  return {parse, &parse->parser.doc};
}

/// Copies the used part of a document, and returns its size. simdjson allocates
/// for the worst case, which is ten times the text. Its doc/tape.md describes
/// the layout: each word has a type in its top byte, and a payload below.
size_t copy_used_tape(const simdjson::dom::document& from,
                      simdjson::dom::document& to) {
  constexpr auto payload = (uint64_t{1} << 56U) - 1;
  size_t words = from.tape[0] & payload;
  size_t string_bytes = 0;
  for (size_t i = 0; i < words; ++i) {
    auto type = static_cast<char>(from.tape[i] >> 56U);
    if (type == '"') {
      size_t begin = from.tape[i] & payload;
      uint32_t length = 0;
      std::memcpy(&length, &from.string_buf[begin], sizeof length);
      string_bytes = begin + sizeof length + length + 1;
    } else if (type == 'l' || type == 'u' || type == 'd') {
      ++i; // The next word is the number.
    }
  }
  to.tape = std::make_unique_for_overwrite<uint64_t[]>(words);
  to.string_buf = std::make_unique_for_overwrite<uint8_t[]>(string_bytes);
  std::copy_n(from.tape.get(), words, to.tape.get());
  std::copy_n(from.string_buf.get(), string_bytes, to.string_buf.get());
  return words * sizeof(uint64_t) + string_bytes;
}

struct cached_data {
  std::mutex filling; ///< The other members never change once they are filled.
  std::string text;
  simdjson::dom::document json; ///< Has no tape if the text is not JSON.
};

class parsed_data_cache {
public:
  /// It is never destroyed, because its users may outlive static objects.
  static parsed_data_cache& instance() {
    static auto* cache = new parsed_data_cache;
    return *cache;
  }

  bool is_on() const { return users_ > 1; }

  size_t bytes_max() const { return bytes_max_; }
  void set_bytes_max(size_t bytes) { bytes_max_ = bytes; }

  void join() { ++users_; }

  void leave() {
    std::lock_guard lock{mutex_};
    --users_;
    evict();
  }

  /// Returns null if the event's key belongs to other data. The key is not an
  /// address, because each reader of a backlog has its own copy of an event.
  std::shared_ptr<const cached_data> find_or_parse(const event_view& event) {
    std::hash<std::string_view> hash;
    auto data = event.data();
    auto key = hash(event.id()) + 31 * hash(event.source()) + data.size();
    auto entry = entry_at(key);
    if (std::lock_guard lock{entry->filling}; entry->text.empty()) {
      entry->text = data;
      const auto* json = run_data_parser(data);
      charge(key, cached_data_overhead_bytes + data.size()
                    + (json ? copy_used_tape(*json, entry->json) : 0));
      return entry;
    }
    if (entry->text != data)
      return nullptr;
    return entry;
  }

private:
  std::shared_ptr<cached_data> entry_at(size_t key) {
    std::lock_guard lock{mutex_};
    auto& entry = entries_[key];
    if (!entry)
      entry = std::make_shared<cached_data>();
    return entry;
  }

  void charge(size_t key, size_t bytes) {
    std::lock_guard lock{mutex_};
    by_age_.emplace_back(key, bytes);
    bytes_ += bytes;
    evict();
  }

  void evict() {
    while (bytes_ > (is_on() ? bytes_max_.load() : 0)) {
      auto [key, bytes] = by_age_.front();
      by_age_.pop_front();
      entries_.erase(key);
      bytes_ -= bytes;
    }
  }

  std::atomic<size_t> users_ = 0;
  std::atomic<size_t> bytes_max_ = parsed_data_bytes_max;
  std::mutex mutex_; ///< Guards all that follows.
  /// A tree, because publishers choose the keys.
  std::map<size_t, std::shared_ptr<cached_data>> entries_;
  std::deque<std::pair<size_t, size_t>> by_age_; ///< Key and size.
  size_t bytes_ = 0;
};

} // namespace

void limit_parsed_data(size_t bytes_max) {
  parsed_data_cache::instance().set_bytes_max(bytes_max);
}

std::shared_ptr<void> share_parsed_data() {
  auto& cache = parsed_data_cache::instance();
  cache.join();
  return {&cache, [](parsed_data_cache* joined) { joined->leave(); }};
}

std::shared_ptr<const simdjson::dom::document>
parse_event_data(const event_view& event) {
  auto& cache = parsed_data_cache::instance();
  auto size = event.data().size();
  if (size > kept_data_bytes_max)
    return parse_large_data(event.data(), size > cache.bytes_max() / 2);
  if (cache.is_on() && size >= cached_data_bytes_min)
    if (auto entry = cache.find_or_parse(event))
      return {entry, entry->json.tape ? &entry->json : nullptr};
  // The thread owns this document.
  return {std::shared_ptr<void>{}, run_data_parser(event.data())};
}

uint64_t data_parses_of_thread() {
  return data_parse_count;
}

} // namespace eventd::actors
