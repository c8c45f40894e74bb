// Gossip of Tendermint: what a replica has heard of a height, told in short, and what another one lacks of it.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/ids.hpp"
#include "protocols/consensus/tendermint/messages.hpp"
#include "protocols/consensus/tendermint/round.hpp"

namespace conclave {

/// Votes in one answer; the rest next time.
inline constexpr std::size_t kGossipMax = 4096;

/// What the rounds of a height hold.
inline std::vector<TendermintHeld> held_of(const TendermintRounds& rounds) {
  std::vector<TendermintHeld> all;
  all.reserve(rounds.size());
  for (const auto& [number, round] : rounds) {
    TendermintHeld& held = all.emplace_back();
    held.round = number;
    held.votes.reserve(round.prevotes.ballots().size() + round.precommits.ballots().size());
    for (const TendermintPhase phase : {TendermintPhase::prevote, TendermintPhase::precommit})
      for (const TendermintTally::Ballot& ballot : round.tally(phase).ballots())
        held.votes.push_back({.phase = phase, .value = ballot.value, .voters = ballot.voters.words()});
    for (const TendermintRound::Proposed& proposed : round.proposals) held.values.push_back(proposed.digest);
  }
  return all;
}

/// The number of votes in the tally that `known` does not list.
inline std::size_t count_unlisted(const TendermintTally& tally, TendermintPhase phase, const TendermintHeld& known) {
  std::size_t count = 0;
  for (const TendermintTally::Ballot& ballot : tally.ballots()) {
    const auto listed = std::find_if(known.votes.begin(), known.votes.end(), [&](const TendermintHeldVotes& votes) {
      return votes.phase == phase && votes.value == ballot.value;
    });
    const std::vector<std::uint64_t>& words = ballot.voters.words();
    const std::size_t listed_words = listed == known.votes.end() ? 0 : listed->voters.size();
    for (std::size_t i = 0; i < words.size(); i++)
      if (const std::uint64_t unlisted = i < listed_words ? words[i] & ~listed->voters[i] : words[i])
        count += static_cast<std::size_t>(std::popcount(unlisted));
  }
  return count;
}

/// What `rounds` have and one who holds `held` lacks. `group` is the replicas. A round that `held` lists out of
/// order counts as not listed.
inline TendermintGossip missing_of(const TendermintRounds& rounds, const std::vector<TendermintHeld>& held,
                                   AgentRange group) {
  TendermintGossip missing;
  const auto has = [&](const TendermintHeld& known, const TendermintVote& vote) {
    const std::uint32_t rank = group.rank(vote.signature.signer);
    for (const TendermintHeldVotes& votes : known.votes)
      if (votes.phase == vote.phase && votes.value == vote.value)
        return rank / 64 < votes.voters.size() && (votes.voters[rank / 64] >> (rank % 64) & 1) != 0;
    return false;
  };
  auto listed = held.begin();
  const TendermintHeld nothing;
  for (const auto& entry : rounds) {
    const TendermintRound& round = entry.second;
    while (listed != held.end() && listed->round < entry.first) ++listed;
    const TendermintHeld& known = listed != held.end() && listed->round == entry.first ? *listed : nothing;
    for (const TendermintRound::Proposed& proposed : round.proposals)
      if (std::find(known.values.begin(), known.values.end(), proposed.digest) == known.values.end())
        missing.proposals.push_back(proposed.proposal);
    for (const TendermintPhase phase : {TendermintPhase::prevote, TendermintPhase::precommit}) {
      const TendermintTally& tally = round.tally(phase);
      const std::size_t total = std::min(missing.votes.size() + count_unlisted(tally, phase, known), kGossipMax);
      if (missing.votes.size() == total) continue;
      tally.each_vote([&](const TendermintVotePtr& vote) {
        if (!has(known, *vote)) missing.votes.push_back(vote);
        return missing.votes.size() < total;
      });
    }
  }
  return missing;
}

}  // namespace conclave
