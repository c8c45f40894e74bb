// The statements of an agent inside other messages.

#include "faults/behaviours/consensus/carried_statements.hpp"

#include <doctest/doctest.h>

#include "faults/behaviours/collusion.hpp"
#include "unit/behaviours/behaviour_bench.hpp"

namespace conclave {
namespace {

using BenchVotePtr = std::shared_ptr<const BenchVote>;

struct BenchGossip : RecordOf<BenchGossip> {
  static constexpr std::string_view kName = "bench_gossip";
  std::vector<BenchVotePtr> votes;
  BenchVotePtr latest;
  static void fields(auto& self, auto& field) {
    field("votes", self.votes);
    field("latest", self.latest);
  }
};

BenchVotePtr vote_signed_by(AgentId signer) {
  BenchVote vote;
  vote.signature.signer = signer;
  return share(std::move(vote));
}

TEST_CASE("a list loses only the named statements, also inside an envelope") {
  const AgentId self = agent(1);
  const BenchVotePtr hidden = vote_signed_by(self);
  const BenchVotePtr shown = vote_signed_by(self);
  const BenchVotePtr relayed = vote_signed_by(agent(2));
  const Collusion envelope{.body = share(BenchGossip{.votes = {hidden, relayed, shown}})};
  CHECK(carried_statements(envelope, self) == std::vector<const Record*>{hidden.get(), shown.get()});

  const RecordPtr rest = without_statements(envelope, self, std::vector<const Record*>{hidden.get()});
  REQUIRE(rest);
  CHECK(rest->enclosed()->as<BenchGossip>()->votes == std::vector{relayed, shown});
  CHECK(envelope.body->as<BenchGossip>()->votes.size() == 3);
}

TEST_CASE("a message that has the statement outside a list is held back whole") {
  const AgentId self = agent(1);
  const BenchVotePtr own = vote_signed_by(self);
  CHECK_FALSE(without_statements(BenchGossip{.latest = own}, self, std::vector<const Record*>{own.get()}));

  const Collusion envelope{.body = vote_signed_by(kNobody)};
  const std::vector<const Record*> carried = carried_statements(envelope, self);
  REQUIRE(carried.size() == 1);
  CHECK_FALSE(without_statements(envelope, self, carried));
}

}  // namespace
}  // namespace conclave
