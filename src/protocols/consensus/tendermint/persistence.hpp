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
  TendermintProposalPtr own_proposal;  ///< exactly one of these two is set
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

/// Which messages of the current height have been written.
struct TendermintStoredMessages {
  std::map<std::uint32_t, std::array<std::size_t, 2>> votes;  ///< by round and phase: how many, in order of arrival
  std::set<std::pair<std::uint32_t, Digest>> proposals;       ///< by round and value
};

}  // namespace conclave
