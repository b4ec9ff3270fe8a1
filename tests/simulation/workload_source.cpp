// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <map>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/base/host/host_actor.hpp"
#include "actors/base/object/document.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// A Kubernetes API in which each version creates one ConfigMap.
class kubernetes_model {
public:
  static constexpr uint64_t first_version = 1;

  uint64_t version = first_version;
  size_t name_padding = 0;
  bool is_watched = false;

  http_reply call(const std::string& reader, const std::string& url) {
    http_reply made;
    made.status = 200;
    if (url.find("watch=true") != url.npos) {
      constexpr std::string_view key = "resourceVersion=";
      watches_[reader] = std::stoull(url.substr(url.find(key) + key.size()));
      is_watched = true;
      made.is_last = false;
    } else if (url.find("/configmaps") != url.npos) {
      json::array items;
      for (auto i = first_version + 1; i <= version; ++i)
        items.push_back(object(i));
      json::object list{{"items", std::move(items)}};
      list["metadata"]
        = json::object{{"resourceVersion", std::to_string(version)}};
      made.body = json::serialize(list);
    } else {
      made.body = R"({"resources":[{"name":"configmaps","kind":"ConfigMap"}]})";
    }
    return made;
  }

  /// Returns the changes since the last piece of the reader's watch.
  http_reply next_piece(const std::string& reader) {
    http_reply made;
    made.status = 200;
    made.is_last = false;
    for (auto& seen = watches_[reader]; seen < version;)
      made.body += json::serialize(json::object{{"type", "ADDED"},
                                                {"object", object(++seen)}})
                   + '\n';
    return made;
  }

private:
  json::object object(uint64_t i) const {
    auto number = std::to_string(i);
    return {
      {"apiVersion", "v1"},
      {"kind", "ConfigMap"},
      {"metadata",
       {{"name", std::to_string(100'000 + i) + std::string(name_padding, 'x')},
        {"namespace", "default"},
        {"uid", "uid-" + number},
        {"resourceVersion", number}}}};
  }

  std::map<std::string, uint64_t> watches_;
};

class source_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    // With long names, the position is too large to go with each event.
    origin_.name_padding = cluster_.roll(2) * 230;
    json::object settings{{"eventd.dev/dedup-window", "PT0S"}};
    if (cluster_.roll(2) == 0)
      settings["eventd.dev/retention-events"] = "2";
    apply(manifest("Channel", sink_name(0), settings), [this, settings] {
      apply(manifest("Channel", sink_name(1), settings),
            [this] { apply(source(), [this] { await_watch(); }); });
    });
  }

  void serve(size_t node, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (!what.match_elements<atom::call, std::string, host_request>())
      return;
    auto reader = std::to_string(node) + '/' + what.get_as<std::string>(1);
    auto give = [answer](http_reply x) {
      answer(caf::make_message(host_answer{std::move(x)}));
    };
    auto number = ++requests_[reader];
    if (auto* call = std::get_if<http_call>(&what.get_as<host_request>(2)))
      return give(origin_.call(reader, call->url));
    cluster_.after(cluster_.roll_ms(1, 80), [this, reader, number, give] {
      // A reader that has begun again no longer reads its old stream.
      if (requests_[reader] == number)
        give(origin_.next_piece(reader));
    });
  }

  std::string debt() const override {
    if (!has_ended_)
      return "the source does not run, or a change of it is not answered";
    if (stored() < created())
      return "the source has sent " + std::to_string(stored()) + " of "
             + std::to_string(created()) + " events";
    return {};
  }

private:
  static std::string sink_name(size_t i) { return "sink-" + std::to_string(i); }

  uint64_t created() const { return origin_.version - origin_.first_version; }
  uint64_t stored() const { return ends_[0].value + ends_[1].value; }

  json::object source() const {
    json::object kind{{"apiVersion", "v1"}, {"kind", "ConfigMap"}};
    json::object spec{{"mode", "Resource"}};
    spec["resources"].emplace_array().push_back(std::move(kind));
    spec["sink"].emplace_object()["ref"]
      = reference("Channel", sink_name(sink_));
    spec["ceOverrides"].emplace_object()["extensions"]
      = json::object{{"edition", std::to_string(edition_)}};
    return manifest("ApiServerSource", "maps",
                    {{"note", std::to_string(note_)}}, std::move(spec));
  }

  /// A source does not send what exists before it watches.
  void await_watch() {
    if (!origin_.is_watched)
      return cluster_.after(50, [this] { await_watch(); });
    create();
    edit();
    read(0);
    read(1);
  }

  void create() {
    if (is_winding_down_)
      return;
    origin_.version += 1 + cluster_.roll(3);
    cluster_.after(cluster_.roll_ms(5, 150), [this] { create(); });
  }

  void edit() {
    has_ended_ = is_winding_down_;
    if (has_ended_)
      return;
    auto what = cluster_.roll(3);
    note_ += what == 0;
    edition_ += what == 1;
    sink_ ^= what == 2;
    apply(source(), [this] {
      cluster_.after(cluster_.roll_ms(10, 1'500), [this] { edit(); });
    });
  }

  void read(size_t i) {
    auto node = cluster_.any_node();
    auto again = [this, i] { cluster_.after(60, [this, i] { read(i); }); };
    cluster_.read(node, sink_name(i), ends_[i],
                  [this, i, node, again](const result<read_result>& x) {
                    if (x)
                      take(i, *x);
                    if (x || x.error() != ec::offset_trimmed)
                      return again();
                    // Events that retention has removed still count.
                    cluster_.status(
                      node, sink_name(i),
                      [this, i, again](const result<channel_status>& status) {
                        if (status)
                          ends_[i] = std::max(ends_[i], status->earliest);
                        again();
                      });
                  });
  }

  void take(size_t i, const read_result& x) {
    for (const auto& batch : x.batches)
      for (size_t j = 0; j < batch.size(); ++j, ++steps_)
        if (std::string id{batch[j].id()}; !ids_.insert(id).second)
          cluster_.fail("the source has sent the event " + id + " twice");
    ends_[i] = x.next;
    if (stored() > created())
      cluster_.fail("the source has sent more events than there were");
  }

  kubernetes_model origin_;
  std::map<std::string, size_t> requests_; ///< How many, by reader.
  size_t sink_ = 0;
  size_t note_ = 0;
  size_t edition_ = 0;
  std::array<log_offset, 2> ends_{};
  std::set<std::string> ids_;
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_source_workload(full_cluster& cluster) {
  return std::make_unique<source_workload>(cluster);
}

} // namespace eventd::tests
