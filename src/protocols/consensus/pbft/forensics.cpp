// Finds the culprits in the transcripts of honest replicas after PBFT has decided two values for a slot.
//
// In one view, two quorums have voted for the slot, and a replica in both has signed two digests. In different views,
// the first decision rests on a quorum of commits and the later view on a quorum of VIEW-CHANGEs. A replica in both has
// concealed the value that it had prepared. Commits with MACs prove nothing to others.

#include "words/consensus/forensics.hpp"

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/dispatch_to.hpp"
#include "protocols/consensus/pbft/certificates.hpp"

namespace conclave {
namespace {

class PbftInvestigation final : public Investigation {
 public:
  using Investigation::Investigation;

  void read(const RecordPtr& message) override {
    dispatch_to(
        *message, [&](const PbftPrepare& prepare) { note(prepare.signature.signer, prepare, message); },
        [&](const PbftCommit& commit) {
          if (commit.sequence > statements_.forgotten() && note(commit.signature.signer, commit, message))
            commits_[{commit.signature.signer, commit.sequence}].try_emplace(commit.view, message);
        },
        [&](const PbftPrePrepare& sent) { read_proposal(sent.proposal); },
        [&](const PbftViewChange&) { read_change(std::static_pointer_cast<const PbftViewChange>(message)); },
        [&](const PbftNewView& news) {
          for (const PbftProposalPtr& proposal : news.proposals) read_proposal(proposal);
          for (const PbftViewChangePtr& change : news.view_changes) read_change(change);
        },
        [&](const PbftShortNewView& news) {
          for (const PbftProposalPtr& proposal : news.proposals) read_proposal(proposal);
        },
        [&](const PbftViewChanges& answer) {
          for (const PbftViewChangePtr& change : answer.view_changes) read_change(change);
        });
  }

  void settle(std::uint64_t slot, const Digest&) override {
    statements_.forget_up_to(slot);
    std::erase_if(commits_, [slot](const auto& each) { return each.first.second <= slot; });
  }

  std::vector<Accused> accusations() override {
    std::map<AgentId, Accused> accused;
    statements_.accuse(accused);

    for (const auto& [place, change] : changes_) {
      const AgentId signer = place.first;
      for (auto committed = commits_.lower_bound({signer, change->stable_sequence() + 1});
           committed != commits_.end() && committed->first.first == signer; ++committed)
        for (const auto& [view, commit] : committed->second)
          if (change->denies(*commit))
            accused.try_emplace(signer, accusation_of(signer, Offence::inconsistent_attestation,
                                                      commit->as<PbftCommit>()->pledge(), commit, change));
    }
    return in_order(accused);
  }

 private:
  /// Records a statement. Returns false if no replica has signed it.
  template <class Statement>
  bool note(AgentId signer, const Statement& statement, const RecordPtr& evidence) {
    if (!replicas().contains(signer) || !court().binds(*evidence, signer)) return false;
    statements_.note(signer, statement.pledge(), evidence);
    return true;
  }

  void read_proposal(const PbftProposalPtr& proposal) {
    if (proposal) note(proposal->signature.signer, *proposal, proposal);
  }

  void read_change(const PbftViewChangePtr& change) {
    if (!change || !replicas().contains(change->signature.signer)) return;
    if (changes_.contains({change->signature.signer, change->view}) ||
        !court().binds(*change, change->signature.signer))
      return;

    changes_.emplace(std::pair(change->signature.signer, change->view), change);
    for (const PbftPreparedPtr& prepared : change->prepared)
      for (const AgentId replica : replicas())
        if (prepared) note(replica, *prepared, prepared);
  }

  Statements statements_;
  /// The commits of each signer and slot, by view.
  std::map<std::pair<AgentId, std::uint64_t>, std::map<std::uint64_t, RecordPtr>> commits_;
  /// The view change of each signer and view.
  std::map<std::pair<AgentId, std::uint64_t>, PbftViewChangePtr> changes_;
};

const bool pbft_forensics_declared =
    declare_forensics("pbft", [](Court& court, AgentRange replicas) -> std::unique_ptr<Investigation> {
      return std::make_unique<PbftInvestigation>(court, replicas);
    });

}  // namespace
}  // namespace conclave
