// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/route_index.hpp"

#include <random>

#include "actors/extensions/queue/topology.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

namespace {

route_index::matches find_key(const route_index& index, std::string_view key) {
  return index.find({&key, 1}, {});
}

bool matches_topic(const char* pattern, std::string_view key) {
  route_index index{exchange_type::topic};
  index.add({"x", pattern}, nullptr);
  return !find_key(index, key).paths.empty();
}

bool matches_headers(const json::object& wanted, const json::object& headers) {
  route_index index{exchange_type::headers};
  index.add({"x", "", wanted}, nullptr);
  return !index.find({}, headers).paths.empty();
}

/// The definition of a match. Each letter is a word.
bool letters_fit(std::string_view pattern, std::string_view key) {
  if (pattern.starts_with('#'))
    return letters_fit(pattern.substr(1), key)
           || (!key.empty() && letters_fit(pattern, key.substr(1)));
  if (pattern.empty() || key.empty())
    return pattern == key;
  return (pattern[0] == '*' || pattern[0] == key[0])
         && letters_fit(pattern.substr(1), key.substr(1));
}

/// "-" and "/" stand for words that sort just before and after "a.".
std::string with_dots(std::string_view letters) {
  std::string key;
  for (auto c : letters)
    key.append(key.empty() ? "" : ".").append(c == '-' || c == '/' ? "a" : "")
      += c;
  return key;
}

} // namespace

TEST_CASE("a topic pattern matches as in RabbitMQ", "[queue]") {
  using keys = std::vector<const char*>;
  for (const auto& [pattern, good, bad] :
       std::vector<std::tuple<const char*, keys, keys>>{
         {"", {""}, {"a", "."}},
         {"#", {"", "a", "a.b", "."}, {}},
         {"*", {"a"}, {"", "a.b"}},
         {"a.*", {"a.b", "a."}, {"a", "a.b.c"}},
         {"a.#", {"a", "a.b.c"}, {"ab", "b.a"}},
         {"#.a.b", {"a.b", "a.a.b", "a.b.a.b"}, {"a.b.a"}},
         {"#.*.#.z", {"a.z", "z.z.z"}, {"z"}},
         {"a*", {"a*"}, {"ab"}}})
    for (const auto* list : {&good, &bad})
      for (const auto* key : *list) {
        CAPTURE(pattern, key);
        CHECK(matches_topic(pattern, key) == (list == &good));
      }
}

TEST_CASE("a binding matches all or any of its headers", "[queue]") {
  auto headers = tests::document(R"({"a": 1, "b": "2", "x-c": 3})");
  for (auto [wanted, matches] :
       {std::pair{"{}", true},
        {R"({"a": 1, "b": "2"})", true},
        {R"({"a": 1, "b": 2})", false},
        {R"({"a": null})", true},
        {R"({"z": null})", false},
        {R"({"x-c": 4})", true},
        {R"({"x-match": "all-with-x", "x-c": 4})", false},
        {R"({"x-match": "any", "z": 1, "a": 1})", true},
        {R"({"x-match": "any", "x-c": 3})", false},
        {R"({"x-match": "any-with-x", "x-c": 3})", true}}) {
    CAPTURE(wanted);
    CHECK(matches_headers(tests::document(wanted), headers) == matches);
  }
}

TEST_CASE("the index finds exactly the patterns that match", "[queue]") {
  std::minstd_rand random{47};
  auto some_letters = [&] {
    std::string letters(random() % 6, ' ');
    for (auto& c : letters)
      c = "aa-/!\xff*#"[random() % 8];
    return letters;
  };
  route_index index{exchange_type::topic};
  std::vector<std::pair<std::string, route_destination>> all(300);
  for (auto& [pattern, to] : all)
    index.add({"x", with_dots(pattern = some_letters())}, &to);
  for (; !all.empty(); all.pop_back()) {
    auto key = some_letters();
    std::multiset<const route_destination*> wanted;
    std::multiset<const route_destination*> found;
    for (const auto& [pattern, to] : all)
      if (letters_fit(pattern, key))
        wanted.insert(&to);
    for (const auto* path : find_key(index, with_dots(key)).paths)
      for (const auto& [to, count] : *path)
        found.insert(to);
    CAPTURE(key);
    REQUIRE(found == wanted);
    index.remove({"x", with_dots(all.back().first)}, &all.back().second);
  }
  CHECK(find_key(index, "a").steps == 0);
}

TEST_CASE("a message does not try every binding", "[queue]") {
  route_index topics{exchange_type::topic};
  route_index headers{exchange_type::headers};
  for (int i = 0; i < 2'000; ++i) {
    auto own = std::to_string(i);
    std::string wildcards;
    for (int bit = 0; bit < 11; ++bit)
      wildcards += (i >> bit) % 2 == 0 ? "#." : "*.";
    for (const auto& key :
         {"user." + own + ".#", "#." + own + ".#", wildcards + own})
      topics.add({"x", key}, nullptr);
    headers.add({"x", "", {{"app", "shop"}, {"user", i}}}, nullptr);
    headers.add({"x", "", {{"x-match", "any"}, {"user", i}, {own, 1}}},
                nullptr);
  }
  auto found = find_key(topics, "user.7.a.a.a.a.a.a.a.a.a.a.9");
  CHECK(found.paths.size() == 4);
  CHECK(found.steps < 100);
  found = headers.find({}, {{"user", 7}, {"app", "shop"}, {"other", 1}});
  CHECK(found.paths.size() == 2);
  CHECK(found.steps < 20);
}

TEST_CASE("a pattern full of wildcards costs one step a word", "[queue]") {
  std::string letters;
  while (letters.size() < 126)
    letters += "#a*";
  route_index index{exchange_type::topic};
  index.add({"x", with_dots(letters + 'z')}, nullptr);
  for (size_t words : {127, 255, 5'000})
    for (auto last : {'y', 'z'}) {
      auto found = find_key(index, with_dots(std::string(words, 'a') + last));
      CHECK(found.paths.empty() == (last == 'y'));
      CHECK(found.steps <= 127);
    }
}

} // namespace eventd::actors
