// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/config.hpp"

#include <algorithm>
#include <cstdio>
#include <string_view>
#include <utility>
#include <vector>

#include <unistd.h>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <yaml-cpp/yaml.h>

#include "actors/base/text/quantity.hpp"
#include "runtime/base/config/directories.hpp"
#include "runtime/base/config/help.hpp"
#include "runtime/base/config/listen_config.hpp"
#include "runtime/base/config/options.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/text/unicode.hpp"
#include "runtime/base/text/yaml.hpp"
#include "runtime/base/text/yaml_brackets.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

failure bad_setting(std::string text, std::string field = {}) {
  return {ec::invalid_config, std::move(text), std::move(field)};
}

void add_options(CLI::App& app, config& x) {
  add_listen_options(app, x);
  add_setting(app, "--data-dir", x.data_dir, "Where the log is kept");
  add_reclaim_options(app, x.reclaim);
  add_setting(app, "--log-level", x.log_level,
              "trace, debug, info, warn, error, off")
    ->transform(CLI::IsMember(
      {"trace", "debug", "info", "warn", "error", "off"}, CLI::ignore_case));
  add_setting(app, "--log-format", x.log_format, "text or json, on stderr")
    ->transform(CLI::IsMember({"text", "json"}, CLI::ignore_case));
  app
    .add_flag("--insecure", x.insecure,
              "Let everybody do everything, even beyond loopback")
    ->envname("EVENTD_INSECURE");
  add_setting(app, "--shards", x.shards,
              "Raft groups of a new data directory; fixed from then on")
    ->check(CLI::Range(1u, limits::shards_max))
    ->default_str(std::to_string(limits::shards_default));
  add_setting(app, "--compression", x.compression,
              "lz4 or none, for stored events")
    ->transform(CLI::IsMember({"lz4", "none"}, CLI::ignore_case));
  add_setting(app, "--kafka-compression", x.kafka_compression,
              "gzip, lz4, zstd, snappy or none; default: gzip, or none with "
              "--compression none")
    ->transform(CLI::IsMember({"gzip", "lz4", "zstd", "snappy", "none", ""},
                              CLI::ignore_case));
  // The package's eventd.yaml copies this, so it cannot depend on the machine.
  x.io_threads = 0;
  add_setting(app, "--io-threads", x.io_threads,
              "Threads for clients and deliveries; 0: half of the usable "
              "cores, 8 at most")
    ->check(CLI::Range(0u, 64u));
  add_access_options(app, x.access);
}

/// The node starts in spite of this. The log is not open yet.
void warn_of_ignored(const std::string& what) {
  std::fprintf(stderr, "eventd: warning: %s\n", what.c_str());
}

/// Returns the first document of the file; null: it has none.
/// @throws YAML::Exception
YAML::Node first_document(const std::string& text, const std::string& path) {
  std::vector<YAML::Node> documents;
  for (const auto& x : YAML::LoadAll(text))
    if (!x.IsNull())
      documents.push_back(x);
  if (documents.size() > 1)
    warn_of_ignored(path + ": everything after the '---' is ignored");
  return documents.empty() ? YAML::Node{} : documents.front();
}

/// Takes the file's values for all that neither flag nor environment set.
/// @throws YAML::Exception
result<void> take_settings(CLI::App& app, const std::string& text,
                           const std::string& path) {
  const auto root = first_document(text, path);
  if (root.IsNull())
    return {};
  if (!root.IsMap())
    return bad_setting(path + ": must be a mapping of option names to values"
                         + yaml_hint(text, root.Mark().line),
                       path);
  for (const auto& entry : root) {
    auto key = entry.first.as<std::string>();
    auto mark = entry.first.Mark();
    auto where = path + ":" + std::to_string(mark.line + 1) + ":"
                 + std::to_string(mark.column + 1);
    auto refuse = [&](const std::string& why) {
      return bad_setting(where + ": " + why + yaml_hint(text, mark.line), key);
    };
    auto* option = app.get_option_no_throw("--" + key);
    // Actions such as --restore have no variable, and are only flags.
    if (option == nullptr || option->get_envname().empty() || key == "config")
      return refuse("unknown option '" + key + "'");
    auto takes_list = option->get_items_expected_max() > 1;
    if (YAML::Dump(root[key]) != YAML::Dump(entry.second))
      warn_of_ignored(
        where + ": '" + key + "' is ignored, because an earlier line sets it"
        + (takes_list ? "; write one list, as in " + key + ": [A, B]" : ""));
    auto is_list = entry.second.IsSequence() && takes_list;
    if (!is_list && !entry.second.IsScalar())
      return refuse("'" + key + "' must be a single value");
    auto values = is_list ? entry.second.as<std::vector<std::string>>()
                          : std::vector{entry.second.as<std::string>()};
    if (option->count() > 0 || values.empty())
      continue;
    try {
      option->add_result(std::move(values));
      option->run_callback();
    } catch (const CLI::Error& e) {
      return refuse(e.what());
    }
  }
  return {};
}

