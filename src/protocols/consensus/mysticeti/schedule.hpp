// The leader slots of Mysticeti. Each round has the same number of them, and they are numbered from 1 in the order in
// which they are output.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/stake.hpp"
#include "protocols/consensus/mysticeti/options.hpp"

namespace conclave {

class MysticetiSchedule {
 public:
  /// The authors' implementation has two leaders per round.
  MysticetiSchedule(const MysticetiOptions& options, Stake stake)
      : stake_(std::move(stake)),
        per_round_(options.leaders_per_round.value_or(std::min(2U, stake_.members()))),
        first_turn_(options.first_leader.value_or(1)) {}

  const Stake& stake() const { return stake_; }
  /// Rounds count from 1.
  std::uint64_t first_slot(std::uint64_t round) const { return (round - 1) * per_round_ + 1; }
  std::uint64_t last_slot(std::uint64_t round) const { return round * per_round_; }
  std::uint64_t round_of(std::uint64_t slot) const { return (slot - 1) / per_round_ + 1; }
  /// Without stake, slot i of round r, counted from i = 0, belongs to rank (`first_leader` + r - 1 + i) mod n.
  std::uint32_t leader(std::uint64_t slot) const {
    return stake_.leader(first_turn_ + (slot - 1) / per_round_ + (slot - 1) % per_round_);
  }
  /// The first slot of the round that this validator leads; 0 if there is none.
  std::uint64_t slot_led_by(std::uint32_t rank, std::uint64_t round) const {
    for (std::uint64_t slot = first_slot(round); slot <= last_slot(round); slot++)
      if (leader(slot) == rank) return slot;
    return 0;
  }

 private:
  Stake stake_;
  std::uint64_t per_round_;
  std::uint64_t first_turn_;
};

}  // namespace conclave
