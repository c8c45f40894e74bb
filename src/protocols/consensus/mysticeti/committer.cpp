#include "protocols/consensus/mysticeti/committer.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// The rounds of a leader's block, of its votes and of its certificates.
constexpr std::uint64_t kWaveLength = 3;

}  // namespace

void MysticetiCommitter::Tally::add(std::size_t position, std::uint32_t author, const Stake& stake) {
  if (position >= blocks.size()) blocks.resize(std::max<std::size_t>(position + 1, stake.members()));
  blocks[position] = 1;
  authors.add(author, stake);
}

// Votes and certificates in a block.

/// The paper searches the history depth first. From the next round, that search can only end at a parent.
std::span<const MysticetiRef> MysticetiCommitter::votes_of(const MysticetiBlock& block, std::uint64_t slot) const {
  const std::span<const MysticetiRef> blocks_of_slot = block.previous_parents_by(schedule_.leader(slot));
  return blocks_of_slot.empty() ? blocks_of_slot : blocks_of_slot.first(1);
}

bool MysticetiCommitter::certifies(const MysticetiDag& dag, const MysticetiBlock& block,
                                   const Candidate& candidate) const {
  const Stake& stake = schedule_.stake();
  const std::uint64_t quorum = stake.quorum();
  if (candidate.votes.authors.weight() < quorum) return false;

  const auto index = block.parent_index();
  const MysticetiParentIndex::Round& parents = index->rounds.back();
  const auto has_vote_of = [&](std::uint32_t author) {
    if (!parents.authors.contains(author)) return false;
    const auto [first, last] = index->range_of(parents, author);
    for (std::size_t at = first; at < last; at++)
      if (candidate.votes.contains(dag.position(parents.number, *index, at))) return true;
    return false;
  };

  // Most known votes are among the parents, so only the others are visited. An equivocator's parent may be no vote.
  std::uint64_t weight = candidate.votes.authors.weight();
  each_unskipped(candidate.votes.authors.voters(), parents.authors, dag.equivocators(), [&](std::uint32_t author) {
    if (!has_vote_of(author)) weight -= stake.weight(author);
  });
  return weight >= quorum;
}

std::optional<Digest> MysticetiCommitter::certified_by(const MysticetiDag& dag, const MysticetiBlock& block,
                                                       std::uint64_t slot) const {
  if (const auto found = slots_.find(slot); found != slots_.end())
    for (const Candidate& candidate : found->second.candidates)
      if (certifies(dag, block, candidate)) return candidate.block.digest;
  return std::nullopt;
}

std::uint64_t MysticetiCommitter::most_votes(std::uint64_t slot) const {
  std::uint64_t most = 0;
  if (const auto found = slots_.find(slot); found != slots_.end())
    for (const Candidate& candidate : found->second.candidates) most = std::max(most, candidate.votes.authors.weight());
  return most;
}

// Counting.

void MysticetiCommitter::count(const MysticetiDag& dag, const MysticetiBlock& block) {
  const std::size_t position = dag.position(block.ref());
  CONCLAVE_ASSERT(position < dag.round(block.round).size());

  bool decided = false;
  for (std::uint64_t back = 1; back < kWaveLength && back + dag.collected() < block.round; back++) {
    const std::uint64_t round = block.round - back;
    for (std::uint64_t slot = schedule_.first_slot(round); slot <= schedule_.last_slot(round); slot++) {
      if (back == 1) {
        count_vote(block, position, slot);
      } else {
        count_certificate(dag, block, position, slot);
      }
      decided = decide_directly(slot) || decided;
    }
  }

  // An anchor is a later slot, so the indirect rule goes from the latest slot backwards.
  if (!decided) return;
  for (auto slot = slots_.rbegin(); slot != slots_.rend() && slot->first >= next_slot_; ++slot)
    if (!slot->second.decision) decide_indirectly(dag, slot->first, slot->second);
}

void MysticetiCommitter::count_vote(const MysticetiBlock& block, std::size_t position, std::uint64_t number) {
  Slot& slot = slots_[number];
  const std::span<const MysticetiRef> votes = votes_of(block, number);
  if (votes.empty()) slot.abstainers.add(block.author, schedule_.stake());
  for (const MysticetiRef& voted : votes) {
    const auto known = std::ranges::find(slot.candidates, voted, &Candidate::block);
    Candidate& candidate = known == slot.candidates.end() ? slot.candidates.emplace_back(Candidate{voted}) : *known;
    candidate.votes.add(position, block.author, schedule_.stake());
  }
}

void MysticetiCommitter::count_certificate(const MysticetiDag& dag, const MysticetiBlock& block, std::size_t position,
                                           std::uint64_t number) {
  if (number < next_slot_) return;
  for (Candidate& candidate : slots_[number].candidates)
    if (certifies(dag, block, candidate)) candidate.certificates.add(position, block.author, schedule_.stake());
}

// Deciding.

/// True if the slot has been decided by this call.
bool MysticetiCommitter::decide_directly(std::uint64_t number) {
  if (number < next_slot_) return false;
  Slot& slot = slots_[number];
  if (slot.decision) return false;
  const Stake& stake = schedule_.stake();
  if (slot.abstainers.weight() >= stake.quorum()) slot.decision = {number, std::nullopt, true};
  for (const Candidate& candidate : slot.candidates)
    if (candidate.certificates.authors.weight() >= stake.quorum())
      slot.decision = {number, candidate.block, true, candidate.certificates.authors.voters()};
  return slot.decision.has_value();
}

/// Returns the block of the slot's anchor, or nullptr unless the anchor is committed.
const MysticetiRef* MysticetiCommitter::anchor_of(std::uint64_t number) const {
  for (std::uint64_t later = schedule_.first_slot(schedule_.round_of(number) + kWaveLength);; later++) {
    const auto slot = slots_.find(later);
    if (slot == slots_.end() || !slot->second.decision) return nullptr;
    if (slot->second.decision->leader) return &*slot->second.decision->leader;
  }
}

void MysticetiCommitter::decide_indirectly(const MysticetiDag& dag, std::uint64_t number, Slot& slot) {
  const MysticetiRef* anchor = anchor_of(number);
  if (!anchor) return;
  CONCLAVE_ASSERT(!slot.decision && dag.find(*anchor));

  slot.decision = {number, std::nullopt, false};
  const std::uint64_t certifying_round = schedule_.round_of(number) + kWaveLength - 1;
  for (const std::size_t position : dag.ancestors_in(certifying_round, *dag.find(*anchor)->block))
    for (const Candidate& candidate : slot.candidates)
      if (candidate.certificates.contains(position)) slot.decision->leader = candidate.block;
}

std::optional<MysticetiCommitter::Decision> MysticetiCommitter::take_decision() {
  const auto slot = slots_.find(next_slot_);
  if (slot == slots_.end() || !slot->second.decision) return std::nullopt;
  next_slot_++;
  return slot->second.decision;
}

void MysticetiCommitter::collect(std::uint64_t round) {
  slots_.erase(slots_.begin(), slots_.upper_bound(schedule_.last_slot(round)));
}

}  // namespace conclave