result<void> read_file(CLI::App& app, const std::string& path) {
  std::string bytes;
  if (auto why = read_whole_file(path, bytes))
    return bad_option("config", "cannot read " + path + ": " + why.message());
  auto text = decoded_lines(bytes);
  if (auto ok = text ? check_brackets(*text) : text.error(); !ok)
    return bad_setting(path + ": " + ok.error().detail, path);
  try {
    return take_settings(app, *text, path);
  } catch (const YAML::Exception& e) {
    return bad_setting(path + ":" + std::to_string(e.mark.line + 1) + ":"
                         + std::to_string(e.mark.column + 1) + ": " + e.msg
                         + yaml_hint(*text, e.mark.line),
                       path);
  }
}

/// Whether a variable of our prefix is for somebody else, or from somebody
/// else: Kubernetes tells every pod where the Service "eventd" is.
bool is_for_others(std::string_view name) {
  if (name == "EVENTD_SERVER" || name == "EVENTD_TOKEN_FILE"
      || name == "EVENTD_CA" || name.starts_with("EVENTD_LOG_")
      || name == "EVENTD_BIN_DIR" || name == "EVENTD_WITHOUT_ROOT"
      || name.starts_with("EVENTD_TEST_"))
    return true;
  constexpr std::string_view port = "_PORT";
  auto at = name.rfind(port);
  auto tail = name.substr(std::min(at, name.size()));
  auto numbered = tail.size() > port.size() + 1 && tail[port.size()] == '_'
                  && tail[port.size() + 1] >= '0'
                  && tail[port.size() + 1] <= '9';
  return name.ends_with("_SERVICE_HOST")
         || name.find("_SERVICE_PORT") != name.npos || tail == port || numbered;
}

/// Newer versions of CLI11 ignore a variable with a wrong value. This gives it
/// to its option, which throws.
void take_ignored_variables(CLI::App& app) {
  for (auto* option : app.get_options()) {
    const auto* value = std::getenv(option->get_envname().c_str());
    if (option->count() == 0 && value != nullptr && *value != '\0')
      option->add_result(value)->run_callback();
  }
}

void warn_of_repeated_flags(const CLI::App& app) {
  for (const auto* option : app.get_options())
    if (option->count() > 1 && option->get_items_expected_max() == 1)
      warn_of_ignored(option->get_name()
                      + " is repeated, and only its last value counts");
}

/// A variable that is misspelt would else be silently without effect.
result<void> check_environment(const CLI::App& app) {
  std::vector<std::string> known;
  for (const auto* option : app.get_options())
    if (!option->get_envname().empty())
      known.push_back(option->get_envname());
  std::sort(known.begin(), known.end());
  for (auto each = environ; each != nullptr && *each != nullptr; ++each) {
    std::string_view name{*each};
    name = name.substr(0, name.find('='));
    if (!name.starts_with("EVENTD_") || is_for_others(name)
        || std::binary_search(known.begin(), known.end(), name))
      continue;
    auto text = std::string{name} + ": unknown variable; known are";
    for (const auto& x : known)
      text += (x == known.front() ? " " : ", ") + x;
    return bad_setting(text, std::string{name});
  }
  return {};
}

void add_memory_option(CLI::App& app, config& settings) {
  auto read_size = [](std::string& text) -> std::string {
    auto bytes = parse_size(text);
    if (!bytes) // Kubernetes also writes plain bytes, and "1.5Gi".
      bytes = actors::parse_quantity(text);
    if (!bytes || (*bytes != 0 && *bytes < actors::small_node_bytes))
      return "'" + text + "' must be a size of at least 512Mi, such as 2Gi"
             + (bytes ? "; it is " + std::to_string(*bytes >> 20) + "Mi" : "");
    text = std::to_string(*bytes);
    return {};
  };
  settings.memory_bytes_max = 0;
  add_setting(app, "--memory-bytes-max", settings.memory_bytes_max,
              "Memory of this node, at least 512Mi; 0: the limit of its "
              "cgroup, or three quarters of the machine's")
    ->transform(CLI::Validator(read_size, ""));
}

void fit_to_machine(config& settings) {
  auto cores = usable_cores();
  if (settings.io_threads == 0)
    settings.io_threads = io_threads_for(cores);
  if (settings.memory_bytes_max == 0)
    settings.memory_bytes_max = usable_memory();
  settings.threads = disk_threads_for(cores, settings.memory_bytes_max);
}

/// Adds the flags that are no settings, and the end of the help.
void add_actions(CLI::App& app, command_line& x) {
  app
    .add_option("--restore", x.restore,
                "Fill an empty --data-dir from this backup first, or from "
                "standard input with -; only a flag")
    ->check(
      [](const std::string& y) { return y.empty() ? "needs a file" : ""; });
  app
    .add_flag(
      "--salvage", x.salvage,
      "If --data-dir is damaged, go on with what is readable; only a flag")
    ->excludes("--restore");
  app
    .add_flag("--restore-only", x.restore_only,
              "Exit after --restore instead of serving; only a flag")
    ->needs("--restore");
  app.add_flag("--pause-deliveries", x.settings.pauses_deliveries,
               "Pause all Subscriptions and Triggers on this node, such as "
               "after a restore; only a flag");
  app
    .add_option("--prepare-downgrade", x.downgrade,
                "Let this older version open --data-dir if it can read all of "
                "it, and exit; only a flag")
    ->check(
      [](const std::string& y) { return y.empty() ? "needs a version" : ""; })
    ->excludes("--restore", "--salvage");
  app.add_flag("--version", x.version, "Print versions and exit");
  app.footer(R"(Examples:
  eventd # for this machine only, on port 8080
  eventd --data-dir /var/lib/eventd --listen 0.0.0.0:8080 --tls
  eventd --node-id 1 --cluster-listen 127.0.0.1:7001 \
         --peers 1=127.0.0.1:7001,2=127.0.0.2:7001,3=127.0.0.3:7001

Every option is also an environment variable, such as EVENTD_LISTEN for
--listen, and a key of the YAML file, such as listen. A flag beats the
environment, which beats the file.)");
}

