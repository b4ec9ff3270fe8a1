// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/text/utf8.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/extensions/amqp_management/backend.hpp"
#include "runtime/extensions/amqp_management/definitions.hpp"
#include "runtime/extensions/amqp_management/import_record.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

using actors::amqp_user, actors::string_at, amqp::method_id;

namespace {

/// The report names this many omitted entries, and counts the rest.
constexpr size_t named_omissions_max = 10'000;

/// After so many failed imports, clients may log in although a part is missing.
constexpr uint64_t holding_tries_max = 5;

/// How long an import waits for this node to read the users.
constexpr int64_t uptake_ms_max = 3'000;

/// Waits until this node checks logins against the stored users. A write does
/// that by itself, but the same import on another node may have come first.
task<result<void>> await_users(backend& to) {
  auto end_ms = to.bus().now_ms() + uptake_ms_max;
  for (uint64_t tries = 0; to.shared().options.access.has_amqp; ++tries) {
    EVENTD_CO_ASSIGN(auto stored, co_await to.users());
    auto rights = to.shared().authority.now().rights;
    auto is_known = [&](const amqp_user& user) {
      auto known = rights->login(user.name);
      return known && known->user == user;
    };
    // If others keep changing users, the two may never be equal.
    if ((rights && std::ranges::all_of(stored, is_known))
        || to.bus().now_ms() >= end_ms)
      break;
    co_await amqp::session::pause(tries);
  }
  co_return result<void>{};
}

/// Warns of users, permissions and policies that the file lacks, because its
/// author may think that they are gone.
task<> warn_of_others(backend& to, const definitions& given) {
  auto users = co_await to.users();
  auto policies = co_await to.documents(actors::queue_policy_kind);
  if (!users || !policies)
    co_return;
  auto path = [](std::string_view host, std::string_view name) {
    return (host.empty() ? "" : percent_encoded(host) + '/')
           + percent_encoded(name);
  };
  std::map<std::string_view, std::set<std::string>> others;
  if (!given.lists.at("users").empty())
    for (const auto& user : *users) {
      others["users"].insert(path("", user.name));
      for (const auto& x : user.permissions)
        others["permissions"].insert(path(x.vhost, user.name));
    }
  for (const auto& document : *policies) {
    auto host = to.hosts.find(string_at(document, "metadata.namespace"));
    if (auto x = actors::read_policy(document); x && host != to.hosts.end())
      others[x->is_operator ? "parameters" : "policies"].insert(
        path(host->second.name, x->name));
  }
  for (auto& [list, names] : others) {
    for (const auto& entry : given.lists.at(list))
      names.erase(
        path(bytes_at(entry, "vhost"),
             bytes_at(entry, list == "permissions" ? "user" : "name")));
    if (!names.empty())
      spdlog::warn("definitions: these {0} are not in the file, but stay until "
                   "a DELETE of /api/{0}/NAME: {1}",
                   list == "parameters" ? "operator-policies" : list,
                   some_of(names));
  }
}

/// One import. Threads: the I/O thread.
class importer {
public:
  importer(backend& to, const definitions& given) : to_(to), given_(given) {
    for (const auto& text : given_.left_out)
      note(text);
  }

  /// After a failure, the next call does only the rest. So it does not undo
  /// what an operator has changed since.
  task<result<import_report>> run(bool has_users = true) {
    auto ok = to_.hub().members.all_speak(actors::feature::amqp_management,
                                          "definitions");
    if (ok)
      ok = co_await add_vhosts();
    if (!ok)
      co_return ok.error();
    ok = co_await add_contents();
    // One stuck queue must not leave old, wider permissions in force.
    if (has_users)
      if (auto users = co_await add_users(); ok)
        ok = users;
    for (const auto& text : std::exchange(to_.warnings, {}))
      note(text);
    if (ok && unnamed_ > 0)
      report_.left_out.push_back(std::to_string(unnamed_) + " more");
    while (logged_ < report_.left_out.size())
      spdlog::warn("definitions: left out {}", report_.left_out[logged_++]);
    if (!ok)
      co_return ok.error();
    log_summary();
    auto report = report_;
    for (const auto& [argument, owners] : ignored_) {
      auto text = actors::readable(fmt::format(
        "the argument {} of {}{}: it has no effect", argument.first,
        owners.first,
        owners.count > 1 ? fmt::format(", and of {} more", owners.count - 1)
                         : ""));
      spdlog::info("definitions: ignored {}", text);
      report.left_out.push_back(std::move(text));
    }
    co_return report;
  }

private:
  struct account {
    const json::object* login = nullptr;
    std::vector<const json::object*> grants;
    bool is_changed = false;
    std::set<std::string_view> barred; ///< Virtual hosts with a bad pattern.
  };

