// A replica's checkpoints, the votes for them, and the watermarks that follow from the last stable one.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "protocols/consensus/pbft/log.hpp"
#include "protocols/consensus/pbft/messages.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

class PbftCheckpoints {
 public:
  using Votes = std::map<std::uint64_t, Ballots<PbftCheckpoint>>;

  PbftCheckpoints(std::uint32_t interval, std::uint32_t window) : window_(window), interval_(interval) {}

  std::uint32_t window() const { return window_; }
  std::uint64_t low() const { return stable_ ? stable_->sequence : 0; }
  std::uint64_t high() const { return low() + window_; }
  bool in_window(std::uint64_t sequence) const { return sequence > low() && sequence <= high(); }
  bool is_due(std::uint64_t sequence) const { return sequence % interval_ == 0; }

  /// The proof of the low watermark; null at the start.
  const PbftStablePtr& stable() const { return stable_; }
  /// Requires stable().
  const ServiceStatePtr& stable_state() const { return states_.at(low()); }
  bool has_state(std::uint64_t sequence) const { return states_.contains(sequence); }
  void keep_state(std::uint64_t sequence, ServiceStatePtr state) { states_[sequence] = std::move(state); }

  /// The votes for checkpoints above the low watermark, by sequence number.
  const Votes& votes() const { return votes_; }
  Ballots<PbftCheckpoint>& votes_for(std::uint64_t sequence) { return votes_[sequence]; }

  /// Raises the low watermark. Requires the state of the checkpoint.
  void advance(const PbftStablePtr& stable, std::uint64_t executed) {
    stable_ = stable;
    if (target_ && target_->sequence <= executed) target_.reset();
    votes_.erase(votes_.begin(), votes_.upper_bound(stable->sequence));
    states_.erase(states_.begin(), states_.lower_bound(stable->sequence));
  }

  /// The latest stable checkpoint that others have reached and this replica has not, or nullptr.
  const PbftStablePtr& target() const { return target_; }
  void aim_at(const PbftStablePtr& stable) {
    if (!target_ || target_->sequence < stable->sequence) target_ = stable;
  }
  /// True from a request for a state until another one is allowed.
  bool fetching() const { return fetching_; }
  void begin_fetch() { fetching_ = true; }
  void end_fetch() { fetching_ = false; }

 private:
  PbftStablePtr stable_;
  PbftStablePtr target_;
  std::uint32_t window_;
  std::uint32_t interval_;
  bool fetching_ = false;
  Votes votes_;
  /// This replica's state at each checkpoint from the low watermark on.
  std::map<std::uint64_t, ServiceStatePtr> states_;
};

}  // namespace conclave
