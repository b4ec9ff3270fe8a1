// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <utility>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/workloads/workload_spec.hpp"
#include "runtime/extensions/program/container_runtime.hpp"
#include "runtime/extensions/program/instance_files.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

using actors::image_pin;

namespace {

/// Returns a full name without its tag and digest.
std::string repository_of_image(const std::string& image) {
  return image.substr(0, image.find_first_of(":@", image.find('/')));
}

/// That is podman's name for the images that were made on this machine.
bool is_local_image(const std::string& image) {
  return image.starts_with("localhost/");
}

bool is_image_id(std::string_view x) {
  constexpr size_t digits = 64;
  x.remove_prefix(x.starts_with("sha256:") ? sizeof "sha256" : 0);
  return x.size() == digits
         && x.find_first_not_of("0123456789abcdef") == x.npos;
}

} // namespace

task<result<image_pin>> container_runtime::find_image(std::string name,
                                                      std::string image) {
  words command{"image", "inspect", "--format={{.Id}} {{.RepoDigests}}", "--",
                name};
  EVENTD_CO_ASSIGN(auto output, co_await call(std::move(command)));
  auto at = name.find('@');
  auto wanted
    = repository_of_image(image) + (at == name.npos ? "@" : name.substr(at));
  image_pin made;
  for (auto word : actors::split_at(output, "[] \n")) {
    if (is_image_id(word))
      made.id = word;
    else if (auto x = actors::full_image_name(word);
             made.digest.empty() && x.starts_with(wanted))
      made.digest = x;
  }
  // podman 4 finds an image by its digest alone, whatever name comes before it.
  // So an allowed name could run any image of the machine.
  if (at != name.npos && made.digest != wanted)
    co_return failure{ec::not_found, "its digest is that of another image"};
  if (is_local_image(image))
    made.digest.clear();
  co_return made;
}

/// @param login if empty, the runtime uses its own
task<result<std::string>>
container_runtime::pull_with(instance& x, std::string name, std::string login) {
  words command{"pull", "--quiet", "--", name};
  if (login.empty())
    co_return co_await call(command, &x);
  std::vector<actors::program_file> files{{"/login/config.json", login, 0600}};
  EVENTD_CO_TRY(co_await write_private_files(work_, x.directory, files));
  if (facts_.is_podman) {
    command.insert(command.begin() + 1,
                   "--authfile=" + x.directory + files[0].path);
    co_return co_await call(command, &x);
  }
  // With another configuration, docker forgets where its engine is.
  words ask{"context", "inspect", "--format={{.Endpoints.docker.Host}}"};
  EVENTD_CO_ASSIGN(auto engine, co_await call(ask));
  for (auto line : actors::split_at(engine, "\n"))
    if (line.starts_with("unix://"))
      command.insert(command.begin(), "--host=" + std::string{line});
  command.insert(command.begin(), "--config=" + x.directory + "/login");
  co_return co_await call(command, &x);
}

task<result<image_pin>> container_runtime::pull_image(instance& x,
                                                      std::string name) {
  auto logins = x.what.pull_logins;
  logins.emplace_back(); // The runtime's own.
  failure why{ec::io_error, ""};
  for (const auto& login : logins) {
    result<std::string> pulled = failure{ec::io_error, login.problem};
    if (login.problem.empty())
      pulled = co_await pull_with(x, name, login.config);
    if (pulled)
      co_return co_await find_image(name, name);
    if (pulled.error() != ec::io_error)
      co_return pulled.error();
    if (&login != &logins.back())
      why.detail += "with the Secret " + login.secret + ": "
                    + pulled.error().detail + "; ";
    else
      why.detail
        += (why.detail.empty() ? "" : "without one: ") + pulled.error().detail;
  }
  co_return why;
}

task<result<image_pin>> container_runtime::provide_image(instance& x) {
  const auto& what = x.what;
  auto image = actors::full_image_name(what.image);
  auto may_pull = !is_local_image(image) && what.pull_policy != "Never";
  auto is_pinned = is_image_id(what.pin.id);
  if (is_pinned) {
    if (co_await find_image(what.pin.id, image))
      co_return what.pin;
    // --allow-image says nothing about a digest in another repository.
    auto digest = actors::full_image_name(what.pin.digest);
    if (may_pull && digest.starts_with(repository_of_image(image) + '@')) {
      // A node with another kind of processor has it under another id.
      if (auto found = co_await find_image(digest, image))
        co_return found;
      co_return co_await pull_image(x, digest);
    }
    x.update.output += "eventd: this node lacks the build " + what.pin.id
                       + ", and no registry has it, so it runs its own " + image
                       + '\n';
  }
  if (may_pull && what.pull_policy == "Always")
    co_return co_await pull_image(x, image);
  auto found = co_await find_image(image, image);
  if (!found && !may_pull)
    co_return failure{ec::not_found, "the image " + image
                                       + " is not on this node, and "
                                       + (is_local_image(image)
                                            ? "no registry has such a name"
                                            : "its imagePullPolicy is Never")
                                       + ": " + found.error().detail};
  auto refreshes = may_pull && what.refreshes_image && !is_pinned
                   && what.pull_policy.empty() && image.find('@') == image.npos;
  if (found && !refreshes)
    co_return found;
  auto pulled = co_await pull_image(x, image);
  if (pulled || !found)
    co_return pulled;
  x.update.output += "eventd: cannot pull " + image
                     + ", so this node runs the one that it has: "
                     + pulled.error().detail + '\n';
  co_return found;
}

} // namespace eventd::runtime