  /// The queues or exchanges that have one argument without effect.
  struct argument_owners {
    std::string first; ///< Its title.
    size_t count = 0;
  };

  void log_summary() {
    if (has_local_guest_)
      spdlog::warn("definitions: guest may log in only over loopback, and so "
                   "not from another machine or container; to allow that, give "
                   "that user \"loopback_only\": false");
    if (!given_.assumed_vhost.empty())
      spdlog::info("definitions: entries without a virtual host went into '{}'",
                   actors::readable(given_.assumed_vhost));
    for (const auto& [verb, names] : written_users_)
      spdlog::info("definitions: {} the users {}", verb, some_of(names));
    std::string counts;
    for (const auto& [key, entries] : given_.lists)
      if (!entries.empty())
        counts
          += fmt::format("{}: {} of {}, ", key, imported_[key], entries.size());
    spdlog::info("definitions are imported; {}left out: {}", counts, logged_);
  }

  void note(const std::string& text) {
    if (report_.left_out.size() < named_omissions_max)
      report_.left_out.push_back(actors::readable(text));
    else
      ++unnamed_;
  }

  void note_ignored(std::string_view argument, std::string_view noun,
                    const json::object& entry) {
    std::pair key{std::string{argument}, noun};
    if (ignored_.size() >= named_omissions_max && !ignored_.contains(key))
      ++unnamed_;
    else if (auto& owners = ignored_[key]; owners.count++ == 0)
      owners.first = title_of(noun, entry);
  }

  /// Notes a failure as an omission, unless another try may help.
  template <class T>
  result<void> judge(std::string_view noun, const json::object& entry,
                     const result<T>& done) {
    if (done)
      return {};
    auto why = done.error();
    why.detail = title_of(noun, entry) + ": " + why.detail;
    if (is_retryable(why) && why != ec::no_space)
      return why;
    note(why.detail);
    report_.lacks_room |= why == ec::no_space || why == ec::too_many
                          || why.detail.contains("exceeded quota");
    auto host = string_at(entry, "vhost");
    auto follows
      = omitted_.contains({"", host})
        || omitted_.contains({host, string_at(entry, "source")})
        || omitted_.contains({host, string_at(entry, "destination")});
    if (why == ec::not_found && !follows && report_.broken.empty())
      report_.broken = actors::readable(why.detail);
    if (entry.contains("name"))
      omitted_.emplace(host, string_at(entry, "name"));
    return {};
  }

  /// If two need the same namespace, the one with more in it gets that.
  task<result<void>> add_vhosts() {
    std::map<std::string_view, size_t> uses;
    for (const auto* key : {"queues", "exchanges", "permissions"})
      for (const auto& entry : given_.lists.at(key))
        ++uses[string_at(entry, "vhost")];
    std::multimap<size_t, const json::object*, std::greater<>> ranked;
    for (const auto& entry : given_.lists.at("vhosts"))
      ranked.emplace(uses[string_at(entry, "name")], &entry);
    for (const auto& [count, entry] : ranked)
      EVENTD_CO_TRY(co_await add_once(definition_lists.front(), *entry));
    co_return result<void>{};
  }

  task<result<void>> add_contents() {
    result<void> ok;
    for (const auto& list : definition_lists) {
      const auto& entries = given_.lists.at(list.key);
      if (ok && list.is_in_vhost)
        ok = co_await for_each_index(to_.bus(), entries.size(), [&](size_t i) {
          return add_once(list, entries[i]);
        });
    }
    co_return ok;
  }

