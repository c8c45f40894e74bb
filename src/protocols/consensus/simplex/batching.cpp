// Vote batching (core/absorber.hpp). Only the vote that completes a quorum changes more than a count, and a forwarded
// certificate changes nothing at a replica that has one.
//
// A proposal carries four tallies: those of the books of its notarize and finalize votes, and one for all certificates
// of each of these phases. A replica enters its own vote in the book, so every vote in a book is authentic.

#include <algorithm>

#include "protocols/consensus/simplex/replica.hpp"

namespace conclave {

namespace {

/// The number of recent proposals whose votes are batched. Votes for earlier ones take single steps.
constexpr std::size_t kBatchedProposals = 4;

}  // namespace

void Simplex::open_books(const SimplexProposal& proposal) const {
  proposal.notarizes.open(proposal.block->name().digest, replicas_.count);
  proposal.finalizes.open(proposal.block->name().digest, replicas_.count);
}

void Simplex::remember_books(const SimplexProposalPtr& proposal) {
  if (!proposal->notarizes.get()) return;
  if (batched_.size() == kBatchedProposals) batched_.pop_back();
  batched_.insert(batched_.begin(), {.block = proposal->block->name(),
                                     .notarizes = proposal->notarizes.get()->tally(),
                                     .finalizes = proposal->finalizes.get()->tally(),
                                     .notarizations = proposal->notarization_tally.get(new_tally),
                                     .finalizations = proposal->finalization_tally.get(new_tally),
                                     .proposal = proposal});
}

void Simplex::enter_in_book(std::uint32_t rank, const RecordPtr& record) const {
  for (const Tallies& tallies : batched_) {
    const auto keep = [&](const auto* vote, const auto& book) {
      if (vote && vote->block == tallies.block) book->keep(rank, *vote, [&] { return shared_as(record, *vote); });
    };
    keep(record->as<SimplexNotarize>(), tallies.proposal->notarizes.get());
    keep(record->as<SimplexFinalize>(), tallies.proposal->finalizes.get());
  }
}

std::uint32_t Simplex::tally_of(const Message& message) const {
  if (!replicas_.contains(message.from)) return 0;

  const std::uint32_t rank = replicas_.rank(message.from);
  const Record& body = *message.body;
  for (const Tallies& tallies : batched_) {
    const auto in_book = [&](const auto* vote, const auto& book) { return vote && book->holds(rank, *vote); };
    const auto of_view = [&](const auto* each) { return each && each->block.view == tallies.block.view; };
    if (in_book(body.as<SimplexNotarize>(), tallies.proposal->notarizes.get())) return tallies.notarizes;
    if (in_book(body.as<SimplexFinalize>(), tallies.proposal->finalizes.get())) return tallies.finalizes;
    if (of_view(body.as<SimplexNotarization>())) return tallies.notarizations;
    if (of_view(body.as<SimplexFinalization>())) return tallies.finalizations;
  }
  return 0;
}

std::uint32_t Simplex::verifications(std::uint32_t tally) const {
  for (const Tallies& tallies : batched_) {
    if (tally == tallies.notarizes) return is_settled<SimplexPhase::notarize>(tallies.block.view) ? 0 : 1;
    if (tally == tallies.finalizes) return is_settled<SimplexPhase::finalize>(tallies.block.view) ? 0 : 1;
    if (tally == tallies.notarizations || tally == tallies.finalizations) break;
  }
  return 0;
}

std::size_t Simplex::absorb(std::span<const Ballot> run) {
  std::size_t taken = 0;
  while (taken < run.size() && absorb_one(run[taken])) absent_.on_message(run[taken++].from);
  return taken;
}

bool Simplex::absorb_one(Ballot ballot) {
  for (const Tallies& tallies : batched_) {
    const SimplexBlockName& block = tallies.block;
    if (ballot.tally == tallies.notarizes) return absorb_vote(block, tallies.proposal->notarizes, ballot.from);
    if (ballot.tally == tallies.finalizes) return absorb_vote(block, tallies.proposal->finalizes, ballot.from);
    if (ballot.tally == tallies.notarizations) return is_settled<SimplexPhase::notarize>(block.view);
    if (ballot.tally == tallies.finalizations) return is_settled<SimplexPhase::finalize>(block.view);
  }
  return false;
}

template <SimplexPhase Phase>
bool Simplex::absorb_vote(const SimplexBlockName& block, const BookOf<SimplexVote<Phase>>& book, AgentId from) {
  if (block.view <= finalized_.view) return true;
  SimplexRound& round = rounds_[block.view];
  SimplexVoting<Phase>& voting = SimplexRound::voting<Phase>(round);
  if (voting.certificate) return true;

  const std::uint32_t rank = replicas_.rank(from);
  if (voting.weight() + stake_.weight(rank) >= quorum_ || voting.has_voted(rank) || round.nullify.has_voted(rank))
    return false;
  voting.add(rank, book.get()->at(rank), stake_);
  return true;
}

}  // namespace conclave
