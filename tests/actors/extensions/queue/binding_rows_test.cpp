// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/binding_rows.hpp"

#include <boost/json/serialize.hpp>

#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

namespace {

struct rows_world {
  using enum binding_verb;

  rows_world() { rows.replace(nullptr, queue); }

  static target_ptr queue_with(size_t listed, const char* uid,
                               const char* space = "shop") {
    json::object document{{"metadata", {{"name", "q"}, {"uid", uid}}}};
    set_binding_list(
      document, true,
      json::array(listed, binding_to_json({"amq.topic", "listed"})));
    return read_target(std::make_shared<stored_object>(stored_object{
      queue_kind.key(space, "q"), &queue_kind,
      std::make_shared<std::string>(json::serialize(document)), 1}));
  }

  /// Plans a change, and applies its rows.
  result<binding_writes> change(binding_verb verb, queue_binding binding,
                                bool all_know_rows = true) {
    auto request = binding_change{verb, std::move(binding)}.as_request(*queue);
    auto writes = rows.plan(*queue, request, all_know_rows);
    if (!writes)
      return writes;
    if (!writes->new_row.empty())
      rows.put(writes->new_row, request.body, ++version);
    for (const auto& key : writes->spare_rows)
      rows.remove(key, ++version);
    return writes;
  }

  std::string add(const std::string& key) {
    return change(bind, {"amq.topic", key})->new_row;
  }

  bool reaches(const char* key) const {
    return !routes.route("shop", "amq.topic", key, "").empty();
  }

  void become(const target_ptr& next) {
    rows.replace(std::exchange(queue, next), next);
  }

  topology routes;
  binding_rows rows{routes};
  target_ptr queue = queue_with(limits::listed_bindings_max, "u");
  uint64_t version = 1;
};

} // namespace

TEST_CASE_METHOD(rows_world, "a bind writes a short list, or one row",
                 "[queue]") {
  CHECK(change(bind, {"amq.topic", "k"}, false)->patch);
  CHECK(add("k")
        == "bindings.eventd.dev/shop/u."
           "c072ffd8-179572f844fdc9307963cf254e554fa6");
  CHECK(reaches("k"));
  CHECK(routes.has_binding(*queue, {"amq.topic", "k"}));
  CHECK(!routes.has_binding(*queue, {"amq.topic", "k", {{"a", 1}}}));
  CHECK(add("k") == "");
  CHECK(add("listed") == "");
  CHECK(change(unbind, {"amq.topic", "listed"})->patch);
  CHECK(!change(unbind, {"amq.topic", "k"})->patch);
  CHECK(!reaches("k"));
  become(queue_with(limits::listed_bindings_max - 1, "u"));
  CHECK(change(bind, {"amq.topic", "k"})->patch);
  CHECK(!change(bind, {"amq.topic", "k", {{"x-match", "some"}}}));
}

TEST_CASE_METHOD(rows_world, "an unbind removes only its own rows", "[queue]") {
  add("a");
  add("b");
  CHECK(change(bind, {"X", "a"}).has_value());
  CHECK(change(bind, {"X", "a", {{"m", 1}, {"n", 2}}}).has_value());
  CHECK(change(unbind, {"X", "a", {{"n", 2}, {"m", 1}}})->spare_rows.size()
        == 1);
  CHECK(change(unbind_all, {"amq.topic"})->spare_rows.size() == 2);
  CHECK(rows.exchanges_of("u") == std::vector<std::string>{"X"});
  CHECK(routes.sources_of(*queue)
        == std::vector<std::string>{"X", "amq.topic"});
}

TEST_CASE_METHOD(rows_world, "rows count only while their queue exists",
                 "[queue]") {
  auto key = add("k");
  become(queue_with(0, "other"));
  CHECK(!reaches("k"));
  CHECK(rows.orphans(9) == std::vector{key});
  become(queue_with(0, "u")); // At a start, the rows come first.
  CHECK(reaches("k"));
  CHECK(rows.orphans(9).empty());
  become(nullptr);
  rows.remove(key, 9);
  CHECK(!rows.has_orphans("u"));
  CHECK(routes.bound_to("shop", "amq.topic").empty());
}

TEST_CASE_METHOD(rows_world, "a snapshot removes the rows that it lacks",
                 "[queue]") {
  auto key = add("a");
  add("b");
  rows.begin_reload();
  rows.put(key, R"({"exchange":"amq.topic","routingKey":"a"})", 2);
  rows.end_reload();
  CHECK(reaches("a"));
  CHECK(!reaches("b"));
}

TEST_CASE_METHOD(rows_world, "users see and edit the rows that fit a manifest",
                 "[queue]") {
  add("a");
  auto last = add("b");
  auto document
    = tests::document(rows.shown(*queue, queue->object)->document());
  auto list = binding_list_in(document, true);
  CHECK(list.size() == limits::listed_bindings_max + 2);
  list.pop_back();
  set_binding_list(document, true, list);
  CHECK(rows.take_out(*queue, document) == std::vector{last});
  CHECK(json::serialize(document) == queue->object->document());
  become(queue_with(limits::bindings_max - 2, "u"));
  CHECK(rows.are_shown(*queue));
  add("c");
  CHECK(rows.shown(*queue, queue->object) == queue->object);
}

TEST_CASE_METHOD(rows_world, "a namespace has a limited number of rows",
                 "[queue]") {
  // Each counts as 1 000.
  auto text = R"({"exchange":"X"})" + std::string(999 * 256, ' ');
  const std::string start = "bindings.eventd.dev/shop/u.";
  for (size_t i = 0; i < limits::namespace_binding_rows_max / 1'000; ++i)
    rows.put(start + std::to_string(i), text, 2);
  CHECK(change(bind, {"X", "k"}).error() == ec::invalid_resource);
  auto own = std::exchange(queue, queue_with(99, "v", "other"));
  CHECK(add("k") != "");
  queue = own;
  rows.remove(start + '0', 3);
  CHECK(add("k") != "");
}

} // namespace eventd::actors