  task<result<void>> add_once(const definition_list& list,
                              const json::object& entry) {
    if (finished_.contains(&entry))
      co_return result<void>{};
    auto done = co_await add(list.key, entry);
    imported_[list.key] += done ? 1 : 0;
    auto ok = judge(list.noun, entry, done);
    if (ok)
      finished_.insert(&entry);
    co_return ok;
  }

  /// The first spelling of a namespace that had no name holds for the rest.
  result<const vhost*> host_of(const json::object& entry) {
    auto name = bytes_at(entry, "vhost");
    auto found = to_.find_host(name);
    if (found && !(*found)->is_named)
      to_.hosts[(*found)->space] = {(*found)->space, name, true};
    return found;
  }

  task<result<void>> add(std::string_view list, const json::object& entry) {
    if (list == "vhosts") {
      auto done = co_await to_.put_vhost(entry);
      co_return done ? result<void>{} : done.error();
    }
    EVENTD_CO_ASSIGN(auto host, host_of(entry));
    if (list == "queues")
      co_return co_await add_queue(host->space, entry);
    if (list == "exchanges")
      co_return co_await add_exchange(host->space, entry);
    if (list == "bindings") {
      auto id = entry.at("destination_type") == "queue"
                  ? method_id::queue_bind
                  : method_id::exchange_bind;
      co_return co_await to_.declare(id, entry);
    }
    auto done = co_await to_.put_policy(entry, list == "parameters");
    co_return done ? result<void>{} : done.error();
  }

  task<result<void>> add_queue(std::string space, const json::object& entry) {
    const auto& arguments = actors::object_at(entry, "arguments");
    // A declare would wait until the queue has read its log.
    auto known = to_.hub().routes.queue(space, bytes_at(entry, "name"));
    result<void> ok;
    if (!known || known->node() != 0 || entry.at("durable") != true
        || entry.at("auto_delete") != known->spec().auto_deletes
        || known->queue.value().arguments != arguments)
      ok = co_await to_.declare(method_id::queue_declare, entry);
    if (!ok)
      co_return ok;
    for (const auto& name : actors::ignored_arguments(arguments))
      note_ignored(name, "queue", entry);
    if (auto type = string_at(arguments, "x-queue-type");
        known && !type.empty()
        && (type == "quorum") != known->queue.value().is_quorum())
      note("the x-queue-type of " + title_of("queue", entry)
           + ": the queue exists, and keeps its type");
    co_return ok;
  }

  /// A declare would adopt a Channel, and so open its events to the users.
  task<result<void>> add_exchange(std::string space,
                                  const json::object& entry) {
    auto name = bytes_at(entry, "name");
    if (name.empty())
      co_return result<void>{};
    // RabbitMQ makes these by itself. Only a binding to one is worth a warning.
    if (name.starts_with("amq.rabbitmq.")) {
      omitted_.emplace(string_at(entry, "vhost"), string_at(entry, "name"));
      co_return result<void>{};
    }
    auto is_there
      = [&] { return to_.hub().routes.exchange(space, name) != nullptr; };
    for (const auto* kind : actors::kinds()) {
      if (kind->role != actors::kind_role::log || kind->has_own_names
          || is_there())
        continue;
      EVENTD_CO_ASSIGN(auto found,
                       co_await to_.bus().find_objects(
                         {kind, space, actors::object_name_for(name), false}));
      if (!found.objects.empty() && !actors::read_target(found.objects[0]))
        co_return failure{ec::conflict,
                          "a " + std::string{kind->name}
                            + " of that name has other events; to share them, "
                              "give it the annotation amqp.eventd.dev/type"};
    }
    auto ok = co_await to_.declare(method_id::exchange_declare, entry);
    if (auto now = to_.hub().routes.exchange(space, name); ok && now)
      for (const auto& x : now->exchange.value().ignored_arguments)
        note_ignored(x.key(), "exchange", entry);
    co_return ok;
  }

