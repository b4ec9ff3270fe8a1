// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <map>
#include <set>

#include <boost/algorithm/string/join.hpp>
#include <boost/json/serialize.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/host/host_actor.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class rollout_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    json::object link{{"channel", reference("Channel", "work")}};
    link["subscriber"].emplace_object()["ref"] = reference("Service", "shop");
    apply(manifest("Channel", "work"), [this, link] {
      apply(manifest("Subscription", "shop", {{"eventd.dev/start", "earliest"}},
                     link),
            [this] { apply(service(), [this] { look(); }); });
    });
  }

  void serve(size_t node, const caf::message& what,
             const full_cluster::answer_with& answer) override {
    if (what.match_elements<atom::deliver, delivery_request>())
      return take(what.get_as<delivery_request>(1), answer);
    if (!what.match_elements<atom::call, std::string, host_request>())
      return;
    auto url = "http://" + std::to_string(node) + what.get_as<std::string>(1);
    auto tell = [this, answer](int64_t ms, const program_update& update) {
      cluster_.after(std::max<int64_t>(ms, 1), [answer, update] {
        answer(caf::make_message(host_answer{update}));
      });
    };
    auto& x = processes_[url + '/'];
    const auto& asked = what.get_as<host_request>(2);
    if (const auto* run = std::get_if<run_program>(&asked)) {
      x.program = run->command.at(0);
      if (x.program == "/opt/unapproved")
        cluster_.fail("a template without approval was started");
      auto start_ms = cluster_.roll_ms(5, 400);
      x.end_ms = cluster_.now_ms() + start_ms
                 + (x.program == "/opt/blinks"  ? 900
                    : x.program == "/opt/fades" ? 3'500
                                                : INT32_MAX);
      return tell(start_ms,
                  {.output = {}, .end = {}, .address = url.substr(7)});
    }
    if (std::holds_alternative<end_program>(asked))
      x.end_ms = cluster_.now_ms();
    tell(x.end_ms - cluster_.now_ms(), {"", "exit code 1", 1});
  }

  std::string debt() const override {
    if (!has_ended_ || !open_.empty())
      return std::to_string(open_.size()) + " events wait after "
             + std::to_string(programs_.size()) + " templates";
    auto number = number_at(seen_, "readyRevision");
    auto table = objects_at(seen_, "traffic");
    if (number == 0 || programs_.at(number - 1) != "/opt/good"
        || table.size() != 1 || number_at(*table[0], "revision") != number
        || (programs_.back() == "/opt/good" && number != programs_.size()))
      return "the traffic does not end at the latest good revision of "
             + boost::join(programs_, " ") + ": " + json::serialize(seen_);
    return {};
  }

private:
  static constexpr size_t templates_max = 16;

  struct process {
    std::string program;
    int64_t end_ms = 0;
  };

  json::object service(json::array traffic = {}) const {
    json::object spec{{"traffic", std::move(traffic)}};
    spec["template"]
      = parse_json(R"({"spec": {"containers": [{"command": [")"
                   + programs_.back() + R"(", ")"
                   + std::to_string(programs_.size()) + R"("]}]}})")
          .value();
    return manifest("Service", "shop", {}, std::move(spec));
  }

  /// The changes begin once the first revision is ready.
  void look() {
    cluster_.find(
      cluster_.any_node(), {&knative_service_kind, "default", "shop"},
      [this](const result<object_list>& x) {
        if (x)
          seen_
            = object_at(parse_document(x->objects.at(0)->document()).value(),
                        "status.eventd");
        if (sent_ == 0 && seen_.contains("readyRevision")) {
          send();
          edit();
        }
        cluster_.after(300, [this] { look(); });
      });
  }

  void edit() {
    has_ended_ = programs_.size() == templates_max;
    if (has_ended_)
      return;
    constexpr std::array all{"/opt/good",  "/opt/good",       "/opt/blinks",
                             "/opt/fades", "/opt/unapproved", "/bin/refused"};
    programs_.emplace_back(all.at(cluster_.roll(all.size())));
    may_run_programs_ = programs_.back() != "/opt/unapproved";
    json::array traffic;
    if (programs_.size() < templates_max && cluster_.roll(3) == 0) {
      auto name = std::to_string(100'001 + cluster_.roll(programs_.size()));
      auto share = 10 * (1 + cluster_.roll(10));
      traffic = {json::object{{"revisionName", "shop-" + name.substr(1)},
                              {"percent", share}},
                 json::object{{"percent", 100 - share}}};
    }
    apply(service(std::move(traffic)), [this] {
      cluster_.after(cluster_.roll_ms(10, 4'000), [this] { edit(); });
    });
  }

  void send() {
    if (has_ended_)
      return;
    auto id = std::to_string(++sent_);
    open_.insert(id);
    publish("work", one_event(id), [this] {
      cluster_.after(cluster_.roll_ms(50, 400), [this] { send(); });
    });
  }

  void take(const delivery_request& x,
            const full_cluster::answer_with& answer) {
    auto found = processes_.find(x.target);
    if (found == processes_.end())
      return cluster_.fail("an event has left eventd for " + x.target);
    if (found->second.program == "/opt/blinks")
      cluster_.fail("a revision that dies at once has got an event");
    if (cluster_.now_ms() >= found->second.end_ms)
      return answer(caf::make_message(
        to_caf(failure{ec::unreachable, "refused", because{port_is_closed}})));
    steps_ += open_.erase(std::string{x.event[0].id()});
    delivery_outcome done;
    done.status = 200;
    cluster_.after(cluster_.roll_ms(1, 50),
                   [answer, done] { answer(caf::make_message(done)); });
  }

  std::vector<std::string> programs_{"/opt/good"}; ///< Of each revision.
  std::map<std::string, process> processes_;       ///< By URL.
  std::set<std::string> open_;
  json::object seen_; ///< The notes of the Service.
  size_t sent_ = 0;
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_rollout_workload(full_cluster& cluster) {
  return std::make_unique<rollout_workload>(cluster);
}

} // namespace eventd::tests
