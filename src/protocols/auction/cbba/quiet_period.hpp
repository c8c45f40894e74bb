// Decides when the table of a static CBBA agent has been unchanged for so long that no update can be under way. It
// counts the agent's rounds, and learns from the tables how many of them one hop takes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "protocols/auction/cbba/bundle_consensus.hpp"
#include "protocols/auction/cbba/options.hpp"

namespace conclave {

class QuietPeriod {
 public:
  QuietPeriod(const CbbaRules& rules, std::uint32_t diameter)
      : round_length_(rules.round), given_(rules.quiet.has_value()), hops_(rules.quiet.value_or(2 * diameter + 2)) {}

  std::uint32_t hops() const { return hops_; }
  std::uint64_t round() const { return round_; }
  void next_round() { round_++; }
  /// The last round was extended by this time, until its table had left.
  void set_overrun(Duration overrun) { overrun_ = overrun; }
  void note_delay(Duration of_table) {
    slowest_ = std::max(slowest_, std::min(of_table, round_time() * kSilentRoundsMost));
  }

  /// Begins the period again if the table differs from that of the last call.
  void note_table(const BundleBeliefs& beliefs, Time now) {
    if (beliefs.bids == last_bids_ && !has_other_winners(beliefs)) return;
    restart(now);
    last_bids_ = beliefs.bids;
    last_winners_ = beliefs.winners;
  }
  bool has_other_winners(const BundleBeliefs& beliefs) const { return beliefs.winners != last_winners_; }
  void restart(Time now) {
    changed_in_ = round_;
    changed_at_ = now;
  }

  bool has_just_begun() const { return changed_in_ == round_; }
  bool is_over() const { return round_ - changed_in_ >= hops_ * rounds_of_a_table(); }
  Time middle() const { return changed_at_ + repeated(round_length_, hops_ * rounds_of_a_table() / 2); }
  /// Returns the number of rounds that pass until a table has arrived.
  std::uint64_t rounds_of_a_table() const {
    return given_ || slowest_ <= round_time()
               ? 1
               : static_cast<std::uint64_t>((slowest_ + round_time() - Duration(1)) / round_time());
  }
  /// Counts the rounds of the paper, which last as long as a table travels. News is seen at the beginning of the next
  /// round.
  std::uint64_t rounds_until_last_change() const {
    return (std::max<std::uint64_t>(changed_in_, 1) - 1 + rounds_of_a_table() - 1) / rounds_of_a_table();
  }

 private:
  Duration round_time() const { return round_length_ + overrun_; }

  Duration round_length_;
  bool given_;
  std::uint32_t hops_;
  /// The longest time that a table has taken to arrive, up to kSilentRoundsMost rounds.
  Duration slowest_{};
  Duration overrun_{};
  std::uint64_t round_ = 1;
  std::uint64_t changed_in_ = 0;
  Time changed_at_;
  std::vector<Millionths> last_bids_;
  std::vector<AgentId> last_winners_;
};

}  // namespace conclave