  result<void> check_grant(const json::object& entry, account& owner) {
    EVENTD_TRY(host_of(entry));
    auto host = string_at(entry, "vhost");
    for (std::string right : {"configure", "write", "read"}) {
      std::string text{string_at(entry, right)};
      if (entry.contains("exchange"))
        text
          = actors::expand_topic_pattern(text, string_at(entry, "user"), host);
      if (auto pattern = actors::name_pattern::compile(text); !pattern) {
        owner.barred.insert(host);
        return failure{ec::invalid_request,
                       right + ": " + pattern.error().detail
                         + "; so the user gets no permission there"};
      }
    }
    return {};
  }

  /// A user with an unreadable hash still gets its tags and permissions, unless
  /// it has an old password, which would get them too.
  task<result<void>> set_login(amqp_user& user, bool is_new,
                               const json::object& entry) {
    auto ok = co_await to_.set_login(user, is_new, entry);
    has_local_guest_ |= user.is_loopback_only
                        && !entry.contains("loopback_only")
                        && user.name == "guest";
    if (ok || !user.password_hash.empty() || ok.error() != ec::invalid_request)
      co_return ok;
    note("the password of " + title_of("user", entry) + ": " + ok.error().detail
         + "; so it cannot log in yet");
    co_return result<void>{};
  }

  /// It writes the user once, so no permission is there before its limits.
  task<result<bool>> write_user(std::string name, account& wanted) {
    // Admission has the exact limit, but the work before it is quadratic.
    if (wanted.grants.size() > 2 * limits::user_permissions_max)
      co_return failure{
        ec::invalid_request,
        fmt::format("a user may have {} permissions, and as many for topics",
                    limits::user_permissions_max)};
    std::erase_if(wanted.grants, [&](const json::object* entry) {
      auto ok = check_grant(*entry, wanted);
      judge(entry->contains("exchange") ? "topic permission" : "permission",
            *entry, ok)
        .value();
      return !ok;
    });
    if (!wanted.login && wanted.grants.empty() && wanted.barred.empty())
      co_return false;
    co_return co_await to_.edit_user(
      name, [&](amqp_user& user, bool is_new) -> task<result<void>> {
        auto before = user;
        for (const auto* entry : wanted.grants)
          grant(user, *entry);
        std::erase_if(user.permissions, [&](const auto& x) {
          return wanted.barred.contains(x.vhost);
        });
        result<void> ok;
        if (wanted.login)
          ok = co_await set_login(user, is_new, *wanted.login);
        else if (is_new)
          ok = failure{ec::not_found, "there is no such user"};
        wanted.is_changed = is_new || user != before;
        co_return ok;
      });
  }

  task<result<void>> add_user(std::string name, account& wanted) {
    const auto* first = wanted.login ? wanted.login : wanted.grants.front();
    if (finished_.contains(first))
      co_return result<void>{};
    auto done = co_await write_user(name, wanted);
    if (done && wanted.is_changed)
      written_users_[*done ? "created" : "changed"].insert(name);
    imported_["users"] += done && wanted.login ? 1 : 0;
    for (const auto* x : wanted.grants)
      if (done && !wanted.barred.contains(string_at(*x, "vhost")))
        ++imported_[x->contains("exchange") ? "topic_permissions"
                                            : "permissions"];
    auto ok = wanted.login ? judge("user", *wanted.login, done)
                           : judge("permissions",
                                   {{"user", actors::to_stored(name)}}, done);
    if (ok)
      finished_.insert(first);
    co_return ok;
  }

  task<result<void>> add_users() {
    std::map<std::string, account> all;
    for (const auto& entry : given_.lists.at("users"))
      all[bytes_at(entry, "name")].login = &entry;
    for (const auto* key : {"permissions", "topic_permissions"})
      for (const auto& entry : given_.lists.at(key))
        all[bytes_at(entry, "user")].grants.push_back(&entry);
    // The caller comes last, because it may lose its own tag.
    auto own = all.extract(to_.user());
    auto next = all.begin();
    auto ok = co_await for_each_index(to_.bus(), all.size(), [&](size_t) {
      auto& [name, wanted] = *next++;
      return add_user(name, wanted);
    });
    if (ok && own)
      ok = co_await add_user(own.key(), own.mapped());
    co_return ok;
  }

