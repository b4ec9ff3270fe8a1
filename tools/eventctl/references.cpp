// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/references.hpp"

#include <algorithm>

#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/names.hpp"
#include "tools/eventctl/kind.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;

const std::vector<kind>& sink_kinds() {
  static const std::vector<kind> all{
    {"messaging.knative.dev/v1", "Channel", "channels", "channel", {"ch"}},
    {"messaging.knative.dev/v1", "InMemoryChannel", "inmemorychannels", "imc"},
    {"eventing.knative.dev/v1", "Broker", "brokers", "broker"},
    {"eventd.dev/v1", "Group", "groups", "group"},
    {"eventd.dev/v1", "Queue", "queues", "queue"},
    {"flows.knative.dev/v1", "Sequence", "sequences", "sequence"},
    {"flows.knative.dev/v1", "Parallel", "parallels", "parallel"},
    {"sinks.knative.dev/v1alpha1", "JobSink", "jobsinks", "jobsink"},
    // As with kn, the word "service" means the first of these two.
    {"v1", "Service", "services", "service", {"svc"}},
    {"serving.knative.dev/v1", "Service", "services", "ksvc", {"kservice"}},
  };
  return all;
}

const kind* sink_kind_called(std::string_view word) {
  for (const auto& x : sink_kinds())
    if (x.is_called(ascii::lower(word)) || word == x.qualified())
      return &x;
  return nullptr;
}

/// Reads [NAMESPACE/]NAME. A sink may be in another namespace than -n names.
result<tools::object_ref> sink_named(const kind& of, const std::string& text,
                                     const std::string& ns) {
  auto all
    = EVENTD_TRY(tools::parse_name(text, {.context = ns}, {{of.plural}}));
  return all.front();
}

/// Returns KIND:NAME for each object with this name that the caller can see.
result<std::vector<std::string>> sinks_called(tools::http_client& server,
                                              const std::string& text,
                                              const std::string& ns) {
  std::vector<std::string> out;
  for (const auto& of : sink_kinds()) {
    auto x = sink_named(of, text, ns);
    if (!x)
      continue;
    auto answer = server.call({.target = of.path(x->ns) + '/' + x->name});
    if (answer)
      out.push_back(of.singular + ':' + text);
    else if (answer.error() != ec::not_found && answer.error() != ec::forbidden)
      return answer.error();
  }
  return out;
}

} // namespace

result<json::object> parse_reference(const std::string& text,
                                     const std::string& ns) {
  std::string_view rest = text;
  std::string name;
  const auto* of = sink_kind_called(take_word(rest, ':'));
  if (of != nullptr) {
    name = take_word(rest, ':');
    if (!rest.empty() || text.ends_with(':'))
      name.insert(0, std::string{rest} + '/');
  } else {
    rest = text;
    if (std::ranges::count(text, '/') > 1)
      name = std::string{take_word(rest, '/')} + '/';
    of = sink_kind_called(take_word(rest, '/'));
    name += rest;
  }
  if (of == nullptr || name.empty()) {
    std::string words;
    for (const auto& x : sink_kinds())
      words += (words.empty() ? "" : ", ") + x.singular;
    return failure{ec::invalid_config,
                   "'" + text + "' is not KIND:NAME, with one of the kinds "
                     + words};
  }
  auto x = EVENTD_TRY(sink_named(*of, name, ns));
  json::object out{
    {"apiVersion", of->api_version}, {"kind", of->name}, {"name", x.name}};
  if (name.find('/') != name.npos)
    out["namespace"] = x.ns;
  return out;
}

result<json::object> find_sink(tools::http_client* server,
                               const std::string& text, const std::string& ns) {
  if (text.find("://") != text.npos)
    return json::object{{"uri", text}};
  auto ref = parse_reference(text, ns);
  if (!ref && server != nullptr && text.find(':') == text.npos) {
    auto found = EVENTD_TRY(sinks_called(*server, text, ns));
    if (found.size() > 1)
      return failure{ec::invalid_config,
                     "several objects have this name: write " + found.front()
                       + " or " + found.back()};
    if (!found.empty())
      ref = parse_reference(found.front(), ns);
    else
      ref = failure{ec::invalid_config,
                    "no sink has this name, and " + ref.error().detail};
  }
  if (!ref)
    return failure{ec::invalid_config,
                   ref.error().detail
                     + "; a URL begins with http:// or https://"};
  return json::object{{"ref", *ref}};
}

} // namespace eventd::eventctl
