// The evidence that proves a replica of Simplex guilty.
//
// Suppose that b is finalized in view v, and so is a block that conflicts with b, in v or later. The branch of that
// block either has another notarized block in v, or skips v with a nullification. So two quorums contradict each other
// in v. Every replica in both has notarized two blocks, or has sent both finalize(v) and nullify(v). Two of its own
// signatures prove that, so unlike in Tendermint no case stays unproven.

#include "words/consensus/forensics.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/quorum.hpp"
#include "protocols/consensus/simplex/messages.hpp"

namespace conclave {

/// True for a malformed block, or one with a request that its client has not signed.
bool SimplexBlock::forbidden(AgentId signer, Court& court) const {
  if (!well_formed()) return true;
  const AgentRange group = court.roster().group_of(signer).agents;
  return std::ranges::any_of(batch->requests, [&](const ClientRequestPtr& request) {
    return group.contains(request->client) || !court.crypto().verify(*request, request->client);
  });
}

namespace {

class SimplexInvestigation final : public Investigation {
 public:
  using Investigation::Investigation;

  void read(const RecordPtr& message) override {
    dispatch<SimplexNotarize, SimplexFinalize, SimplexNullify>(
        *message, [&](const auto& vote) { note(vote.signature.signer, vote.pledge(), message); });
    read_certificates({message});

    dispatch<SimplexProposal, SimplexStatus, SimplexCertificates, SimplexBlocks>(
        *message, Overload{
                      [&](const SimplexProposal& proposal) {
                        read_block(proposal.block);
                        read_certificates(proposal.certificates);
                      },
                      [&](const SimplexBlocks& answer) {
                        for (const SimplexBlockPtr& block : answer.blocks) read_block(block);
                      },
                      [&](const auto& other) { read_certificates(other.certificates); },
                  });
  }

  /// Any later dispute begins in the view of this block or after it. A pledge's sequence is its view.
  void settle(std::uint64_t height, const Digest& digest) override {
    const auto block = views_.find({height, digest});
    if (block == views_.end()) return;
    statements_.forget_up_to(block->second - 1);
    noted_.erase(noted_.begin(), noted_.lower_bound({{.view = block->second}, SimplexPhase::notarize}));
    views_.erase(views_.begin(), views_.lower_bound({height + 1, Digest{}}));
  }

  std::vector<Accused> accusations() override {
    std::map<AgentId, Accused> accused;
    statements_.accuse(accused);
    return in_order(accused);
  }

 private:
  bool note(AgentId signer, const Pledge& pledge, const RecordPtr& evidence) {
    if (!replicas().contains(signer) || !court().binds(*evidence, signer)) return false;
    statements_.note(signer, pledge, evidence);
    return true;
  }

  void read_block(const SimplexBlockPtr& block) {
    if (!block || !block->well_formed()) return;
    note(block->signature.signer, block->pledge(), block);
    views_.try_emplace({block->height, block->name().digest}, block->view);
  }

  /// Every replica forwards a certificate of its own, and most of their voters are the same.
  void read_certificates(const std::vector<RecordPtr>& records) {
    for (const RecordPtr& record : records) {
      if (!record) continue;
      dispatch<SimplexNotarization, SimplexFinalization, SimplexNullification>(
          *record, [&]<SimplexPhase Phase>(const SimplexCertificate<Phase>& certificate) {
            if (certificate.block.view <= statements_.forgotten()) return;
            VoteSet& noted = noted_[{certificate.block, Phase}];
            const Pledge pledge = certificate.pledge();
            for (std::uint32_t rank = 0; rank < replicas().count; rank++)
              if (certificate.names_voter(rank) && !noted.contains(rank) && note(replicas()[rank], pledge, record))
                noted.add(rank, replicas().count);
          });
    }
  }

  Statements statements_;
  std::map<std::pair<SimplexBlockName, SimplexPhase>, VoteSet> noted_;  ///< the voters of certificates
  std::map<std::pair<std::uint64_t, Digest>, std::uint64_t> views_;     ///< the views of blocks, by height and digest
};

const bool simplex_laws = Law::add<SimplexBlock>() && Law::add<SimplexNotarize>() && Law::add<SimplexFinalize>() &&
                          Law::add<SimplexNullify>() && Law::add<SimplexNotarization>() &&
                          Law::add<SimplexFinalization>() && Law::add<SimplexNullification>();

const bool registered =
    declare_forensics("simplex", [](Court& court, AgentRange replicas) -> std::unique_ptr<Investigation> {
      return std::make_unique<SimplexInvestigation>(court, replicas);
    });

}  // namespace
}  // namespace conclave
