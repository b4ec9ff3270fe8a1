// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "docs/examples/page_source/page_source.hpp"

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "actors/kind/sink.hpp"
#include "actors/source/plan.hpp"

namespace eventd::examples {

using namespace actors;

/// Looks at the page each minute. Servers name each version of a page (ETag).
class page_reader final : public source_reader {
public:
  page_reader(std::string url, const source_marks& marks)
    : url_(std::move(url)) {
    if (auto mark = marks.find("version"); mark != marks.end())
      version_ = sent_ = mark->second;
  }

  source_step next(int64_t now_ms) override {
    if (version_ != sent_) {
      sent_ = version_;
      source_event changed{version_, url_, "com.example.page.changed"};
      return emit_events{{changed}, {{"version", version_}}};
    }
    if (now_ms < due_ms_)
      return sleep_until{due_ms_};
    due_ms_ = now_ms + 60'000;
    http_call call;
    call.method = "HEAD";
    call.url = url_;
    return call;
  }

  void take(host_answer answer) override {
    for (const auto& [name, value] : std::get<http_reply>(answer).headers)
      if (name == "etag")
        version_ = value;
  }

private:
  std::string url_;
  std::string version_; ///< As the server has it.
  std::string sent_;    ///< That of the last event.
  int64_t due_ms_ = 0;
};

result<std::shared_ptr<const source_plan>>
plan_page(const json::object& document, const source_context&) {
  std::string url{string_at(document, "spec.url")};
  auto plan = std::make_shared<source_plan>();
  plan->begin = [url](const source_marks& marks, int64_t) {
    return one_reader(std::make_unique<page_reader>(url, marks));
  };
  return plan;
}

constexpr auto spec_fields = std::to_array<field>({
  {"url", &schemas::uri, "Address of the page.", 0, true},
  shapes::sink,
  shapes::overrides,
});
constexpr schema spec{value_type::object, spec_fields};
constexpr auto fields = std::to_array<field>({
  {"spec", &spec, "Which page, and where the events go."},
  shapes::status(shapes::source_status),
});
constexpr schema whole{value_type::object, fields};

const resource_kind page_source_kind{
  .group = "example.com",
  .version = "v1",
  .name = "PageSource",
  .plural = "pagesources",
  .about = "Sends an event when a web page has changed.",
  .since = feature::sources,
  .fields = &whole,
  .columns = shapes::source_columns,
  .role = kind_role::source,
  .admit = admit_source,
  .read_source = plan_page,
};

} // namespace eventd::examples
