// Finds the culprits in the transcripts of honest replicas after chained HotStuff has committed two branches.
//
// If two blocks were certified in one view, the replicas that voted for both have equivocated. Otherwise there is a
// first certified block b* that does not descend from the earlier committed block b:
//
//   a <------- b <------- b' <------- b''    a voter for b'' has seen the certificate of b', so it is locked on b
//   ^
//   '----------------------------------- b*  extends a block before b, so a replica locked on b must not vote for it
//
// A header names the block that it certifies. So the votes for b'' and b*, with their headers, convict a replica that
// cast both.

#include "words/consensus/forensics.hpp"

#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "core/dispatch_to.hpp"
#include "protocols/consensus/hotstuff/messages.hpp"

namespace conclave {
namespace {

/// A vote, alone or in a certificate, with the headers of the block and of its parent, which the voter must have known.
struct HotStuffTestimony : RecordOf<HotStuffTestimony> {
  static constexpr std::string_view kName = "hotstuff_testimony";
  RecordPtr vote;
  std::shared_ptr<const HotStuffHeader> block;
  std::shared_ptr<const HotStuffHeader> parent;  ///< null for the genesis block
  static void fields(auto& self, auto& field) {
    field("vote", self.vote);
    field("block", self.block);
    field("parent", self.parent);
  }
  /// A lower bound on the view of the voter's locked block.
  std::uint64_t lock() const { return parent ? parent->justify_view : 0; }
  Pledge pledge() const { return {"hotstuff vote", block->view, 0, block->name().digest}; }
  bool signed_by(AgentId signer, Court& court) const {
    if (!vote || !block || (parent && parent->name() != block->parent)) return false;
    const auto* single = vote->as<HotStuffVote>();
    const auto* joint = vote->as<HotStuffCertificate>();
    const BlockName voted = single ? single->block : joint ? joint->block : BlockName{};
    return voted == block->name() && court.binds(*vote, signer);
  }
  /// True if this vote violates the lock that the earlier vote proves.
  bool denies(const Record& earlier) const {
    const auto* before = earlier.as<HotStuffTestimony>();
    return before && before->block->view < block->view && block->justify_view < before->lock();
  }
};
using HotStuffTestimonyPtr = std::shared_ptr<const HotStuffTestimony>;

const bool testimony_enacted = Law::add<HotStuffTestimony>();

class HotStuffInvestigation final : public Investigation {
 public:
  using Investigation::Investigation;

  void read(const RecordPtr& message) override {
    dispatch_to(
        *message, [&](const HotStuffVote& vote) { note(vote.signature.signer, vote, message); },
        [&](const HotStuffProposal& proposal) { read_block(proposal.block); },
        [&](const HotStuffShortProposal& proposal) {
          read_certificate(proposal.justify);
          if (proposal.justify) note_header(proposal.header());
        },
        [&](const HotStuffNewView& news) { read_certificate(news.high); },
        [&](const HotStuffBlocks& answer) {
          for (const HotStuffBlockPtr& block : answer.blocks) read_block(block);
        });
  }

  /// Discards the evidence from earlier views, because no fork can begin before this block any more.
  void settle(std::uint64_t slot, const Digest& digest) override {
    const auto header = headers_.find({slot, digest});
    if (header == headers_.end()) return;

    settled_ = header->second->view;
    votes_.erase(votes_.begin(), votes_.lower_bound({settled_, kFirst}));
    certified_.erase(certified_.begin(), certified_.lower_bound(settled_));
    std::erase_if(headers_, [this](const auto& each) { return each.second->view < settled_; });
  }

  std::vector<Accused> accusations() override {
    std::map<AgentId, Accused> accused = caught_;
    std::map<AgentId, HotStuffTestimonyPtr> locking;  // each voter's vote with the highest lock so far
    for (const auto& [place, vote] : votes_) {
      const AgentId voter = place.second;
      const HotStuffTestimonyPtr testimony = testimony_of(vote);
      if (!testimony) continue;

      HotStuffTestimonyPtr& binding = locking[voter];
      if (binding && testimony->denies(*binding))
        accused.try_emplace(
            voter, accusation_of(voter, Offence::inconsistent_attestation, testimony->pledge(), binding, testimony));
      if (!binding || testimony->lock() > binding->lock()) binding = testimony;
    }
    return in_order(accused);
  }

 private:
  static constexpr AgentId kFirst{0};
  struct Vote {
    BlockName block;
    RecordPtr evidence;  ///< the vote itself, or a certificate that holds it
  };

  /// Records a replica's vote from `statement`, which is a vote or a certificate. Returns false if it does not hold
  /// that vote.
  template <class Statement>
  bool note(AgentId voter, const Statement& statement, const RecordPtr& evidence) {
    if (statement.view < settled_ || !replicas().contains(voter) || !court().binds(statement, voter)) return false;
    const auto [first, fresh] = votes_.try_emplace(std::pair(statement.view, voter), Vote{statement.block, evidence});
    if (!fresh && first->second.block.digest != statement.block.digest)
      caught_.try_emplace(
          voter, accusation_of(voter, Offence::equivocation, statement.pledge(), first->second.evidence, evidence));
    return true;
  }

  void read_block(const HotStuffBlockPtr& block) {
    if (!block || !block->well_formed()) return;
    read_certificate(block->justify);
    note_header(block->header());
  }

  /// Records the votes in a certificate. The same certificate arrives many times, and is read once.
  void read_certificate(const HotStuffCertificatePtr& certificate) {
    if (!certificate || certificate->genesis() || certificate->view < settled_) return;
    std::set<BlockName>& certified = certified_[certificate->view];
    if (certified.contains(certificate->block)) return;
    for (const AgentId replica : replicas())
      if (note(replica, *certificate, certificate)) certified.insert(certificate->block);
  }

  void note_header(HotStuffHeader header) {
    if (header.view < settled_) return;
    const BlockName name = header.name();
    headers_.try_emplace(name, share(std::move(header)));
  }

  HotStuffTestimonyPtr testimony_of(const Vote& vote) const {
    const auto block = headers_.find(vote.block);
    if (block == headers_.end()) return nullptr;
    const auto parent = headers_.find(block->second->parent);
    return share(HotStuffTestimony{
        .vote = vote.evidence, .block = block->second, .parent = parent == headers_.end() ? nullptr : parent->second});
  }

  std::uint64_t settled_ = 0;                                ///< the view of the last block that all have decided
  std::map<std::pair<std::uint64_t, AgentId>, Vote> votes_;  ///< the first vote, by view and voter
  std::map<std::uint64_t, std::set<BlockName>> certified_;   ///< the blocks whose certificates were read, by view
  std::map<BlockName, std::shared_ptr<const HotStuffHeader>> headers_;
  std::map<AgentId, Accused> caught_;  ///< the replicas that voted twice in one view
};

const bool registered =
    declare_forensics("hotstuff", [](Court& court, AgentRange replicas) -> std::unique_ptr<Investigation> {
      return std::make_unique<HotStuffInvestigation>(court, replicas);
    });

}  // namespace
}  // namespace conclave
