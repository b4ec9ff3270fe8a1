// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "actors/channel/reader/read_index.hpp"
#include "runtime/base/net/wakeup.hpp"

namespace eventd::runtime {

class bus;

/// The next events of a channel. All readers at that position share them. Their
/// offsets may have holes.
class feed_page {
public:
  /// A reader without credit keeps its page for this long at most.
  static constexpr int64_t kept_ms = 1'000;

  /// @param erases `node_stats::erases` before the read began
  feed_page(actors::read_result read, std::optional<uint32_t> partition,
            uint64_t erases = 0);

  /// Whether some of its events may have been erased since the read.
  bool is_outdated(uint64_t erases) const { return erases != erases_; }

  const actors::read_result& read() const { return read_; }
  size_t bytes() const { return bytes_; }
  size_t size() const { return items_.size(); }
  event_view event(size_t i) const;
  log_offset offset(size_t i) const;

  /// Returns the next offset to read, which is after any holes at the end.
  log_offset next() const { return read_.next; }

  /// Returns event `i` as one line of JSON. It is written once for all readers.
  const std::string& json(size_t i);

  /// Returns the cache for event `i` in a form that a protocol names, such as a
  /// whole frame. The first reader finds it empty, and fills it for the others.
  /// The reference is valid until the next call.
  std::string& encoded(size_t i, std::string_view form, int variant);

private:
  struct encoding {
    std::string form;
    int variant = 0;
    std::string bytes;
  };

  struct item {
    size_t batch = 0;
    size_t index = 0;
    std::string json;
    std::vector<encoding> encodings;
  };

  actors::read_result read_;
  uint64_t erases_;
  std::optional<uint32_t> partition_;
  std::vector<item> items_;
  size_t bytes_ = 0;
};

/// Checks the answer to a read from an offset that was valid in `epoch`.
/// @errors `ec::epoch_mismatch` if the log now has another epoch
result<void> check_same_log(const result<actors::read_result>& page,
                            incarnation epoch,
                            std::optional<uint32_t> partition);

/// The position of a live reader.
struct feed_place {
  std::string channel; ///< As `found_log::key`.
  incarnation epoch;
  log_offset next;
  std::optional<uint32_t> partition = {};
  /// As in `found_log`. Readers at one position use the first reader's index.
  std::shared_ptr<actors::read_index> index = nullptr;

  friend bool operator<(const feed_place& x, const feed_place& y) {
    return std::tie(x.next.value, x.epoch.value, x.channel, x.partition)
           < std::tie(y.next.value, y.epoch.value, y.channel, y.partition);
  }
};

/// Reads events for the live readers of one bus. Readers at the same position
/// share one request. So ten thousand of them cost a CHANNEL, and the link to
/// its node, as much as one. Threads: the I/O thread.
class channel_feed {
public:
  using page_ptr = std::shared_ptr<feed_page>;

  explicit channel_feed(bus& on) : bus_(on) {}

  /// Gives `take` one page after the other, from `at` on, as long as it returns
  /// true. The caller sleeps meanwhile. At the end of the log the feed waits
  /// for new events. It gives an empty page after `limits::heartbeat_ms`, or at
  /// once if it has found only holes.
  /// @returns the page at which `take` has returned false, or null if somebody
  ///   else has notified `wake` first
  /// @errors those of a read; `ec::epoch_mismatch`; `ec::shutting_down`
  task<result<page_ptr>> follow(const feed_place& at, wakeup& wake,
                                std::function<bool(feed_page&)> take);

private:
  /// It leaves its list when it is destroyed.
  struct reader
    : boost::intrusive::list_base_hook<
        boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    std::function<bool(feed_page&)> take;
    wakeup* wake = nullptr;
    result<page_ptr> last = page_ptr{};
  };
  using readers
    = boost::intrusive::list<reader,
                             boost::intrusive::constant_time_size<false>>;

  void add(const feed_place& at, readers& more);
  task<> run(feed_place at);
  task<result<page_ptr>> read(const feed_place& at);

  bus& bus_;
  std::map<feed_place, readers> waiting_; ///< Each entry has one `run`.
};

} // namespace eventd::runtime
