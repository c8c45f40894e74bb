// Finds the culprits in the transcripts of honest replicas after Tendermint has decided two values for a height.
//
// If both were decided in one round, a replica in both quorums has precommitted both. Otherwise it has forgotten its
// lock between the rounds, which is no proof: a polka that nobody has shown may have released it. Such amnesia is only
// counted.

#include "words/consensus/forensics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "core/dispatch_to.hpp"
#include "core/text/wording.hpp"
#include "protocols/consensus/tendermint/messages.hpp"

namespace conclave {
namespace {

class TendermintInvestigation final : public Investigation {
 public:
  using Investigation::Investigation;

  void read(const RecordPtr& message) override {
    dispatch_to(
        *message, [&](const TendermintVote& vote) { note(vote.signature.signer, vote, message); },
        [&](const TendermintProposal& proposal) { note(proposal.signature.signer, proposal, message); },
        [&](const TendermintGossip& gossip) {
          for (const TendermintProposalPtr& proposal : gossip.proposals)
            if (proposal) note(proposal->signature.signer, *proposal, proposal);
          for (const TendermintVotePtr& vote : gossip.votes)
            if (vote) note(vote->signature.signer, *vote, vote);
        },
        [&](const TendermintDecisions& answer) {
          for (const TendermintDecisionPtr& decision : answer.decisions)
            for (const AgentId replica : replicas())
              if (decision) note(replica, *decision, decision);
        });
  }

  void settle(std::uint64_t height, const Digest&) override {
    statements_.forget_up_to(height);
    precommits_.erase(precommits_.begin(), precommits_.upper_bound(height));
  }

  std::vector<Accused> accusations() override {
    std::map<AgentId, Accused> accused;
    statements_.accuse(accused);
    return in_order(accused);
  }

  std::string unproven(std::uint64_t height) const override {
    const auto cast = precommits_.find(height);
    if (cast == precommits_.end()) return {};

    std::size_t forgetful = 0;
    for (const auto& [replica, by_round] : cast->second) {
      const Digest& first = by_round.begin()->second;
      forgetful +=
          std::any_of(by_round.begin(), by_round.end(), [&](const auto& each) { return each.second != first; });
    }

    if (forgetful == 0) return {};
    return fmt::format(
        "{} precommitted one value and in a later round another: amnesia, or a polka has released them, which nobody "
        "can tell",
        counted(forgetful, "replica"));
  }

 private:
  template <class Statement>
  void note(AgentId signer, const Statement& statement, const RecordPtr& evidence) {
    if (!replicas().contains(signer) || !court().binds(*evidence, signer)) return;
    const Pledge pledge = statement.pledge();
    if (pledge.sequence <= statements_.forgotten()) return;

    statements_.note(signer, pledge, evidence);
    if (pledge.domain == name(TendermintPhase::precommit) && pledge.content != Digest{})
      precommits_[pledge.sequence][signer].try_emplace(pledge.view, pledge.content);
  }

  Statements statements_;
  /// The first value that each replica has precommitted, by height, replica and round.
  std::map<std::uint64_t, std::map<AgentId, std::map<std::uint64_t, Digest>>> precommits_;
};

const bool declared =
    declare_forensics("tendermint", [](Court& court, AgentRange replicas) -> std::unique_ptr<Investigation> {
      return std::make_unique<TendermintInvestigation>(court, replicas);
    });

}  // namespace
}  // namespace conclave
