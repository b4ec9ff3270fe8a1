// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <iostream>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include <unistd.h>

#include "tests/tools/fake_server.hpp"
#include "tools/client/command_line.hpp"
#include "tools/eventctl/commands.hpp"
#include "tools/eventctl/text_input.hpp"

/// Runs commands of eventctl in the test's process.
namespace eventd::tests {

/// Redirects a stream to a string while this object lives.
class redirected {
public:
  redirected(std::ios& stream, const std::string& input = {})
    : stream_(stream), text_(input), before_(stream.rdbuf(text_.rdbuf())) {}
  ~redirected() {
    stream_.rdbuf(before_);
    stream_.clear();
  }

  std::string text() const { return text_.str(); }

private:
  std::ios& stream_;
  std::stringstream text_;
  std::streambuf* before_;
};

struct command_outcome {
  tools::exit_code code;
  std::string out;
  std::string err;

  /// Whether the parser has refused the command line, so that nothing has run.
  bool is_misuse() const {
    return code == tools::exit_code::usage && err.ends_with(" --help'.\n");
  }
};

/// Runs `eventctl WORDS…` with `input` on stdin.
inline command_outcome run_command(const std::string& server,
                                   const std::vector<std::string>& words,
                                   const std::string& input = {}) {
  eventctl::globals shared;
  std::vector<const char*> argv{"eventctl", "--server", server.c_str()};
  for (const auto& word : words)
    argv.push_back(word.c_str());
  redirected in{std::cin, input};
  // An import reads the descriptor.
  auto file = eventctl::scratch_file(/*is_in_memory=*/true).value();
  if (::pwrite(file.fd(), input.data(), input.size(), 0) != std::ssize(input)
      || ::dup2(file.fd(), STDIN_FILENO) < 0)
    return {tools::exit_code::error, "", "cannot replace stdin"};
  redirected out{std::cout};
  redirected err{std::cerr};
  auto code = tools::run_program(
    "eventctl", "", static_cast<int>(argv.size()), argv.data(),
    [&shared](auto app) { eventctl::add_commands(app, shared); });
  return {static_cast<tools::exit_code>(code), out.text(), err.text()};
}

inline command_outcome run_command(const fake_server& server,
                                   const std::vector<std::string>& words,
                                   const std::string& input = {}) {
  return run_command(server.url(), words, input);
}

/// Gives the same answer to all requests.
inline fake_server answering(unsigned status, const std::string& body) {
  return fake_server{[=](auto&) {
    return fake_server::reply{fake_server::answer(status, body)};
  }};
}

/// The answers of a server with the Kubernetes API, by "METHOD path". It also
/// serves discovery, and answers everything else with 404.
using api_answers = std::map<std::string, std::string>;

namespace discovery_answers {

constexpr auto groups
  = R"({"kind":"APIGroupList","groups":[{"name":"messaging.knative.dev",)"
    R"("versions":[{"groupVersion":"messaging.knative.dev/v1"}],)"
    R"("preferredVersion":{"groupVersion":"messaging.knative.dev/v1"}},)"
    R"({"name":"eventing.knative.dev","versions":[)"
    R"({"groupVersion":"eventing.knative.dev/v1alpha1"}],"preferredVersion":)"
    R"({"groupVersion":"eventing.knative.dev/v1alpha1"}}]})";

constexpr auto core
  = R"({"kind":"APIResourceList","groupVersion":"v1","resources":[)"
    R"({"name":"namespaces","singularName":"namespace","namespaced":false,)"
    R"("kind":"Namespace","verbs":["get","list"],"shortNames":["ns"]},)"
    R"({"name":"events","singularName":"event","namespaced":true,)"
    R"("kind":"Event","verbs":["get","list"]},)"
    R"({"name":"secrets","singularName":"secret","namespaced":true,)"
    R"("kind":"Secret","verbs":["get","list"]}]})";

constexpr auto messaging
  = R"({"kind":"APIResourceList","groupVersion":"messaging.knative.dev/v1",)"
    R"("resources":[{"name":"channels","singularName":"channel",)"
    R"("namespaced":true,"kind":"Channel","verbs":["get"],"shortNames":["ch"],)"
    R"("categories":["all"]},{"name":"channels/status","namespaced":true,)"
    R"("kind":"Channel","verbs":["get"]},{"name":"inmemorychannels",)"
    R"("singularName":"inmemorychannel","namespaced":true,)"
    R"("kind":"InMemoryChannel","verbs":["get"],"shortNames":["imc"],)"
    R"("categories":["all"]}]})";

constexpr auto eventing
  = R"({"kind":"APIResourceList","groupVersion":"eventing.knative.dev/v1alpha1)"
    R"(","resources":[{"name":"channels","singularName":"channel",)"
    R"("namespaced":true,"kind":"Channel","verbs":["get"]}]})";

} // namespace discovery_answers

inline fake_server api_server(api_answers answers) {
  answers["GET /apis"] = discovery_answers::groups;
  answers["GET /api/v1"] = discovery_answers::core;
  answers["GET /apis/messaging.knative.dev/v1"] = discovery_answers::messaging;
  answers["GET /apis/eventing.knative.dev/v1alpha1"]
    = discovery_answers::eventing;
  return fake_server{[all = std::move(answers)](auto& asked) {
    std::string target{asked.target()};
    auto found = all.find(std::string{asked.method_string()} + " "
                          + target.substr(0, target.find('?')));
    return fake_server::reply{
      found == all.end()
        ? fake_server::answer(404, R"({"kind":"Status","reason":"NotFound",)"
                                   R"("message":"there is nothing here"})")
        : fake_server::answer(200, found->second)};
  }};
}

} // namespace eventd::tests
