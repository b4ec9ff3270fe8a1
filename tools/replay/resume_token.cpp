// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/resume_token.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include <fcntl.h>
#include <unistd.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_to.hpp>

#include "tools/client/command_line.hpp"

namespace eventd::replay {

namespace {

namespace json = boost::json;

struct fd_owner {
  int fd;
  ~fd_owner() {
    if (fd >= 0)
      ::close(fd);
  }
};

/// Reads the members of an object, and remembers one that is wrong.
struct token_reader {
  const json::value& from;
  std::string& bad;

  const json::value* find(const char* key) const {
    return from.is_object() ? from.get_object().if_contains(key) : nullptr;
  }

  std::string string_at(const char* key) const {
    if (auto x = find(key); x && x->is_string())
      return std::string{std::string_view{x->get_string()}};
    bad = key;
    return {};
  }

  uint64_t number_at(const char* key) const {
    if (auto x = find(key)) {
      boost::system::error_code inexact;
      auto value = x->to_number<uint64_t>(inexact);
      if (!inexact)
        return value;
    }
    bad = key;
    return 0;
  }
};

int64_t partition_at(const token_reader& in) {
  const auto* word = in.find("partition");
  return word && *word == "sealed"
           ? tools::sealed_log
           : static_cast<int64_t>(in.number_at("partition"));
}

json::value partition_json(int64_t partition) {
  return partition == tools::sealed_log ? json::value("sealed")
                                        : json::value(partition);
}

/// Before version 4, a replay read its partitions one after the other.
void read_partitions(const token_reader& in, bool is_merged,
                     resume_token& out) {
  if (!is_merged)
    out.partition = partition_at(in);
  const auto* spans = in.find("spans");
  if (spans == nullptr || !spans->is_array()) {
    in.bad = "spans";
    return;
  }
  for (const auto& x : spans->get_array()) {
    token_reader item{x, in.bad};
    auto partition = is_merged ? partition_at(item) : std::ssize(out.spans);
    tools::partition_span span{partition, item.string_at("epoch"),
                               item.number_at("first"), item.number_at("end"),
                               item.string_at("from") == "earliest"};
    auto next = is_merged                    ? item.number_at("next")
                : partition < out.partition  ? span.end
                : partition == out.partition ? out.next
                                             : span.first;
    out.spans.push_back({std::move(span), next});
  }
  if (!out.spans.empty() && out.partition >= std::ssize(out.spans))
    in.bad = "partition";
  if (!out.spans.empty())
    out.partition.reset();
}

std::string partition_text(std::optional<int64_t> x) {
  return x ? std::to_string(*x) : "all";
}

void read_missing(const token_reader& in, resume_token& out) {
  const auto* list = in.find("missing");
  if (list == nullptr || !list->is_array()) {
    in.bad = "missing";
    return;
  }
  for (const auto& x : list->get_array()) {
    token_reader place{x, in.bad};
    auto log
      = out.spans.empty() ? out.partition.value_or(0) : partition_at(place);
    if (!out.spans.empty()
        && std::ranges::none_of(out.spans, [log](const open_span& each) {
             return each.span.partition == log;
           }))
      in.bad = "missing";
    out.missing.emplace(log, place.number_at("offset"));
  }
}

const std::string& source_name(const options& x) {
  return x.typed.data_dir.empty() ? x.server.name : x.typed.data_dir;
}

std::string target_name(const options& x) {
  if (x.sink)
    return "sink:" + x.sink->origin() + x.sink->target;
  if (x.into)
    return "channel:" + x.into->text();
  return "file:" + x.typed.output;
}

/// One file has several spellings, such as "a" and "./a".
bool is_target(const std::string& name, const options& x) {
  constexpr std::string_view file = "file:";
  std::error_code unknown;
  return name == target_name(x)
         || (x.typed.writes_a_file() && name.starts_with(file)
             && std::filesystem::equivalent(name.substr(file.size()),
                                            x.typed.output, unknown));
}

std::string bounds_text(const raw_options& x) {
  auto word = [](const char* flag, const std::string& value) {
    return value.empty() ? "" : flag + value;
  };
  auto text = word(" --from ", x.from) + word(" --since ", x.since)
              + word(" --to ", x.to) + word(" --until ", x.until)
              + word(" --last ", x.last ? std::to_string(*x.last) : "");
  return text.empty() ? "all" : text.substr(1);
}

} // namespace

tools::event_range resume_token::rest() const {
  return {.from = std::to_string(next),
          .to = to,
          .epoch = epoch,
          .partition = partition};
}

std::vector<tools::event_range> resume_token::sent() const {
  std::vector<tools::event_range> all;
  all.reserve(spans.size());
  for (const auto& [span, at] : spans)
    all.push_back(span.start_of({.to = std::to_string(at)}));
  if (spans.empty() && first)
    all.push_back({.from = std::to_string(*first),
                   .to = std::to_string(next),
                   .epoch = epoch,
                   .partition = partition});
  return all;
}

std::vector<tools::event_range> resume_token::rests() const {
  if (spans.empty())
    return {rest()};
  std::vector<tools::event_range> all;
  all.reserve(spans.size());
  for (const auto& [span, at] : spans)
    all.push_back({.from = std::to_string(at),
                   .to = std::to_string(span.end),
                   .epoch = span.epoch,
                   .partition = span.partition});
  return all;
}

void resume_token::enter(std::optional<int64_t> number,
                         const source_span& span) {
  partition = number;
  epoch = span.epoch;
  next = span.first;
  to = std::to_string(span.end);
}

std::string to_json(const resume_token& x) {
  json::object out{{"version", x.partition ? 2 : 1},
                   {"source", x.source},
                   {"channel", x.channel},
                   {"epoch", x.epoch},
                   {"next", x.next},
                   {"to", x.to},
                   {"filter", x.filter},
                   {"bounds", x.bounds},
                   {"target", x.target},
                   {"output_bytes", x.output_bytes},
                   {"events", x.done.events},
                   {"bytes", x.done.bytes},
                   {"failures", x.done.failures},
                   {"duplicates", x.done.duplicates}};
  if (x.first)
    out["first"] = *x.first;
  if (x.output_checksum)
    out["output_checksum"] = *x.output_checksum;
  if (x.is_running)
    out["running"] = true;
  if (x.account != runtime::read_account{}) {
    out["removed"] = x.account.removed;
    out["filter_errors"] = x.account.filter_errors;
    out["filter_error"] = x.account.filter_error;
    out["memory_since"] = x.account.memory_since;
    const auto& seen = x.account.names.seen;
    out["seen_names"] = json::array(seen.begin(), seen.end());
  }
  if (x.partition)
    out["partition"] = *x.partition;
  if (x.partition || !x.spans.empty()) {
    auto& spans = out["spans"].emplace_array();
    for (const auto& [span, next] : x.spans)
      spans.push_back(
        json::object{{"partition", partition_json(span.partition)},
                     {"epoch", span.epoch},
                     {"next", next},
                     {"from", span.from()},
                     {"first", span.first},
                     {"end", span.end}});
  }
  if (!x.missing.empty()) {
    out["version"] = 3;
    auto& missing = out["missing"].emplace_array();
    for (auto [partition, offset] : x.missing) {
      json::object place{{"offset", offset}};
      if (!x.spans.empty())
        place["partition"] = partition_json(partition);
      missing.push_back(std::move(place));
    }
  }
  if (!x.spans.empty())
    out["version"] = 4;
  return json::serialize(out);
}

result<resume_token> token_from_json(std::string_view text) {
  boost::system::error_code wrong;
  auto parsed = json::parse(json::string_view{text.data(), text.size()}, wrong);
  if (wrong || !parsed.is_object())
    return failure{ec::invalid_config, "the resume token is not JSON"};
  std::string bad;
  token_reader in{parsed, bad};
  auto version = in.number_at("version");
  if (version < 1 || version > 4)
    return failure{ec::invalid_config,
                   "the resume token is not of version 1 to 4"};
  resume_token x;
  x.source = in.string_at("source");
  x.channel = in.string_at("channel");
  x.epoch = in.string_at("epoch");
  x.next = in.number_at("next");
  if (in.find("filter"))
    x.filter = in.string_at("filter");
  x.to = in.string_at("to");
  x.target = in.string_at("target");
  x.output_bytes = in.number_at("output_bytes");
  x.done.events = in.number_at("events");
  x.done.bytes = in.number_at("bytes");
  x.done.failures = in.number_at("failures");
  if (in.find("duplicates"))
    x.done.duplicates = in.number_at("duplicates");
  if (in.find("bounds"))
    x.bounds = in.string_at("bounds");
  if (in.find("first"))
    x.first = in.number_at("first");
  if (in.find("output_checksum"))
    x.output_checksum = in.number_at("output_checksum");
  x.is_running = in.find("running") && *in.find("running") == true;
  if (in.find("removed"))
    x.account = {in.number_at("removed"), in.number_at("filter_errors"),
                 in.string_at("filter_error"), in.string_at("memory_since")};
  if (const auto* seen = in.find("seen_names"); seen && seen->is_array())
    for (const auto& name : seen->get_array())
      if (name.is_string())
        x.account.names.seen.emplace(name.get_string());
  if (version == 2 || version == 4 || in.find("partition"))
    read_partitions(in, /*is_merged=*/version == 4, x);
  if (version == 3 || (version == 4 && in.find("missing")))
    read_missing(in, x);
  if (!bad.empty())
    return failure{ec::invalid_config, "the resume token has no valid " + bad,
                   bad};
  return x;
}

void name_command(resume_token& token, const options& now) {
  token.source = source_name(now);
  token.channel = now.channel.text();
  token.target = target_name(now);
  token.filter = now.filter.text();
  token.bounds = bounds_text(now.typed);
}

std::string with_another_file(const raw_options& typed) {
  return typed.writes_a_file()
           ? "; choose another --output, because a new replay overwrites "
               + typed.output
           : "";
}

std::string how_to_start_over(const raw_options& typed) {
  return "remove " + typed.resume + " to start over" + with_another_file(typed);
}

std::string in_place_of_bounds(const raw_options& typed) {
  std::string words;
  if (typed.last || !typed.since.empty())
    words += " in place of --since or --last";
  if (!typed.until.empty())
    words += ", without --until";
  return words;
}

result<void> check_matches(const resume_token& token, const options& now) {
  auto differs = [&now](const char* what, const std::string& a,
                        const std::string& b) {
    return failure{ec::invalid_config,
                   std::string{"the resume token is for another "} + what + ": "
                     + a + ", not " + b + "; " + how_to_start_over(now.typed)};
  };
  const auto& source = source_name(now);
  if (token.channel != now.channel.text())
    return differs("channel", token.channel, now.channel.text());
  if (token.filter != now.filter.text())
    return differs("filter", token.filter, std::string{now.filter.text()});
  if (token.partition != now.typed.partition)
    return differs("partition", partition_text(token.partition),
                   partition_text(now.typed.partition));
  if (token.source != source
      && !(now.typed.data_dir.empty()
           && tools::share_a_node(token.source, source)))
    return differs("source", token.source, source);
  if (!is_target(token.target, now))
    return differs("target", token.target, target_name(now));
  if (auto bounds = bounds_text(now.typed);
      !token.bounds.empty() && bounds != "all" && bounds != token.bounds)
    return failure{ec::invalid_config,
                   "the resume token is for another range: " + token.bounds
                     + ", not " + bounds
                     + "; leave out these flags to continue it, or "
                     + how_to_start_over(now.typed)};
  return {};
}

result<std::optional<resume_token>> load_token(const std::string& path) {
  auto text = tools::read_file(path);
  if (!text && text.error() == ec::not_found)
    return std::optional<resume_token>{};
  if (!text)
    return text.error();
  auto token = token_from_json(*text);
  if (!token)
    return failure{token.error().code, path + ": " + token.error().detail};
  return std::optional{std::move(*token)};
}

result<void> save_token(const std::string& path, const resume_token& token) {
  auto wrong
    = [&] { return failure{ec::io_error, path + ": " + std::strerror(errno)}; };
  auto fresh = path + ".new";
  auto text = to_json(token) + "\n";
  {
    fd_owner file{
      ::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644)};
    if (file.fd < 0)
      return wrong();
    auto n = ::write(file.fd, text.data(), text.size());
    if (n != static_cast<ssize_t>(text.size()) || ::fdatasync(file.fd) != 0)
      return wrong();
  }
  if (std::rename(fresh.c_str(), path.c_str()) != 0)
    return wrong();
  return {};
}

} // namespace eventd::replay
