// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/object_table.hpp"

#include <memory>
#include <string>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"
#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

namespace {

const std::string orders = "channels.messaging.knative.dev/prod/orders";
const std::string bills = "channels.messaging.knative.dev/prod/bills";
const std::string audit_key = "subscriptions.messaging.knative.dev/prod/audit";

struct table_fixture {
  object_table table;
  uint64_t version = 0;

  void put(const std::string& key, const json::object& document) {
    table.put(key,
              std::make_shared<const std::string>(json::serialize(document)),
              ++version);
  }

  /// Returns the changes after a version, as "+name", "-name" and "~name".
  std::string changes(uint64_t after, const object_query& what) const {
    auto found = table.changes_after(what, after);
    if (!found)
      return std::string{name_of(found.error().code)};
    std::string out;
    for (const auto& x : found->changes)
      out += (x.before ? x.after ? '~' : '-' : '+')
             + std::string{(x.after ? x.after : x.before)->name()} + ' ';
    return out;
  }
};

const object_query channels{&channel_kind, {}, {}};

} // namespace

TEST_CASE_METHOD(table_fixture,
                 "a table knows who refers to an object, also before it exists",
                 "[store][table]") {
  put(audit_key, tests::subscription(R"(, "reply": {"ref": {"kind": "Channel",
    "apiVersion": "messaging.knative.dev/v1", "name": "bills"}})"));
  CHECK(table.users_of(orders) == std::vector{audit_key});
  CHECK(table.users_of(bills) == std::vector{audit_key});
  put(audit_key, tests::subscription());
  CHECK(table.users_of(bills).empty());
  table.remove(audit_key, ++version);
  CHECK(table.users_of(orders).empty());
  CHECK(table.version() == version);
}

TEST_CASE_METHOD(table_fixture,
                 "an object that is being deleted is there, but not alive",
                 "[store][table]") {
  auto document = tests::channel();
  put(orders, document);
  CHECK(table.find_log("prod", "orders") != nullptr);
  document["metadata"].get_object()["deletionTimestamp"]
    = "2026-01-01T00:00:00Z";
  put(orders, document);
  CHECK(table.find(orders) != nullptr);
  CHECK(table.find_live(orders) == nullptr);
  CHECK(table.find_log("prod", "orders") == nullptr);
}

TEST_CASE_METHOD(table_fixture,
                 "changes are returned in order, from any version",
                 "[store][table]") {
  put(orders, tests::channel());
  put(bills, tests::channel());
  put(audit_key, tests::subscription());
  put(orders, tests::channel(R"({"delivery": {"retry": 1}})"));
  table.remove(bills, ++version);
  CHECK(changes(0, channels) == "+orders +bills ~orders -bills ");
  CHECK(changes(2, channels) == "~orders -bills ");
  CHECK(changes(version, channels).empty());
  CHECK(changes(0, {&channel_kind, "prod", "bills"}) == "+bills -bills ");
  CHECK(changes(0, {&channel_kind, "test", {}}).empty());
  // Applying the same log entry again is not a change.
  table.put(orders, std::make_shared<const std::string>("{}"), 4);
  CHECK(changes(version, channels).empty());
}

TEST_CASE_METHOD(
  table_fixture,
  "a watch that is further behind than the table remembers has to list again",
  "[store][table]") {
  put(orders, tests::channel());
  table.begin_reload();
  put(orders, tests::channel());
  put(bills, tests::channel());
  CHECK(table.end_reload().empty());
  CHECK(changes(0, channels) == "offset_trimmed");
  CHECK(changes(version, channels).empty());
  for (size_t i = 0; i <= limits::object_changes_max; ++i)
    put(bills, tests::channel());
  CHECK(changes(3, channels) == "offset_trimmed");
  CHECK(table.changes_after(channels, version - limits::object_changes_max)
          ->changes.size()
        == limits::watched_changes_max);
}

TEST_CASE_METHOD(table_fixture,
                 "a reload removes the objects that it does not put again",
                 "[store][table]") {
  put(orders, tests::channel());
  put(bills, tests::channel());
  table.begin_reload();
  put(bills, tests::channel());
  auto gone = table.end_reload();
  REQUIRE(gone.size() == 1);
  CHECK(gone[0].object->name() == "orders");
  CHECK(table.find(orders) == nullptr);
  CHECK(table.list(channels).size() == 1);
}

TEST_CASE_METHOD(table_fixture,
                 "an object of an unknown kind is kept and left alone",
                 "[store][table]") {
  put("things.example.com/prod/a", {{"metadata", {{"name", "a"}}}});
  const auto* row = table.find("things.example.com/prod/a");
  REQUIRE(row != nullptr);
  CHECK(row->object->kind == nullptr);
  table.put("things.example.com/prod/b",
            std::make_shared<const std::string>("not JSON"), ++version);
  CHECK(table.find("things.example.com/prod/b") == nullptr);
}

TEST_CASE_METHOD(table_fixture, "an object knows what it owns",
                 "[store][table]") {
  auto document = tests::channel();
  document["metadata"].get_object()["ownerReferences"]
    = json::array{{{"uid", "u-7"}}, {{"uid", "u-8"}}};
  put(orders, document);
  CHECK(table.owned_by("u-7") == std::vector{orders});
  put(orders, tests::channel());
  CHECK(table.owned_by("u-8").empty());
}

TEST_CASE_METHOD(table_fixture,
                 "a page begins after a name, and counts the rest",
                 "[store][table]") {
  for (const auto* place : {"b/4", "a/2", "b/3", "a/1", "c/5", "a/2"})
    put(channel_kind.key_prefix() + place, {});
  put(audit_key, {});
  auto page = [&](const char* space, const char* after, uint64_t limit) {
    auto found
      = table.page({&channel_kind, space, "", true, false, after, limit});
    std::string names;
    for (const auto& x : found.objects)
      names += x->name();
    return names + '+' + std::to_string(found.remaining);
  };
  CHECK(page("", "", 0) == "12345+0");
  CHECK(page("", "", 2) == "12+3");
  CHECK(page("", "a/2", 2) == "34+1");
  CHECK(page("b", "a/1", 1) == "3+1");
  CHECK(page("b", "c/5", 1) == "+0");
  table.remove(channel_kind.key("a", "2"), ++version);
  CHECK(page("", "a/2", 2) == "34+1");
  CHECK(page("", "", 2) == "13+2");
}

} // namespace eventd::actors
