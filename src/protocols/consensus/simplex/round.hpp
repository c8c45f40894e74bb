// The messages that a replica of Simplex has received and sent in one view.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/stake.hpp"
#include "protocols/consensus/simplex/messages.hpp"

namespace conclave {

/// One phase of a view. Only the first vote of each replica counts. That suffices because certificates are forwarded.
template <SimplexPhase Phase>
class SimplexVoting {
 public:
  struct Candidate {
    SimplexBlockName block;
    WeightedVotes voters{};
    std::vector<SimplexVotePtr<Phase>> votes{};
  };

  SimplexVotePtr<Phase> own;
  SimplexCertificatePtr<Phase> certificate;

  /// The weight of all votes, whatever their block.
  std::uint64_t weight() const { return voters_.weight(); }
  bool has_voted(std::uint32_t rank) const { return voters_.contains(rank); }
  bool has_voted_for(std::uint32_t rank, const SimplexBlockName& block) const {
    const Candidate* candidate = find(block);
    return candidate && candidate->voters.contains(rank);
  }
  /// Returns the vote of this replica, or null if it has not voted.
  RecordPtr vote_of(std::uint32_t rank, AgentRange group) const {
    if (!has_voted(rank)) return nullptr;
    for (const Candidate& candidate : candidates_)
      for (const SimplexVotePtr<Phase>& vote : candidate.votes)
        if (vote->signature.signer == group[rank]) return vote;
    return nullptr;
  }

  /// Requires that the replica has not voted.
  const Candidate& add(std::uint32_t rank, const SimplexVotePtr<Phase>& vote, const Stake& stake) {
    const Candidate* known = find(vote->block);
    Candidate& candidate = known ? candidates_[static_cast<std::size_t>(known - candidates_.data())]
                                 : candidates_.emplace_back(Candidate{vote->block});
    voters_.add(rank, stake);
    candidate.voters.add(rank, stake);
    candidate.votes.push_back(vote);
    return candidate;
  }

 private:
  const Candidate* find(const SimplexBlockName& block) const {
    const auto found = std::ranges::find(candidates_, block, &Candidate::block);
    return found == candidates_.end() ? nullptr : &*found;
  }

  WeightedVotes voters_;
  std::vector<Candidate> candidates_;
};

struct SimplexRound {
  /// The leader's first proposal.
  SimplexProposalPtr proposal;
  /// The reason why the proposal gets no vote. It is empty if nothing is known against the proposal.
  std::string fault;
  /// True if the replica has reported `fault`.
  bool refused = false;
  /// True if the view has timed out, and no late message has lengthened the timeout for it yet.
  bool timed_out = false;
  SimplexVoting<SimplexPhase::notarize> notarize;
  SimplexVoting<SimplexPhase::finalize> finalize;
  SimplexVoting<SimplexPhase::nullify> nullify;

  template <SimplexPhase Phase, class Round>
  static auto& voting(Round& round) {
    if constexpr (Phase == SimplexPhase::notarize) {
      return round.notarize;
    } else if constexpr (Phase == SimplexPhase::finalize) {
      return round.finalize;
    } else {
      return round.nullify;
    }
  }

  /// The vote that this one contradicts: another of its phase, or the other one of finalize and nullify. Null if none.
  template <SimplexPhase Phase>
  RecordPtr contradicted(std::uint32_t rank, AgentRange group) const {
    if (RecordPtr first = voting<Phase>(*this).vote_of(rank, group)) return first;
    if (Phase == SimplexPhase::finalize) return nullify.vote_of(rank, group);
    if (Phase == SimplexPhase::nullify) return finalize.vote_of(rank, group);
    return nullptr;
  }
};

}  // namespace conclave
