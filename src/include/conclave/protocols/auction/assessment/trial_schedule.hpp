// When a bidder is on trial. A record changes only with contracts, so a bidder that joins late, or that has had an
// accident, could never win again. Once its record is old, it is therefore assessed like the best recent winner.
//
// The trial ends after a few contracts, or with the first that falls short. Each trial doubles the wait for the next,
// so a bidder that does not deserve them gets only a logarithmic number.
//
// A contract falls short if it is broken, or below its promised quality. A bound on `reliability` applies to the
// bidder's own record, also during a trial.
#pragma once

#include <cstdint>

namespace conclave {

/// Its clock, `fulfilled`, is the number of contracts that all bidders together have fulfilled.
class TrialSchedule {
 public:
  /// The first wait, and the longest trial, in contracts.
  static constexpr std::uint32_t kContracts = 10;

  bool is_on_trial(std::uint64_t fulfilled) const;
  /// The bidder has ended a contract. `fulfilled` does not count it yet.
  void note_contract(bool is_kept, std::uint64_t fulfilled);

 private:
  std::uint64_t latest_contract_ = 0;
  std::uint32_t trials_ = 0;
  std::uint32_t contracts_left_ = 0;  ///< This is 0 unless a trial has had its first contract and goes on.
};

}  // namespace conclave
