#include "protocols/consensus/pbft/certificates.hpp"

#include <algorithm>

#include "core/quorum.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

namespace {

/// The signer's group as a third party sees it, who takes it to bear as many Byzantine replicas as it can.
PbftGroup group_of(AgentId signer, Court& court) {
  const Group& group = court.roster().group_of(signer);
  const std::uint32_t n = group.agents.count;
  return {group.agents, byzantine_quorum(n, most_faulty(n)), first_leader_rank(court.estimate(), group)};
}

const bool enacted = Law::add<PbftProposal>() && Law::add<PbftPrePrepare>() && Law::add<PbftPrepare>() &&
                     Law::add<PbftCommit>() && Law::add<PbftCheckpoint>() && Law::add<PbftViewChange>() &&
                     Law::add<PbftNewView>() && Law::add<PbftShortNewView>() && Law::add<PbftPrepared>() &&
                     Law::add<PbftNewViewEvidence>();

bool may_justify(const PbftViewChange& change, std::uint64_t view, const PbftGroup& group, Crypto& crypto) {
  return change.view == view && group.replicas.contains(change.signature.signer) &&
         crypto.verify(change, change.signature.signer) && valid(change, group, crypto);
}

}  // namespace

bool valid(const PbftStable& stable, const PbftGroup& group, Crypto& crypto) {
  const PbftCheckpoint statement{.sequence = stable.sequence, .digest = stable.digest};
  return stable.proof.count() >= group.quorum && crypto.verify(stable, statement, group.replicas, stable.proof);
}

bool valid(const PbftPrepared& prepared, const PbftGroup& group, Crypto& crypto) {
  if (!prepared.proposal) return false;
  const PbftProposal& proposal = *prepared.proposal;
  const AgentId primary = group.primary(proposal.view);
  const std::uint32_t rank = group.replicas.rank(primary);
  const std::vector<std::uint64_t>& voters = prepared.prepares.voters;
  if (rank / 64 >= voters.size() || voters[rank / 64] >> (rank % 64) & 1) return false;  // it proposed, once is enough
  const PbftPrepare statement{.view = proposal.view, .sequence = proposal.sequence, .digest = proposal.digest};
  return prepared.prepares.count() + 1 >= group.quorum && crypto.verify(proposal, primary) &&
         crypto.verify(prepared, statement, group.replicas, prepared.prepares);
}

bool valid(const PbftViewChange& change, const PbftGroup& group, Crypto& crypto) {
  if (change.stable && !valid(*change.stable, group, crypto)) return false;
  std::uint64_t last = change.stable_sequence();
  for (const PbftPreparedPtr& prepared : change.prepared) {
    if (!prepared || !valid(*prepared, group, crypto)) return false;
    const PbftProposal& proposal = *prepared->proposal;
    if (proposal.sequence <= last || proposal.view >= change.view) return false;
    last = proposal.sequence;
  }
  return true;
}

bool valid(const PbftNewView& news, const PbftGroup& group, Crypto& crypto) {
  VoteSet voters;
  for (const PbftViewChangePtr& change : news.view_changes) {
    if (!change || !may_justify(*change, news.view, group, crypto)) return false;
    voters.add(group.replicas.rank(change->signature.signer), group.replicas.count);
  }
  return voters.count() >= group.quorum && proposes_as_obliged(news, group, crypto);
}

bool well_formed(const PbftShortNewView& news, const PbftGroup& group) {
  const std::vector<PbftViewChangeName>& names = news.view_changes;
  for (std::size_t i = 0; i < names.size(); i++)
    if (!group.replicas.contains(names[i].signer) || (i > 0 && names[i].signer <= names[i - 1].signer)) return false;
  return names.size() >= group.quorum;
}

bool has_signed_proposals(const PbftShortNewView& news, const PbftGroup& group, Crypto& crypto) {
  return std::ranges::all_of(news.proposals, [&](const PbftProposalPtr& proposal) {
    return proposal && proposal->view == news.view && crypto.verify(*proposal, group.primary(news.view));
  });
}

bool proposes_as_obliged(const PbftNewView& news, const PbftGroup& group, Crypto& crypto) {
  const PbftObligation obliged = obligation(news.view_changes);
  if (news.proposals.size() != obliged.digests.size()) return false;
  for (std::size_t i = 0; i < obliged.digests.size(); i++) {
    const PbftProposalPtr& proposal = news.proposals[i];
    if (!proposal || proposal->view != news.view || proposal->sequence != obliged.first() + i) return false;
    if (proposal->digest != obliged.digests[i] || !crypto.verify(*proposal, group.primary(news.view))) return false;
  }
  return true;
}

