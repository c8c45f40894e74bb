// The search of a Simplex replica for a missing block, which asks one peer at a time. This type decides when the next
// peer may be asked. catch_up.cpp sends the fetches and sets the timer.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

/// Guarantees that only the peer that was asked last can refuse, and that refusals alone cause a bounded number of
/// fetches. After those, the replica waits for its timer.
class SimplexBlockFetch {
 public:
  /// The peers that are asked in a row without waiting, if each of them refuses.
  static constexpr std::uint32_t kRefusalsMax = 8;

  /// `peers` is the number of other replicas.
  explicit SimplexBlockFetch(std::uint32_t peers) : refusals_max_(std::min(kRefusalsMax, peers)) {}

  /// True while the fetch timer runs.
  bool running() const { return running_; }

  /// A block is missing, and no peer has been asked for it yet.
  void start() {
    CONCLAVE_ASSERT(!running_ && refusals_max_ > 0);
    running_ = true;
    asked_ = kNobody;
  }
  /// No block is missing any more, or a restart has lost the timer.
  void stop() { running_ = false; }

  void note_request(AgentId peer) { asked_ = peer; }
  /// A block or a snapshot has arrived, or the timer has expired. Earlier refusals no longer count.
  void forget_refusals() { refusals_ = 0; }
  /// A peer's answer has not helped. Returns true if the next peer may be asked without waiting for the timer.
  [[nodiscard]] bool note_refusal(AgentId peer) { return peer == asked_ && ++refusals_ < refusals_max_; }

 private:
  std::uint32_t refusals_max_;
  bool running_ = false;
  /// The peer that was asked last, or kNobody.
  AgentId asked_ = kNobody;
  std::uint32_t refusals_ = 0;
};

}  // namespace conclave
