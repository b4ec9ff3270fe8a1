// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/document.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// Filter N takes the events "new-N" and "old-(N+1)". Both "new-N" and "old-N"
/// are published once filter N is answered, so only an outdated filter can take
/// the latter.
class filter_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(manifest("Channel", "orders"), [this] { edit(); });
  }

  void serve(size_t, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (!what.match_elements<atom::deliver, delivery_request>())
      return;
    const auto& x = what.get_as<delivery_request>(1);
    if (x.target != subscriber)
      return;
    std::string id{x.event[0].id()};
    if (id.starts_with("old-"))
      cluster_.fail("a filter that was replaced has taken the event " + id);
    if (id == awaited_) {
      awaited_.clear();
      cluster_.after(cluster_.roll_ms(10, 300), [this] { edit(); });
    }
    delivery_outcome taken;
    taken.status = 200;
    answer(caf::make_message(taken));
  }

  std::string debt() const override {
    if (has_ended_)
      return {};
    return awaited_.empty() ? "a change of a filter is not answered"
                            : "the event " + awaited_ + " is not delivered";
  }

private:
  static constexpr const char* subscriber = "http://subscriber.invalid/";

  void edit() {
    has_ended_ = is_winding_down_;
    if (has_ended_)
      return;
    auto number = std::to_string(++steps_);
    auto filter = "id = 'new-" + number + "' OR id = 'old-"
                  + std::to_string(steps_ + 1) + "'";
    json::object spec{{"channel", reference("Channel", "orders")}};
    spec["subscriber"] = json::object{{"uri", subscriber}};
    apply(manifest("Subscription", "filtered", {{"eventd.dev/filter", filter}},
                   std::move(spec)),
          [this, number] {
            awaited_ = "new-" + number;
            std::string records;
            add_event(records, "old-" + number);
            add_event(records, awaited_);
            publish("orders", open_events(std::move(records), 2), [] {});
          });
  }

  std::string awaited_;
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_filter_workload(full_cluster& cluster) {
  return std::make_unique<filter_workload>(cluster);
}

} // namespace eventd::tests
