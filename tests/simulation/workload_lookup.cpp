// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/event_hasher.hpp"
#include "tests/fixtures/index_damage.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

class lookup_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    apply(manifest("Channel", channel,
                   {{"eventd.dev/retention-events", "600"},
                    {"eventd.dev/dedup-window", "P1D"}}),
          [this] {
            for (size_t node = 0; node < cluster_.size(); ++node) {
              write(node);
              open(node);
            }
            damage();
          });
  }

  std::string debt() const override { return ""; }

private:
  static constexpr const char* channel = "searched";

  /// One page of a lookup, and how far the scan has confirmed it.
  struct comparison {
    size_t node;
    stored_read_request scan;
    event_filter filter;
    std::vector<log_offset> looked_up = {};
    std::vector<log_offset> scanned = {};
  };

  std::string any(const char* prefix, uint64_t values) {
    return prefix + std::to_string(cluster_.roll(values));
  }

  void write(size_t node) {
    if (is_winding_down_)
      return;
    std::string records;
    auto count = 1 + cluster_.roll(5);
    for (auto i = count; i > 0; --i)
      add_event_about(records, "e" + std::to_string(events_++), any("t", 20),
                      cluster_.roll(3) == 0 ? "" : any("s", 50));
    cluster_.append(node, channel,
                    open_events(records, static_cast<uint32_t>(count)),
                    [](const result<append_result>&) {});
    cluster_.after(cluster_.roll_ms(10, 150), [this, node] { write(node); });
  }

  void damage() {
    if (is_winding_down_)
      return;
    if (auto node = cluster_.any_node(); cluster_.is_alive(node))
      damage_index(cluster_.node(node).index_folder(), cluster_.roll(1 << 30));
    cluster_.after(cluster_.roll_ms(100, 900), [this] { damage(); });
  }

  event_filter any_filter() {
    auto subject = "subject = '" + any("s", 50) + "'";
    auto type = "type IN ('" + any("t", 20) + "', 't0')";
    std::array texts{"id = '" + any("e", events_ + 1) + "'", subject, type,
                     subject + " AND " + type};
    return event_filter::parse(texts[cluster_.roll(texts.size())]).value();
  }

  void open(size_t node) {
    if (is_winding_down_)
      return;
    cluster_.after(cluster_.roll_ms(50, 250), [this, node] { open(node); });
    cluster_.status(node, channel, [this, node](result<channel_status> status) {
      if (!status || status->earliest == status->end)
        return;
      auto from
        = status->earliest + cluster_.roll(status->end - status->earliest);
      look_up({node,
               {status->info, {from, 1'000, 1 << 20}, status->end, true},
               any_filter()});
    });
  }

  void look_up(comparison both) {
    auto request = both.scan;
    request.what.lookup = lookup_of(both.filter);
    request.what.events_max = 1 + static_cast<uint32_t>(cluster_.roll(40));
    cluster_.read_copy(
      both.node, request, [this, both](result<read_result> page) mutable {
        if (!page)
          return;
        auto count = collect(*page, both.filter, both.looked_up);
        steps_ += count < page->next - both.scan.what.from;
        both.scan.end = page->next;
        scan(both);
      });
  }

  void scan(comparison both) {
    if (both.scan.what.from == both.scan.end) {
      if (both.looked_up != both.scanned)
        cluster_.fail("a lookup and a scan differ: "
                      + std::string{both.filter.text()});
      return;
    }
    cluster_.read_copy(both.node, both.scan,
                       [this, both](result<read_result> page) mutable {
                         if (!page || page->batches.empty())
                           return;
                         collect(*page, both.filter, both.scanned);
                         both.scan.what.from = page->next;
                         scan(both);
                       });
  }

  /// @returns how many events the page has
  static uint64_t collect(const read_result& page, const event_filter& filter,
                          std::vector<log_offset>& matches) {
    uint64_t count = 0;
    for (const auto& batch : page.batches)
      for (size_t i = 0; i < batch.size(); ++i, ++count)
        if (filter.matches(batch[i]))
          matches.push_back(batch.first_offset + i);
    return count;
  }

  uint64_t events_ = 0;
};

} // namespace

std::unique_ptr<workload> make_lookup_workload(full_cluster& cluster) {
  return std::make_unique<lookup_workload>(cluster);
}

} // namespace eventd::tests