  backend& to_;
  const definitions& given_;
  std::set<const json::object*> finished_; ///< Imported or left out.
  size_t logged_ = 0;
  bool has_local_guest_ = false;
  /// By argument and noun.
  std::map<std::pair<std::string, std::string_view>, argument_owners> ignored_;
  std::map<std::string_view, size_t> imported_; ///< By list.
  std::map<std::string_view, std::set<std::string>>
    written_users_; ///< By verb.
  import_report report_;
  size_t unnamed_ = 0;
  /// By virtual host and name. A virtual host itself is in "".
  std::set<std::pair<std::string_view, std::string_view>> omitted_;
};

/// Returns the queues and exchanges that a restart loses, with their bindings.
definitions transient_part(const definitions& given) {
  definitions part;
  for (const auto& list : definition_lists)
    part.lists[list.key];
  std::set<std::array<std::string_view, 3>> lost;
  for (auto [key, type] :
       {std::pair{"queues", "queue"}, {"exchanges", "exchange"}})
    for (const auto& entry : given.lists.at(key))
      if (!actors::is_true_at(entry, "durable")) {
        part.lists[key].push_back(entry);
        lost.insert(
          {type, string_at(entry, "vhost"), string_at(entry, "name")});
      }
  for (const auto& entry : given.lists.at("bindings"))
    if (auto host = string_at(entry, "vhost");
        lost.contains({"exchange", host, string_at(entry, "source")})
        || lost.contains({string_at(entry, "destination_type"), host,
                          string_at(entry, "destination")}))
      part.lists["bindings"].push_back(entry);
  return part;
}

task<result<void>> import_file(backend& to, const definitions& given,
                               importer& work) {
  EVENTD_CO_ASSIGN(auto record, co_await import_record::find(to, given));
  auto rights = to.shared().authority.now().rights;
  if (given.is_seed && !rights)
    co_return failure{ec::not_ready, "the node does not know the users yet"};
  if (given.is_seed && (record.has_any || rights->has_logins())) {
    spdlog::info(
      "the default user is only for new data, so users stay as they are");
  } else if (record.is_unchanged && !record.now.is_partial) {
    spdlog::info("definitions: the file is unchanged since its import");
    if (auto transient = transient_part(given);
        !transient.lists.at("queues").empty()
        || !transient.lists.at("exchanges").empty()) {
      importer again{to, transient};
      EVENTD_CO_TRY(co_await again.run(/*has_users=*/false));
    }
  } else {
    EVENTD_CO_ASSIGN(auto report,
                     co_await work.run(/*has_users=*/!record.is_unchanged));
    record.now.is_partial = report.lacks_room;
  }
  EVENTD_CO_TRY(co_await record.store(to));
  if (!given.is_seed)
    co_await warn_of_others(to, given);
  co_return co_await await_users(to);
}

} // namespace

task<result<import_report>> import_definitions(backend& to,
                                               const definitions& given) {
  importer work{to, given};
  co_return co_await work.run();
}

task<> import_at_start(io_worker& worker, wire_protocol& amqp,
                       definitions given) {
  auto& node = worker.shared();
  auto caller = std::make_shared<access::caller>(node.authority, "local",
                                                 "local", nullptr);
  caller->fix_identity(access::identity_of(
    "system:definitions", {std::string{access::masters_group}}));
  caller->identify(access::credentials{}).value();
  node.expects_users = !given.lists.at("users").empty();
  backend to{worker, caller, amqp, ""};
  importer work{to, given};
  for (uint64_t failures = 0; !node.draining; co_await sleep_ms(1'000)) {
    // Nobody can log in without a leader, so waiting for one does not count.
    auto done = co_await await_users(to);
    if (done)
      done = co_await to.load_hosts();
    if (done) {
      done = co_await import_file(to, given, work);
      if (done || ++failures == holding_tries_max)
        node.is_importing = false;
    }
    if (done || node.draining)
      co_return;
    worker.warn_rarely(node.is_importing
                         ? "the import of --amqp-definitions waits"
                         : "--amqp-definitions is not fully imported; clients "
                           "may log in, and eventd retries",
                       done.error().detail);
  }
}

} // namespace eventd::runtime::management
