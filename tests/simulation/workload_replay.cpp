// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <map>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/subscription/replay.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// Events have their offset as their id.
class replay_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    json::object spec{{"channel", reference("Channel", name)}};
    spec["subscriber"] = json::object{{"uri", subscriber}};
    apply(manifest("Channel", name), [this, spec] {
      apply(manifest("Subscription", name, {}, spec), [this] { find_owner(); });
    });
  }

  void serve(size_t, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (!what.match_elements<atom::deliver, delivery_request>())
      return;
    const auto& request = what.get_as<delivery_request>(1);
    if (request.target != subscriber)
      return;
    auto mark = request.event[0].find(replay_extension);
    auto& reader = ranges_[mark ? std::string{mark->value} : "live"];
    auto offset = std::stoull(std::string{request.event[0].id()});
    if (offset < reader.from || offset >= reader.to)
      cluster_.fail("a replay sends an event outside its range");
    steps_ += reader.seen.insert(offset).second && mark ? 1 : 0;
    delivery_outcome taken;
    taken.status = 200;
    cluster_.after(cluster_.roll_ms(1, 300),
                   [answer, taken] { answer(caf::make_message(taken)); });
  }

  std::string debt() const override {
    for (const auto& [reader, x] : ranges_)
      if (x.seen.size() < x.to - x.from)
        return "the subscriber lacks events of " + reader;
    return has_ended_ ? "" : "a replay does not start";
  }

private:
  static constexpr const char* name = "history";
  static constexpr const char* subscriber = "http://history.invalid/";
  static constexpr uint32_t batch_events = 5;
  static constexpr size_t replays_max = 10;

  struct range {
    uint64_t from = 0;
    uint64_t to = 0;
    std::set<uint64_t> seen = {};
  };

  void find_owner() {
    cluster_.find(cluster_.any_node(), {&subscription_kind, "default", name},
                  [this](const result<object_list>& found) {
                    if (!found || found->objects.empty())
                      return cluster_.after(100, [this] { find_owner(); });
                    owner_
                      = parse_document(found->objects[0]->document()).value();
                    add_events();
                  });
  }

  void add_events() {
    if ((has_ended_ = is_winding_down_ || ranges_.size() > replays_max))
      return;
    std::string records;
    for (uint32_t i = 0; i < batch_events; ++i)
      add_event(records, std::to_string(ranges_["live"].to++));
    publish(name, open_events(std::move(records), batch_events),
            [this] { choose_range(); });
  }

  void choose_range() {
    cluster_.status(cluster_.any_node(), name,
                    [this](const result<channel_status>& log) {
                      if (!log || log->end.value == 0)
                        return cluster_.after(100, [this] { choose_range(); });
                      auto to = 1 + cluster_.roll(log->end.value);
                      auto replay = "replay-" + std::to_string(ranges_.size());
                      ranges_[replay] = {cluster_.roll(to), to};
                      start(replay, log->info.epoch);
                    });
  }

  void start(const std::string& replay, incarnation epoch) {
    json::object spec{{"through", reference("Subscription", name)},
                      {"channel", reference("Channel", name)},
                      {"parallel", 2}};
    spec["ranges"].emplace_array().push_back(
      json::object{{"epoch", epoch.value},
                   {"from", ranges_[replay].from},
                   {"to", ranges_[replay].to}});
    auto object = manifest("Replay", replay, {}, std::move(spec));
    object["metadata"] = controlled_by(owner_).at("metadata");
    object["metadata"].as_object()["name"] = replay;
    object_request request;
    request.group = replay_kind.group;
    request.version = replay_kind.version;
    request.plural = replay_kind.plural;
    request.namespace_name = "default";
    request.subresource = replay_start;
    request.body = json::serialize(object);
    cluster_.change(cluster_.any_node(), request, [=, this](const auto& done) {
      if (done || done.error() == ec::already_exists)
        cluster_.after(cluster_.roll_ms(500, 3'000), [this] { add_events(); });
      else if (is_retryable(done.error()))
        cluster_.after(100, [=, this] { start(replay, epoch); });
      else
        cluster_.fail("a replay is refused: " + done.error().detail);
    });
  }

  json::object owner_;
  std::map<std::string, range> ranges_; ///< By replay, and one for "live".
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_replay_workload(full_cluster& cluster) {
  return std::make_unique<replay_workload>(cluster);
}

} // namespace eventd::tests