/// Puts each option into the first group that has a part of its name.
void group_options(CLI::App& app) {
  static const std::vector<std::pair<std::string, std::string_view>> groups{
    {"Basics", "--help --config --listen --data-dir --log- --public-url "
               "--memory- --version"},
    {"Security", "--insecure --tls --client-ca --token- --oidc- --audit- "
                 "--allow-target --allow-origin"},
    {"Cluster",
     "--node-id --cluster- --peers --election- --heartbeat- --raft-"},
    {"Storage and recovery",
     "--shards --compression --reclaim- --restore --salvage --prepare- "
     "--pause-"},
    {"RabbitMQ clients", "--amqp-"},
    {"Engines", "--kafka- --nats- --pubsub-"},
    {"Sources and Services", "--service --program- --file- --kubeconfig "
                             "--container- --allow-image --transform- --domain "
                             "--sink-"},
    {"Network", "-listen -proxy --shutdown-"},
    {"Limits", "--"}};
  std::vector<std::string> titles;
  for (const auto& [title, parts] : groups) {
    for (auto* option : app.get_options())
      for (auto rest = parts; !rest.empty();)
        if (option->get_name().find(take_word(rest)) != std::string::npos
            && std::ranges::count(titles, option->get_group()) == 0)
          option->group(title);
    titles.push_back(title);
  }
  use_help_layout(app, std::move(titles));
}

result<command_line> check_actions(command_line x) {
  if (x.salvage && x.settings.cluster)
    return bad_option("salvage",
                      "is only for a single node; without it, a damaged member "
                      "of a cluster gets its data from the others");
  if (!x.restore.empty() && x.settings.cluster
      && x.settings.cluster->node_id != 1)
    return bad_option("restore", "a restored node is node 1; start the others "
                                 "with empty directories, and add them");
  return x;
}

result<void> check_config_parts(config& x) {
  if (auto done = check_reclaim(x.reclaim); !done)
    return done.error();
  if (auto done = check_listen(x); !done)
    return done.error();
  if (auto done = check_trusted_proxies(x.balancers); !done)
    return done.error();
  if (auto done = check_web(x.web); !done)
    return done.error();
  if (auto done = check_source_config(x.sources); !done)
    return done.error();
  return check_engines(x.engines);
}

} // namespace

result<command_line> parse_command_line(int argc, const char* const* argv) {
  command_line x;
  CLI::App app{"eventd: an event bus with a persistent log", "eventd"};
  std::string file;
  add_setting(app, "--config", file, "YAML file of these options");
  add_options(app, x.settings);
  add_memory_option(app, x.settings);
  add_gateway_options(app, x.settings.bounds);
  add_web_options(app, x.settings.web);
  add_trusted_proxy_options(app, x.settings.balancers);
  std::vector<std::string> services;
  add_service_options(app, services);
  add_source_options(app, x.settings.sources);
  add_engine_options(app, x.settings.engines);
  proxy_flags proxy;
  add_proxy_options(app, proxy);
  cluster_flags cluster;
  add_cluster_options(app, cluster);
  add_actions(app, x);
  group_options(app);
  try {
    app.parse(argc, const_cast<char**>(argv));
    take_ignored_variables(app);
    warn_of_repeated_flags(app);
  } catch (const CLI::CallForHelp&) {
    x.print = app.help();
    return x;
  } catch (const CLI::ParseError& e) {
    return bad_setting(e.what());
  }
  if (x.version) {
    x.print = version_text();
    return x;
  }
  if (auto done = check_environment(app); !done)
    return done.error();
  if (!file.empty())
    if (auto done = read_file(app, file); !done)
      return done.error();
  fit_to_machine(x.settings);
  if (auto done = check_config_parts(x.settings); !done)
    return done.error();
  auto through = check_proxy(proxy);
  if (!through)
    return through.error();
  x.settings.proxy = std::move(*through);
  auto places = check_services(services);
  if (!places)
    return places.error();
  x.settings.services = std::move(*places);
  auto checked = check_cluster(cluster);
  if (!checked)
    return checked.error();
  x.settings.cluster = std::move(*checked);
  if (auto& own = x.settings.cluster)
    own->checks_accounts = own->tls_cert.empty() && !x.settings.insecure;
  return check_actions(std::move(x));
}

} // namespace eventd::runtime
