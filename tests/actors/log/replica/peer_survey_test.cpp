// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/replica/peer_survey.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a survey is conclusive once no majority can hide an entry",
          "[actors][replica][rollback]") {
  // A letter for each voter: reliable, forgetful, wiped, absent, or led by the
  // last. Later voters have newer logs.
  struct row {
    std::string voters;
    bool is_conclusive;
    uint64_t newest;
  };
  for (const auto& x : std::vector<row>{{"frr", true, 3},
                                        {"fra", false, 2},
                                        {"frrla", false, 4},
                                        {"fff", true, 3},
                                        {"frw", true, 2},
                                        {"fwa", false, 1},
                                        {"frra", true, 3},
                                        {"frrra", true, 4},
                                        {"frraa", false, 3},
                                        {"ffrra", false, 4}}) {
    CAPTURE(x.voters);
    std::vector<storage::raft_server> servers;
    for (uint64_t node = 1; node <= x.voters.size(); ++node)
      servers.push_back({node, std::to_string(node)});
    peer_survey survey;
    for (const auto& server : servers) {
      auto state = x.voters[server.id - 1];
      storage::raft_message said;
      said.peer = state == 'w' ? storage::server_id(server.id, 9) : server.id;
      said.index = raft_index{server.id};
      said.candidate = state == 'l' ? x.voters.size() : 0;
      said.flag = state != 'f';
      said.configuration = storage::encode_configuration(servers).value();
      if (state != 'a')
        survey.add(said);
    }
    CHECK(survey.sum_up().is_conclusive() == x.is_conclusive);
    CHECK(survey.sum_up().newest.index.value == x.newest);
  }
}

} // namespace eventd::actors
