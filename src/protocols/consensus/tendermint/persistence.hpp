// The records that a Tendermint replica writes to its disk, besides decisions and snapshots. See persistence.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/consensus/tendermint/messages.hpp"

namespace conclave {

/// One statement of the replica, and the messages of its height that have arrived since the previous one.
struct TendermintStoredStep : RecordOf<TendermintStoredStep> {
  static constexpr std::string_view kName = "tendermint_stored_step";
  std::vector<TendermintVotePtr> votes;
  std::vector<TendermintProposalPtr> proposals;
  /// Exactly one of `own_proposal` and `own_vote` is set.
  TendermintProposalPtr own_proposal;
  TendermintVotePtr own_vote;
  static void fields(auto& self, auto& field) {
    field("votes", self.votes);
    field("proposals", self.proposals);
    field("own_proposal", self.own_proposal);
    field("own_vote", self.own_vote);
  }
};

/// A decision for a value that an earlier step holds, as the proposal of the same round.
struct TendermintStoredDecision : RecordOf<TendermintStoredDecision> {
  static constexpr std::string_view kName = "tendermint_stored_decision";
  std::uint32_t round = 0;
  Digest value;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("value", self.value);
    field("proof", self.proof);
  }
};

/// The messages of the current height that have been written.
struct TendermintStoredMessages {
  /// The number of written votes, by round and phase. Votes are written in the order of their arrival.
  std::map<std::uint32_t, std::array<std::size_t, 2>> votes;
  /// The round and the value of each written proposal.
  std::set<std::pair<std::uint32_t, Digest>> proposals;
};

}  // namespace conclave
