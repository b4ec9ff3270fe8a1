// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <list>
#include <system_error>

#include "runtime/extensions/engine/kafka/group_member.hpp"
#include "runtime/extensions/engine/kafka/reader.hpp"
#include "runtime/extensions/engine/kafka/topics.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

using actors::engine_handler;

constexpr size_t admin_threads_max = 16;
constexpr size_t leader_threads_max = 4;
/// Past this number, brokers share their threads.
constexpr int32_t leader_pools_max = 61;
/// Of all drivers together. Each has threads and connections of its own. Past
/// it, a source fails and tries again.
constexpr size_t group_members_max = 128;

std::atomic<size_t> group_members_open = 0;

/// What the logs of a driver share. The members end in the opposite order, so
/// the jobs are gone before what they use.
struct kafka_parts {
  kafka_parts(actors::engine_access access, const driver_wiring& wiring)
    : brokers(std::make_shared<cluster>(std::move(access), wiring)) {}

  /// Each leader has its own threads, so a frozen one delays no other.
  job_pool& jobs_for(const log_target& x) {
    auto leader = admin.last_leader(x.plan.name, x.partition);
    std::lock_guard lock{mutex};
    return leader_jobs
      .try_emplace(leader % leader_pools_max, leader_threads_max)
      .first->second;
  }

  std::shared_ptr<cluster> brokers;
  topic_admin admin{*brokers};
  producer writer{*brokers, admin};
  reader tail{*brokers, read_kind::follow};
  reader behind{*brokers, read_kind::page};
  reader singles{*brokers, read_kind::one_event};
  std::mutex mutex;
  std::list<group_member> members;
  std::map<int32_t, job_pool> leader_jobs;
  job_pool jobs{admin_threads_max};
};

class kafka_log final : public actors::engine_log {
public:
  kafka_log(kafka_parts& parts, std::shared_ptr<log_target> target)
    : parts_(parts), target_(std::move(target)) {}
  ~kafka_log() override { target_->is_closed = true; }

  void append(event_batch events,
              std::function<void(actors::append_report)> then) override {
    parts_.writer.append(target_, std::move(events), std::move(then));
  }

  void fetch(log_offset from,
             engine_handler<actors::engine_page> then) override {
    parts_.behind.read(target_, from, std::move(then));
  }

  void fetch_one(log_offset from,
                 engine_handler<actors::engine_page> then) override {
    parts_.singles.read(target_, from, std::move(then));
  }

  void follow(log_offset from,
              engine_handler<actors::engine_page> then) override {
    parts_.tail.read(target_, from, std::move(then));
  }

  void bounds(engine_handler<actors::log_bounds> then) override {
    parts_.jobs_for(*target_).run(
      std::move(then), [&admin = parts_.admin, x = target_] {
        // The end comes second, so that it covers what was hidden until now.
        auto may_hide = clock::now() < x->doubt_end.load()
                        && admin.waits_for_followers(x->plan.name, x->partition,
                                                     x->doubted_broker);
        if (may_hide && admin.lacks_replicas(x->plan.name, x->partition))
          x->doubt_end = clock::now() + follower_patience;
        auto found = admin.bounds(x->plan.name, x->partition);
        if (found)
          found->may_hide_events = may_hide;
        return found;
      });
  }

  void locate(log_time when, engine_handler<log_offset> then) override {
    parts_.jobs_for(*target_).run(
      std::move(then), [&admin = parts_.admin, x = target_, when] {
        return admin.locate(x->plan.name, x->partition, when);
      });
  }

  void position_of(std::string group,
                   engine_handler<std::optional<log_offset>> then) override {
    parts_.jobs.run(std::move(then), [&admin = parts_.admin, x = target_,
                                      group = std::move(group)] {
      return admin.position_of(x->plan.name, x->partition, group);
    });
  }

private:
  kafka_parts& parts_;
  std::shared_ptr<log_target> target_;
};

class kafka_driver final : public actors::engine {
public:
  kafka_driver(actors::engine_access access, const driver_wiring& wiring)
    : parts_(std::move(access), wiring) {}
  ~kafka_driver() override { parts_.brokers->is_closing = true; }

  void ensure(actors::topic_plan plan, actors::topic_check how,
              engine_handler<actors::topic_state> then) override {
    parts_.jobs.run(std::move(then),
                    [&admin = parts_.admin, plan = std::move(plan), how] {
                      return admin.ensure(plan, how);
                    });
  }

  void remove(actors::topic_plan plan, engine_handler<bool> then) override {
    parts_.jobs.run(std::move(then),
                    [&admin = parts_.admin, plan = std::move(plan)] {
                      return admin.remove(plan);
                    });
  }

  std::unique_ptr<actors::engine_log>
  open(const actors::topic_plan& plan,
       std::optional<uint32_t> partition) override {
    auto target = std::make_shared<log_target>(plan, partition);
    target->refused_bytes = parts_.admin.last_batch_limit(plan.name);
    parts_.writer.prepare(target);
    // If this fails, the producer learns the limit when Kafka refuses a batch.
    parts_.jobs_for(*target).run<size_t>(
      [target](const result<size_t>& limit) {
        if (limit && *limit < target->refused_bytes)
          target->refused_bytes = *limit;
      },
      [&admin = parts_.admin, target] {
        return admin.batch_limit(target->plan.name);
      });
    return std::make_unique<kafka_log>(parts_, std::move(target));
  }

  std::unique_ptr<actors::engine_inbox>
  open(const actors::inbox_plan& plan) override {
    std::lock_guard lock{parts_.mutex};
    parts_.members.remove_if(
      [](const group_member& x) { return x.has_left(); });
    auto why = "this node runs " + std::to_string(group_members_max)
               + " KafkaSources, which is the limit";
    try {
      if (group_members_open++ < group_members_max) {
        auto* x = &parts_.members.emplace_back(*parts_.brokers, plan);
        return std::make_unique<inbox_handle>(
          [x](inbox_handler then) { x->next(std::move(then)); },
          [x] {
            x->close();
            --group_members_open;
          });
      }
    } catch (const std::system_error&) {
      why = "this node cannot start a thread for another KafkaSource";
    }
    --group_members_open;
    return refused_inbox({ec::unreachable, why, because{"TooManySources"}});
  }

private:
  kafka_parts parts_;
};

} // namespace

} // namespace eventd::runtime::engine::kafka

namespace eventd::runtime::engine {

std::unique_ptr<actors::engine> make_kafka_driver(actors::engine_access access,
                                                  const driver_wiring& wiring) {
  return std::make_unique<kafka::kafka_driver>(std::move(access), wiring);
}

std::string kafka_library() {
  return std::string{"librdkafka "} + rd_kafka_version_str();
}

} // namespace eventd::runtime::engine
