// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/route_index.hpp"

#include <algorithm>
#include <bitset>
#include <numeric>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/base/object/canonical_json.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// Each word of a path ends with one of these, and has it nowhere else.
constexpr char topic_word_end = '.';
constexpr char header_word_end = '\n';

using path_words = boost::container::small_vector<std::string_view, 8>;

std::string_view first_path_word(std::string_view path, char end) {
  return path.substr(0, path.find(end) + 1);
}

path_words split_path(std::string_view path, char end) {
  path_words words;
  for (; !path.empty(); path.remove_prefix(words.back().size()))
    words.push_back(first_path_word(path, end));
  return words;
}

/// An empty key has no word, and "." has two.
std::string path_of_key(std::string_view key) {
  return key.empty() ? "" : std::string{key} + topic_word_end;
}

/// A run of wildcards means the same as its stars and then one "#", so all its
/// spellings share a path.
std::string path_of_pattern(std::string_view pattern) {
  auto text = path_of_key(pattern);
  std::string path;
  std::string_view hash;
  for (auto word : split_path(text, topic_word_end))
    if (word == "#.")
      hash = word;
    else
      path.append(word == "*." ? "" : std::exchange(hash, {})).append(word);
  return path.append(hash);
}

/// A null value stands for any value.
std::string header_word(std::string_view name, const json::value& value) {
  return json::serialize(json::string_view{name}) + canonical_json(value)
         + header_word_end;
}

std::vector<std::string> paths_of_headers(const json::object& wanted) {
  auto mode = string_at(wanted, "x-match");
  std::vector<std::string> words;
  for (const auto& [name, value] : wanted)
    if (name != "x-match" && (!name.starts_with("x-") || mode.ends_with("-x")))
      words.push_back(header_word(name, value));
  if (mode.starts_with("any"))
    return words;
  std::ranges::sort(words);
  return {std::accumulate(words.begin(), words.end(), std::string{})};
}

} // namespace

/// One search for the words of a key, or of some headers.
class route_index::search {
public:
  search(const route_index& index, std::string_view text, matches& found)
    : index_(index), found_(found) {
    auto words = split_path(text, end_);
    if (is_topic_) {
      constexpr auto half = limits::topic_words_max / 2;
      if (words.size() > limits::topic_words_max)
        words.erase(words.begin() + half, words.end() - half);
      length_ = words.size();
      words_.push_back({"#.", all_places()});
      words_.push_back({"*.", all_places() >> 1});
    } else {
      std::sort(words.begin(), words.end()); // Each then goes to the end.
    }
    for (size_t i = 0; i < words.size(); ++i) {
      auto known = word_from(words[i]);
      if (known == words_.end() || known->text != words[i])
        known = words_.insert(known, word{words[i], {}});
      known->at.set(is_topic_ ? i : 0);
    }
  }

  void run() {
    if (!index_.paths_.empty())
      ahead_.push_back({index_.paths_.begin(), index_.paths_.end(), 0, 1});
    while (!ahead_.empty()) {
      auto next = ahead_.back();
      ahead_.pop_back();
      follow(next);
    }
  }

private:
  /// Bit N stands for the place after N words of the key. Headers have no
  /// order, so they use only bit 0.
  using places = std::bitset<limits::topic_words_max + 1>;
  using iterator = decltype(paths_)::const_iterator;

  struct word {
    std::string_view text;
    places at; ///< Where a path can go on with it.
  };
  using word_list = boost::container::small_vector<word, 10>;

  /// The paths with a common prefix that fits the message.
  struct branch {
    iterator first;
    iterator last;
    size_t prefix_bytes = 0;
    places at; ///< Where the prefix can end.
  };

  places all_places() const {
    return ~places{} >> (limits::topic_words_max - length_);
  }

  word_list::iterator word_from(std::string_view text) {
    return std::partition_point(words_.begin(), words_.end(),
                                [&](const word& x) { return x.text < text; });
  }

  places after(const word& next, places at) const {
    if (!is_topic_)
      return at;
    if (next.text != "#.")
      return (at & next.at) << 1;
    for (size_t shift = 1; shift <= length_; shift *= 2)
      at |= at << shift;
    return at & next.at;
  }

  /// The paths and the message's words are both sorted, so each side skips to
  /// the next word of the other.
  void follow(const branch& from) {
    auto path = from.first;
    auto prefix = std::string_view{path->first}.substr(0, from.prefix_bytes);
    auto word_of_path = [&](iterator x) {
      return first_path_word(std::string_view{x->first}.substr(prefix.size()),
                             end_);
    };
    if (path->first.size() == prefix.size()) {
      if (from.at[length_])
        found_.paths.push_back(&path->second);
      ++path;
    }
    auto highest = word_of_path(std::prev(from.last));
    while (path != from.last) {
      ++found_.steps;
      auto own = word_of_path(path);
      auto next = std::find_if(word_from(own), words_.end(), [&](auto& x) {
        return x.text > highest || (x.at & from.at).any();
      });
      if (next == words_.end() || next->text > highest)
        return;
      auto first = std::exchange(path, from.last);
      if (own != highest) {
        bound_.assign(prefix).append(next->text);
        if (own == next->text)
          ++bound_.back(); // Beyond all paths with this word.
        path = index_.paths_.lower_bound(bound_);
      }
      if (own == next->text)
        ahead_.push_back(
          {first, path, prefix.size() + own.size(), after(*next, from.at)});
    }
  }

  const route_index& index_;
  matches& found_;
  const bool is_topic_ = index_.type_ == exchange_type::topic;
  const char end_ = is_topic_ ? topic_word_end : header_word_end;
  size_t length_ = 0; ///< Of the key, in words.
  word_list words_;   ///< Sorted.
  boost::container::small_vector<branch, 8> ahead_;
  std::string bound_;
};

std::vector<std::string>
route_index::paths_of(const queue_binding& binding) const {
  if (type_ == exchange_type::headers)
    return paths_of_headers(binding.arguments);
  if (type_ == exchange_type::topic)
    return {path_of_pattern(binding.key)};
  return {type_ == exchange_type::direct ? binding.key : ""};
}

void route_index::add(const queue_binding& binding,
                      const route_destination* to) {
  for (auto& path : paths_of(binding))
    ++paths_[std::move(path)][to];
}

void route_index::remove(const queue_binding& binding,
                         const route_destination* to) {
  for (const auto& path : paths_of(binding)) {
    auto found = paths_.find(path);
    EVENTD_ASSERT(found != paths_.end() && found->second.contains(to));
    if (--found->second[to] == 0)
      found->second.erase(to);
    if (found->second.empty())
      paths_.erase(found);
  }
}

route_index::matches route_index::find(std::span<const std::string_view> keys,
                                       const json::object& headers) const {
  matches found;
  if (type_ == exchange_type::headers) {
    std::string words;
    for (const auto& [name, value] : headers)
      words += header_word(name, value) + header_word(name, nullptr);
    search{*this, words, found}.run();
  } else if (keys.size() != 1) {
    std::set<const destinations*> all;
    for (auto key : std::set<std::string_view>{keys.begin(), keys.end()}) {
      auto some = find({&key, 1}, headers);
      all.insert(some.paths.begin(), some.paths.end());
      found.steps += some.steps;
    }
    found.paths.assign(all.begin(), all.end());
  } else if (type_ == exchange_type::topic) {
    search{*this, path_of_key(keys[0]), found}.run();
  } else if (auto path
             = paths_.find(type_ == exchange_type::direct ? keys[0] : "");
             path != paths_.end()) {
    found.paths.push_back(&path->second);
  }
  return found;
}

} // namespace eventd::actors
