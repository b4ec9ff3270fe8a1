// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/connection_table.hpp"

#include "actors/cluster/forwarder.hpp"

namespace eventd::actors {

void connection_table::add(connection_report report, closer close) {
  std::lock_guard guard{mutex_};
  auto& own = by_id_[report.client.connection];
  own = {std::move(report), std::move(close)};
}

void connection_table::update(const std::string& id, std::string_view state,
                              uint64_t channels) {
  std::lock_guard guard{mutex_};
  if (auto found = by_id_.find(id); found != by_id_.end()) {
    found->second.report.state = state;
    found->second.report.channels = channels;
  }
}

void connection_table::remove(const std::string& id) {
  std::lock_guard guard{mutex_};
  by_id_.erase(id);
}

std::optional<client_name>
connection_table::name_of(const std::string& id) const {
  std::lock_guard guard{mutex_};
  auto found = by_id_.find(id);
  if (found == by_id_.end())
    return {};
  return found->second.report.client;
}

connection_page connection_table::serve(const connection_query& query) const {
  connection_page page;
  std::lock_guard guard{mutex_};
  for (const auto& [id, x] : by_id_) {
    if ((!query.space.empty() && x.report.space != query.space)
        || (!query.id.empty() && id != query.id))
      continue;
    ++page.total;
    if (id == query.id && !query.close_reason.empty())
      x.close(query.close_reason);
    if (id <= query.after)
      continue;
    if (page.items.size() < query.limit)
      page.items.push_back(x.report);
    else
      page.has_more = true;
  }
  return page;
}

caf::actor serve_connections(caf::actor_system& system,
                             std::shared_ptr<const connection_table> table) {
  auto answer = [own = std::move(table)](routed_message& message) {
    const auto& content = message.mail->content();
    if (content.match_elements<atom::inquire, connection_query>())
      message.answer(
        caf::make_message(own->serve(content.get_as<connection_query>(1))));
  };
  return make_forwarder(system, {}, std::move(answer));
}

} // namespace eventd::actors
