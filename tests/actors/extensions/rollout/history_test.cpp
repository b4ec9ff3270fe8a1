// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/history.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/extensions/rollout/rollout_bench.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(rollout_bench,
                 "a template starts only if its last author may run programs",
                 "[rollout]") {
  using by = template_author;
  write("/opt/a");
  write("/opt/a", by::lacks_right);
  CHECK(revision_of(stored) == 1);
  CHECK(start() == "/opt/a");
  write("/bin/a");
  CHECK(start() == "ProgramNotAllowed");
  write("/opt/b", by::lacks_right);
  write("/opt/b");
  CHECK(start() == "AuthorNotAllowed");
  write("/opt/c", by::node_too_old);
  CHECK(start() == "NodeTooOld");
  stored.erase("status"); // As an early release has stored it.
  write("/opt/c");
  CHECK(start() == "AuthorUnknown");
  write("/opt/d");
  CHECK(start() == "/opt/d");
  services["prod/shop"] = "http://a";
  CHECK(start() == "RunsElsewhere");
}

TEST_CASE_METHOD(rollout_bench,
                 "the notes of the last release become a history",
                 "[rollout]") {
  write("/opt/a");
  auto good = json::serialize(past().present().members);
  write("/opt/b");
  table = {};
  stored["status"].emplace_object()["eventd"] = {{"revision", 7},
                                                 {"author", "Allowed"},
                                                 {"readyRevision", 4},
                                                 {"readyTemplate", good}};
  CHECK(shares() == "4:100 ");
  settle();
  CHECK(string_at(object_of(4), "status.eventd.template") == good);
  CHECK(past().present().is_inherited);
  write("/opt/c");
  CHECK(!past().present().is_inherited);
  CHECK(past().present().name == "shop-00008");
}

TEST_CASE_METHOD(rollout_bench,
                 "the history has a bound, but keeps what is needed",
                 "[rollout]") {
  for (const auto* x : {"/opt/a", "/opt/b", "/opt/c"})
    write_and_prove(x);
  route(R"([{"percent": 100}, {"revisionName": "shop-00001", "tag": "old"}])");
  for (int i = 0; i < 30; ++i)
    write("/opt/broken" + std::to_string(i));
  write_and_prove("/opt/d");
  auto now = past();
  CHECK(now.all.size() == 12);
  CHECK(now.find(1));
  CHECK(now.find(2));
  CHECK(now.find(3));
  CHECK(!now.find(4));
}

TEST_CASE_METHOD(rollout_bench,
                 "an undo keeps the approval of a revision, and gives none",
                 "[rollout]") {
  kind = &deployment_kind;
  auto template_of = [&](uint64_t number) {
    auto made = object_at(object_of(number), "spec.template");
    auto& meta = made["metadata"].get_object();
    meta["labels"].get_object().erase(template_hash_label);
    meta["creationTimestamp"] = nullptr;
    return made;
  };
  write_and_prove("/opt/a");
  write("/opt/b", template_author::lacks_right);
  write_template(template_of(1), template_author::lacks_right);
  CHECK(start() == "/opt/a");
  CHECK(revision_of(stored) == 1);
  CHECK(annotation_of(stored, revision_annotation) == "3");
  auto respelled = template_of(2);
  respelled["spec"].get_object()["dnsPolicy"] = "ClusterFirst";
  for (const auto& x : {respelled, template_of(2)}) {
    write_template(x);
    CHECK(start() == "AuthorNotAllowed");
  }
  write("/opt/b"); // It takes the mark away.
  CHECK(start() == "/opt/b");
}

namespace {

json::object named_template(const char* name, const std::string& program) {
  auto made = tests::document(
    tests::template_with(R"("command": [")" + program + "\"]"));
  made["metadata"].get_object()["name"] = name;
  return made;
}

} // namespace

TEST_CASE_METHOD(rollout_bench,
                 "no template takes the name of a revision that traffic names",
                 "[rollout]") {
  auto admits = [&](const char* name, const char* program, bool is_new = false,
                    bool is_export = true) {
    auto next = stored;
    next["spec"].get_object()["template"] = named_template(name, program);
    if (is_new && is_export)
      next["spec"].at("template").at("metadata").get_object()["annotations"]
        = tests::document(R"({"client.knative.dev/updateTimestamp": "1"})");
    return check_revision_name(next, is_new ? nullptr : &stored, past().in)
      .has_value();
  };
  write_template(named_template("blue", "/opt/a"));
  route(R"([{"revisionName": "shop-00001"}])");
  CHECK(admits("", "/opt/a", true));
  route(R"([{"revisionName": "shop-00001", "percent": 90}, {"percent": 10}])");
  CHECK(!admits("", "/opt/a", true));
  CHECK(admits("", "/opt/a", true, false));
  CHECK(admits("shop-00001", "/opt/a", true));
  route(R"([{"revisionName": "blue"}])");
  CHECK(admits("blue", "/opt/b")); // It has never worked.
  settle({pod_of_revision(1)});
  CHECK(!admits("blue", "/opt/b"));
  CHECK(admits("green", "/opt/b"));
  write_and_prove("/opt/b");
  CHECK(!admits("blue", "/opt/b"));
  CHECK(admits("blue", "/opt/a"));
  route("[]");
  CHECK(admits("blue", "/opt/b"));
}

TEST_CASE_METHOD(rollout_bench,
                 "traffic stays with the revision that it has named",
                 "[rollout]") {
  write_template(named_template("shop-00003", "/opt/a"));
  settle({pod_of_revision(1)});
  write_template(named_template("shop-00003", "/opt/b"));
  route(R"([{"revisionName": "shop-00003"}])");
  settle();
  settle({pod_of_revision(2)});
  CHECK(shares() == "1:100 ");
  write_and_prove("/opt/c");
  CHECK(past().present().name == "shop-00004");
  CHECK(revision_of(object_of(1)) == 1);
}

TEST_CASE_METHOD(rollout_bench, "no-gc keeps a revision", "[rollout]") {
  write_template(tests::document(tests::template_with(
    R"("command": ["/opt/a"])", "", R"("serving.knative.dev/no-gc": "true")")));
  for (int i = 0; i < 12; ++i)
    write("/opt/" + std::to_string(i));
  CHECK(past().find(1));
  CHECK(!past().find(2));
}

} // namespace eventd::actors
