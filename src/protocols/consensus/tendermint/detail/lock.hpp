// The state that a Tendermint replica carries from one round of a height into the next: the paper's lockedValue,
// lockedRound, validValue and validRound. The lock keeps the protocol safe, and the valid value keeps it live.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "core/assert.hpp"
#include "core/digest.hpp"
#include "protocols/consensus/tendermint/messages.hpp"

namespace conclave {

/// Guarantees that each of the two values is set together with its round. A height begins with a new instance.
class TendermintLock {
 public:
  /// Lines 23 and 29: true if the replica may prevote for this value. `polka_round` is the round of a polka for the
  /// value that the proposal names and the replica has seen.
  bool allows(const Digest& value, std::optional<std::uint32_t> polka_round) const {
    return !locked_ || locked_->value == value || (polka_round && locked_->round <= *polka_round);
  }
  bool is_locked_on(const Digest& value, std::uint32_t round) const {
    return locked_ && locked_->value == value && locked_->round == round;
  }
  /// Lines 38 and 39: the replica precommits this value in this round, or has done so before a restart.
  void lock(const Digest& value, std::uint32_t round) { locked_ = Locked{value, round}; }

  /// The value of the latest polka, which the replica must propose if it has one. It is null before the first polka.
  const TendermintValuePtr& valid_value() const { return valid_value_; }
  std::optional<std::uint32_t> valid_round() const { return valid_round_; }
  /// Lines 42 and 43: a quorum has prevoted for this value in this round.
  void note_polka(TendermintValuePtr value, std::uint32_t round) {
    CONCLAVE_ASSERT(value != nullptr);
    valid_value_ = std::move(value);
    valid_round_ = round;
  }

 private:
  struct Locked {
    Digest value;
    std::uint32_t round = 0;
  };

  std::optional<Locked> locked_;
  TendermintValuePtr valid_value_;
  std::optional<std::uint32_t> valid_round_;
};

}  // namespace conclave
