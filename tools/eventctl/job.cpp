// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/job.hpp"

#include <algorithm>

#include "runtime/base/cloudevents/json_reader.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/text/unicode.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"
#include "tools/eventctl/verbatim.hpp"

namespace eventd::eventctl {

namespace {

namespace ce = runtime::cloudevents;

/// Returns the data of an event or call as its sender has written it.
std::string job_data(std::string_view object, std::string_view base64_name,
                     bool is_json) {
  if (auto text = string_at(object, base64_name); !text.empty())
    return from_base64(text).value_or("");
  return is_json ? std::string{raw_at(object, "data")}
                 : string_at(object, "data");
}

ce::json_object_writer begin_job_message(std::string& text, const job& x) {
  ce::json_object_writer out{text};
  out.string("op", x.is_call ? "answer" : "ack");
  out.string(x.is_call ? "call" : "delivery", x.token);
  return out;
}

} // namespace

job job_of(std::string_view message) {
  job x;
  x.is_call = string_at(message, "op") == "call";
  x.token = string_at(message, x.is_call ? "call" : "delivery");
  x.id = string_at(message, "job");
  auto event = raw_at(message, "event");
  auto id = x.is_call ? x.token : string_at(event, "id");
  std::string kind = x.is_call ? "call" : "event";
  x.name = kind + ' ' + id;
  auto type = x.is_call ? string_at(message, "contentType")
                        : string_at(event, "datacontenttype");
  auto parsed = ce::parse_media_type(type);
  auto is_json = x.is_call ? raw_at(message, "contentType").empty()
                           : type.empty() || (parsed && ce::is_json(*parsed));
  x.input.data = x.is_call ? job_data(message, "dataBase64", is_json)
                           : job_data(event, "data_base64", is_json);
  if (type.empty() && is_json
      && !raw_at(x.is_call ? message : event, "data").empty())
    type = "application/json";
  x.input.keeps_output = x.is_call;
  // These do not begin with EVENTD_, because eventd refuses unknown ones.
  x.input.variables = {"JOB_KIND=" + kind,
                       "JOB_ID=" + id,
                       "JOB_CONTENT_TYPE=" + type,
                       "JOB_TYPE=" + string_at(event, "type"),
                       "JOB_SOURCE=" + string_at(event, "source"),
                       "JOB_SUBJECT=" + string_at(event, "subject"),
                       "JOB_ATTEMPT=" + string_at(message, "attempt"),
                       "JOB_METHOD=" + string_at(message, "method"),
                       "JOB_FENCE=" + string_at(message, "fence"),
                       "TRACEPARENT=" + string_at(message, "traceparent"),
                       "TRACESTATE=" + string_at(message, "tracestate")};
  return x;
}

std::string progress_message(const job& x) {
  std::string made;
  ce::json_object_writer out{made};
  out.string("op", "progress");
  out.string("call", x.token);
  out.close();
  return made;
}

uint64_t seconds_asked_in(std::string_view errors) {
  constexpr std::string_view label = "Retry-After: ";
  auto line = errors.substr(errors.rfind('\n') + 1);
  if (!line.starts_with(label))
    return 0;
  return std::min<uint64_t>(parse_number(line.substr(label.size())).value_or(0),
                            limits::backoff_ms_max / 1'000);
}

std::string failure_message(const job& x, std::string_view code,
                            std::string_view text) {
  std::string made;
  auto out = begin_job_message(made, x);
  out.number("status", 500);
  if (x.is_call) {
    auto data = out.object("data");
    data.string("code", code);
    data.string("message", text);
    data.close();
  } else {
    out.string("message", std::string{code} + ": " + std::string{text});
    if (auto seconds = seconds_asked_in(text))
      out.number("retryAfterMs", static_cast<int64_t>(seconds) * 1'000);
  }
  out.close();
  return made;
}

result<std::string> success_message(const job& x, std::string_view output) {
  if (output.size() > child_output_bytes_max)
    return failure{ec::payload_too_large, "stdout has more than 4 MiB"};
  if (!runtime::is_utf8(output))
    return failure{ec::unsupported_media, "stdout is not UTF-8"};
  if (output.ends_with('\n'))
    output.remove_suffix(1);
  std::string made;
  auto out = begin_job_message(made, x);
  if (ce::is_json_text(output, limits::json_depth_max - 2))
    out.raw("data", output);
  else if (!output.empty())
    out.string("data", output);
  out.close();
  return made;
}

} // namespace eventd::eventctl
