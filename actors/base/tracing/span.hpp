// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "actors/base/tracing/trace_context.hpp"

namespace eventd::limits {

/// With these, a span has a few KiB at most. A longer text is cut off, and
/// further links are left out.
inline constexpr size_t span_text_bytes_max = 256;
inline constexpr size_t span_links_max = 32;

/// Beyond this many that have begun and not ended, a span is dropped.
inline constexpr int64_t open_spans_max = 32'768;

} // namespace eventd::limits

/// The spans of OpenTelemetry. They name objects and events, and must never
/// have a payload or a secret.
namespace eventd::actors {

/// The numbers are those of OTLP.
enum class span_kind : uint8_t { producer = 4, consumer = 5 };

/// Each context in it is a `traceparent`.
struct span_data {
  using value = std::variant<std::string, int64_t>;

  std::string context;
  std::string parent = {}; ///< Empty for the root of a trace.
  std::string state = {};
  std::vector<std::string> links = {};
  std::string name = {};
  span_kind kind = span_kind::producer;
  int64_t begin_ns = 0; ///< Since 1970.
  int64_t end_ns = 0;
  /// Each key is a literal.
  std::vector<std::pair<std::string_view, value>> attributes = {};
  bool has_failed = false;
  std::string message = {}; ///< Why it has failed. May be empty.
};

/// Decides which traces get spans. Pure.
struct trace_sampler {
  bool follows_parent = true;
  double ratio = 1;

  /// @param random the last 56 bits of the trace's id
  bool takes(uint64_t random) const {
    return ratio >= 1 || static_cast<double>(random) < ratio * 0x1p56;
  }
};

/// Takes finished spans, and has the clock and the random numbers for new ones.
/// Threads: any. Blocking: never.
class span_sink {
public:
  explicit span_sink(trace_sampler x) : sampler(x) {}
  virtual ~span_sink() = default;

  virtual int64_t now_ns() = 0;
  virtual uint64_t random() = 0;
  virtual void take(span_data finished) = 0;

  const trace_sampler sampler;
  std::atomic<uint64_t> exported{0};
  std::atomic<uint64_t> dropped{0};
};

/// The runtime sets it while it exports spans. Like the log, it is not wired.
inline std::atomic<span_sink*> span_output{nullptr};

/// Callers check this first, so that a node without spans pays one branch.
inline bool is_tracing() {
  return span_output.load(std::memory_order_relaxed) != nullptr;
}

/// A sampled span that has begun. If nobody ends it, it ends as "abandoned",
/// because other programs may have made children of it. Threads: one at a time.
class span {
public:
  explicit span(span_data begun);
  ~span();
  span(const span&) = delete;
  span& operator=(const span&) = delete;

  /// Returns the context for its children.
  trace_context context() const { return {data.context, data.state}; }

  /// An empty text sets nothing. @param key a literal
  void set(std::string_view key, std::string_view text);
  void set(std::string_view key, uint64_t number);
  void link_to(std::string_view context);

  /// Only the first of these three calls counts.
  /// @param error the attribute `error.type`; empty for a success
  void end(std::string_view error = {}, std::string_view message = {});
  void discard() { is_over_ = true; }
  /// Like `discard`, but it counts as a loss.
  void drop();

  span_data data;

private:
  bool is_over_ = false;
};

/// Null stands for a span that is not sampled. It is shared only because CAF
/// copies its handlers.
using span_ptr = std::shared_ptr<span>;

/// Whether an event without a trace context may begin a new trace.
enum class without_trace : uint8_t {
  sample,
  /// The publish has already decided, so only a ratio of 1 begins a trace.
  skip,
};

span_ptr begin_span(trace_context parent, without_trace otherwise);

/// Begins a new trace with a link to `origin`, if that one is sampled.
span_ptr begin_linked_span(trace_context origin);

} // namespace eventd::actors