PbftObligation obligation(const std::vector<PbftViewChangePtr>& changes) {
  PbftObligation obliged;
  for (const PbftViewChangePtr& change : changes)
    if (change->stable_sequence() >= obliged.first()) obliged.stable = change->stable;
  std::map<std::uint64_t, const PbftProposal*> latest;  // of the prepared ones, for each slot
  for (const PbftViewChangePtr& change : changes) {
    for (const PbftPreparedPtr& prepared : change->prepared) {
      const PbftProposal*& best = latest[prepared->proposal->sequence];
      if (!best || prepared->proposal->view > best->view) best = prepared->proposal.get();
    }
  }
  if (latest.empty()) return obliged;
  for (std::uint64_t sequence = obliged.first(); sequence <= latest.rbegin()->first; sequence++) {
    const auto prepared = latest.find(sequence);
    obliged.digests.push_back(prepared == latest.end() ? null_batch()->digest() : prepared->second->digest);
  }
  return obliged;
}

const BatchPtr& null_batch() {
  static const BatchPtr empty = share(Batch());
  return empty;
}

/// It has proposed, or stands among those who have prepared.
bool PbftPrepared::signed_by(AgentId signer, Court& court) const {
  const PbftGroup group = group_of(signer, court);
  if (!valid(*this, group, court.crypto())) return false;
  const std::uint32_t rank = group.replicas.rank(signer);
  return signer == group.primary(proposal->view) || (prepares.voters[rank / 64] >> (rank % 64) & 1);
}

// What no honest replica signs.

bool PbftProposal::forbidden(AgentId signer, Court& court) const {
  return sequence == 0 || signer != group_of(signer, court).primary(view);
}

bool PbftPrePrepare::signed_by(AgentId signer, Court& court) const {
  return proposal && batch && batch->complete() && batch->digest() == proposal->digest &&
         court.crypto().verify(*proposal, signer);
}

bool PbftPrePrepare::forbidden(AgentId, Court& court) const {
  return std::any_of(batch->requests.begin(), batch->requests.end(), [&](const ClientRequestPtr& request) {
    return !court.crypto().verify(*request, request->client);
  });
}

bool PbftViewChange::forbidden(AgentId signer, Court& court) const {
  return !valid(*this, group_of(signer, court), court.crypto());
}

/// Who has sent a commit was prepared, and says so in every later view until the slot is stable.
bool PbftViewChange::denies(const Record& earlier) const {
  const auto* commit = earlier.as<PbftCommit>();
  if (!commit || commit->view >= view || commit->sequence <= stable_sequence()) return false;
  return std::none_of(prepared.begin(), prepared.end(), [&](const PbftPreparedPtr& each) {
    return each && each->proposal && each->proposal->sequence == commit->sequence &&
           each->proposal->view >= commit->view;
  });
}

bool PbftNewView::forbidden(AgentId signer, Court& court) const {
  const PbftGroup group = group_of(signer, court);
  return signer != group.primary(view) || !valid(*this, group, court.crypto());
}

bool PbftShortNewView::forbidden(AgentId signer, Court& court) const {
  const PbftGroup group = group_of(signer, court);
  return signer != group.primary(view) || !well_formed(*this, group) ||
         !has_signed_proposals(*this, group, court.crypto());
}

/// Each view change must be one that the NEW-VIEW names, in the same order, or an accuser could add an invalid one.
bool PbftNewViewEvidence::signed_by(AgentId signer, Court& court) const {
  if (!news || !court.crypto().verify(*news, signer)) return false;

  auto name = news->view_changes.begin();
  for (const PbftViewChangePtr& change : view_changes) {
    if (!change) return false;
    name = std::ranges::find(name, news->view_changes.end(), change->digest(), &PbftViewChangeName::digest);
    if (name == news->view_changes.end()) return false;
    ++name;
  }
  return true;
}

bool PbftNewViewEvidence::forbidden(AgentId signer, Court& court) const {
  const PbftGroup group = group_of(signer, court);
  for (const PbftViewChangePtr& change : view_changes)
    if (!may_justify(*change, news->view, group, court.crypto())) return true;

  const PbftNewView whole{.view = news->view, .view_changes = view_changes, .proposals = news->proposals};
  return view_changes.size() == news->view_changes.size() && !proposes_as_obliged(whole, group, court.crypto());
}

}  // namespace conclave
