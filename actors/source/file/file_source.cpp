// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/kinds.hpp"

#include <array>
#include <utility>

#include "actors/base/object/duration.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/file/arrival_reader.hpp"
#include "actors/source/file/line_reader.hpp"
#include "actors/source/file/line_text.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

namespace {

namespace file_parts {

constexpr word_schema mode({"Arrival", "Lines"});

constexpr object_schema spec({
  {"directory", &schemas::text,
   "Absolute path of the directory to watch. It must be in a directory that "
   "--file-dir allows. eventd ignores its subdirectories.",
   0, true},
  {"pattern", &schemas::text,
   "Pattern for the names of the files, as in a shell: *.csv, app.log, "
   "data-[0-9]*. By default, all but those that begin with a dot."},
  {"mode", &mode,
   "Arrival, the default, sends an event for each complete file. Lines sends "
   "an event for each line, including those that are added later."},
  {"content", &schemas::boolean,
   "In the mode Arrival: whether the event carries the content of the file, if "
   "that has at most 1 MiB. By default, it only describes the file."},
  {"contentType", &schemas::text,
   "Media type of the data. By default, application/octet-stream for a file, "
   "and text/plain for a line."},
  {"encoding", &schemas::text,
   "In the mode Lines: the encoding of the files, such as Shift_JIS; see iconv "
   "--list. A byte-order mark overrides it. By default, UTF-8. A line that "
   "does not fit is sent as binary data."},
  {"settle", &schemas::duration,
   "A file counts as complete once it has not changed for this long. So does a "
   "last line without a newline. By default, PT2S."},
  shapes::sink,
  shapes::overrides,
  shapes::node_name,
});
constexpr shapes::source_document
  whole(spec, "Which files are read, and where the events go.");

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Directory", "spec.directory", "Where the files are."},
  {"Sink", "status.sinkUri", "Where the events go."},
  age_column,
  ready_column,
  reason_column,
  delivery_column,
  pending_column,
  oldest_column,
  failed_column,
});
constexpr auto categories = std::to_array<std::string_view>({"all", "sources"});

constexpr int64_t settle_max_ms = 86'400'000;
constexpr size_t pattern_bytes_max = 255;

} // namespace file_parts

/// Returns "/srv/in" for "/srv/in/". Returns an empty text if the path is not
/// absolute or has a "..".
std::string clean_directory(std::string path) {
  while (path.size() > 1 && path.ends_with('/'))
    path.pop_back();
  auto is_bad = !path.starts_with('/') || path.find('\0') != path.npos
                || (path + '/').find("/../") != path.npos;
  return is_bad ? "" : path;
}

void read_text_fields(strict_reader& spec, file_spec& settings) {
  settings.content_type = spec.string("contentType").value_or("");
  auto slash = settings.content_type.find('/');
  if (!settings.content_type.empty()
      && (slash == 0 || slash >= settings.content_type.size() - 1))
    spec.refuse("contentType", "must be a media type, such as text/csv");
  settings.encoding = spec.string("encoding").value_or("");
  if (settings.encoding.empty())
    return;
  if (!settings.lines)
    spec.refuse("encoding", "is only for mode Lines: mode Arrival does not "
                            "convert the content of a file");
  else if (!form_of_encoding(settings.encoding))
    spec.refuse("encoding", "'" + settings.encoding
                              + "' is not an encoding that eventd can read "
                                "lines in; use one of iconv --list, and for "
                                "UTF-16 say UTF-16LE or UTF-16BE");
}

result<file_spec> read_file_spec(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  file_spec settings;
  settings.uid = string_at(document, "metadata.uid");
  settings.source = "/apis/eventd.dev/v1/namespaces/"
                    + std::string{string_at(document, "metadata.namespace")}
                    + "/filesources/"
                    + std::string{string_at(document, "metadata.name")};
  settings.directory = clean_directory(spec.string("directory").value_or(""));
  if (settings.directory.empty())
    spec.refuse("directory", "must be an absolute path without '..'");
  settings.pattern = spec.string("pattern").value_or(settings.pattern);
  if (settings.pattern.empty()
      || settings.pattern.find('/') != std::string::npos
      || settings.pattern.size() > file_parts::pattern_bytes_max)
    spec.refuse("pattern", "must match the name of a file, such as *.csv; the "
                           "directory has a field of its own");
  settings.lines = spec.string("mode").value_or("") == "Lines";
  const auto* content = spec.any("content");
  settings.content = content && content->is_bool() && content->get_bool();
  if (settings.content && settings.lines)
    spec.refuse("content", "is only for mode Arrival: the data of a line is "
                           "always its text");
  if (auto ms = parse_duration(spec.string("settle").value_or("")))
    settings.settle_ms = *ms;
  if (settings.settle_ms > file_parts::settle_max_ms)
    spec.refuse("settle", "must be at most a day");
  read_text_fields(spec, settings);
  if (problem)
    return *problem;
  return settings;
}

result<std::shared_ptr<const source_plan>>
plan_files(const json::object& document, const source_context&) {
  auto read = read_file_spec(document);
  if (!read)
    return failure{ec::invalid_resource, read.error().detail,
                   because{"InvalidSpec"}};
  auto spec = std::make_shared<const file_spec>(std::move(*read));
  auto plan = std::make_shared<source_plan>();
  plan->begin = [spec](const source_marks& marks, int64_t) {
    return one_reader(spec->lines ? make_line_reader(spec, marks)
                                  : make_arrival_reader(spec, marks));
  };
  plan->attributes.emplace_back(
    spec->lines ? line_event_type : arrival_event_type, spec->source);
  return plan;
}

} // namespace

const resource_kind file_source_kind = as_source({
  .group = "eventd.dev",
  .version = "v1",
  .name = "FileSource",
  .plural = "filesources",
  .about = "Sends an event for each file that arrives in a directory, or for "
           "each line of its files.",
  .categories = file_parts::categories,
  .fields = &file_parts::whole,
  .columns = file_parts::columns,
  .admit = admit_after<read_file_spec>,
  .read_source = plan_files,
});

} // namespace eventd::actors
