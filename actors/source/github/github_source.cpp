// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <utility>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/sink.hpp"
#include "actors/source/github/registration.hpp"
#include "actors/source/github/webhook.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/plan.hpp"
#include "actors/source/secret_value.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace github_parts {

constexpr object_schema token({
  {"secretKeyRef", &shapes::secret_key,
   "The Secret and key that hold the token.", 0, true},
});

/// The two forms differ only in their sink.
constexpr auto fields_with(const field& sink) {
  return std::to_array<field>({
    {"ownerAndRepository", &schemas::text,
     "Where the events come from: owner/repository, or the name of an "
     "organization for all of its repositories.",
     0, true},
    {"eventTypes", &schemas::texts,
     "Names of GitHub webhook events, such as pull_request. * selects all. "
     "GitHub also sends a ping for each new webhook.",
     0, true},
    {"secretToken", &token,
     "The secret of the webhook, with which GitHub signs its requests. eventd "
     "refuses requests without a signature.",
     0, true},
    {"accessToken", &token,
     "A token for GitHub's API. With it, and with --public-url, eventd creates "
     "the webhook and removes it again. Without it, create the webhook by "
     "hand. Its URL is that of eventd with the path "
     "/NAMESPACE/githubsources/NAME."},
    {"githubAPIURL", &schemas::uri,
     "The API of a GitHub Enterprise server, such as "
     "https://github.example.com/api/v3/. By default, https://api.github.com."},
    {"secure", &schemas::boolean,
     "Whether GitHub calls eventd with https instead of http. By default, the "
     "scheme of --public-url."},
    sink,
    shapes::overrides,
    shapes::unused_account,
  });
}

constexpr auto spec_fields = fields_with(shapes::sink);
constexpr schema spec{value_type::object, spec_fields};
constexpr shapes::source_document
  whole(spec, "Which events come in, and where they go.");

constexpr auto old_spec_fields = fields_with(shapes::old_sink);
constexpr schema old_spec{value_type::object, old_spec_fields};
constexpr shapes::source_document
  old_whole(old_spec, "Which events come in, and where they go.");

} // namespace github_parts

/// The `spec`, before the Secrets are looked up.
struct github_spec {
  webhook_rules rules; ///< Without the secret.
  secret_key secret_token;
  secret_key access_token; ///< Its name is empty if there is none.
  std::string api;
  std::optional<bool> is_secure;
};

bool is_github_name(std::string_view x) {
  return x != "." && x != ".." && is_alnum_or(x, "-_.");
}

void read_github_rules(strict_reader& spec, webhook_rules& rules) {
  auto origin = spec.string("ownerAndRepository").value_or("");
  auto slash = origin.find('/');
  rules.owner = origin.substr(0, slash);
  if (slash != origin.npos)
    rules.repository = origin.substr(slash + 1);
  if (!is_github_name(rules.owner)
      || (slash != origin.npos && !is_github_name(rules.repository)))
    spec.refuse("ownerAndRepository",
                "'" + origin
                  + "' must be owner/repository, or an organization");
  rules.event_types = strings_in(spec.any("eventTypes"));
  if (rules.event_types.empty())
    spec.refuse("eventTypes", "is required: write ['*'] for all events");
}

result<github_spec> read_github(const json::object& document) {
  std::optional<failure> problem;
  github_spec parsed;
  auto spec = strict_reader{document, /*path=*/"", problem}.object("spec");
  read_github_rules(spec, parsed.rules);
  parsed.secret_token
    = read_secret_key(spec.object("secretToken").object("secretKeyRef"));
  if (auto token = spec.object("accessToken"); token.present())
    parsed.access_token = read_secret_key(token.object("secretKeyRef"));
  parsed.api = spec.string("githubAPIURL").value_or("");
  if (parsed.api.empty())
    parsed.api = "https://api.github.com";
  if (auto why = problem_of_url(parsed.api); !why.empty())
    spec.refuse("githubAPIURL", why);
  parsed.api = without_end_slashes(parsed.api);
  const auto* secure = spec.any("secure");
  if (secure != nullptr && secure->is_bool())
    parsed.is_secure = secure->get_bool();
  if (problem)
    return *problem;
  return parsed;
}

/// Returns the URL that GitHub calls, or an empty text without a public URL.
std::string webhook_url(const json::object& document, const source_context& in,
                        std::optional<bool> is_secure) {
  auto colon = in.public_url.find("://");
  if (colon == in.public_url.npos)
    return {};
  auto scheme = !is_secure   ? in.public_url.substr(0, colon)
                : *is_secure ? "https"
                             : "http";
  return scheme + without_end_slashes(in.public_url.substr(colon)) + '/'
         + std::string{string_at(document, "metadata.namespace")}
         + "/githubsources/"
         + std::string{string_at(document, "metadata.name")};
}

result<std::shared_ptr<const source_plan>>
plan_github(const json::object& document, const source_context& in) {
  auto spec = EVENTD_TRY(read_github(document));
  auto space = string_at(document, "metadata.namespace");
  auto secret = EVENTD_TRY(secret_value(in, space, spec.secret_token));
  spec.rules.secret = std::move(secret);
  auto plan = std::make_shared<source_plan>();
  if (!spec.access_token.name.empty()) {
    auto token = EVENTD_TRY(secret_value(in, space, spec.access_token));
    auto wanted = std::make_shared<webhook_registration>(webhook_registration{
      spec.api, std::move(token), webhook_url(document, in, spec.is_secure),
      spec.rules});
    plan->begin = [wanted](const source_marks& marks, int64_t) {
      return one_reader(make_registration(wanted, marks));
    };
    plan->farewell = [wanted](const source_marks& marks, int64_t) {
      return remove_webhook(*wanted, marks);
    };
  }
  plan->receive
    = [rules = spec.rules](const hook_request& request,
                           const source_marks& marks, int64_t now_ms) {
        return answer_webhook(rules, request, now_ms, marks);
      };
  for (const auto& type : spec.rules.event_types)
    if (type != "*")
      plan->attributes.emplace_back(github_event_type(type),
                                    github_event_source(spec.rules));
  return plan;
}

constexpr auto admit_github = admit_after<read_github>;

} // namespace

const resource_kind github_source_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1alpha1",
  .name = "GitHubSource",
  .plural = "githubsources",
  .about = "Sends an event for each GitHub webhook delivery.",
  .fields = &github_parts::whole,
  .admit = admit_github,
  .read_source = plan_github,
  .takes_webhooks = true,
});

const resource_kind old_github_source_kind = as_source({
  .group = "sources.eventing.knative.dev",
  .version = "v1alpha1",
  .name = "GitHubSource",
  .plural = "githubsources",
  .about = "A GitHubSource as Knative defined it in 2019.",
  .fields = &github_parts::old_whole,
  .admit = admit_github,
  .read_source = plan_github,
  .takes_webhooks = true,
});

} // namespace eventd::actors
