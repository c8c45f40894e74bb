// Distinguishes a view that a faulty primary stalls from one that loses messages. Every stalled replica sends a STATUS
// in each period. If those of nearly a quorum keep arriving, the links work, and frequent attempts cannot help.
// Otherwise each attempt may bring a missing vote, and a longer view must allow more of them.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/assert.hpp"
#include "core/quorum.hpp"

namespace conclave {

class PbftSharedStall {
 public:
  explicit PbftSharedStall(std::uint32_t replicas) : replicas_(replicas), expected_(std::max(1U, replicas * 2 / 3)) {}

  void on_status(std::uint32_t rank) {
    CONCLAVE_ASSERT(rank < replicas_);
    heard_.add(rank, replicas_);
  }
  /// Ends the period of one attempt without progress.
  void on_attempt() {
    if (futile_attempts_ > 0) {
      futile_attempts_++;
      return;
    }

    arrivals_ += heard_.count();
    heard_ = {};
    if (++periods_ < std::clamp(kSamplesWanted / expected_, kPeriodsLeast, kPeriodsMost)) return;

    if (10 * arrivals_ >= std::uint64_t{9} * expected_ * periods_) futile_attempts_ = 1;
    arrivals_ = periods_ = 0;
  }
  void on_progress() { *this = PbftSharedStall(replicas_); }

  /// The attempts since the links were found to work; 0 until then.
  std::uint64_t futile_attempts() const { return futile_attempts_; }

 private:
  /// A small group needs more periods, because all of its few messages can arrive by chance.
  static constexpr std::uint32_t kSamplesWanted = 200, kPeriodsLeast = 4, kPeriodsMost = 12;

  std::uint32_t replicas_;
  /// The number of other replicas in a quorum.
  std::uint32_t expected_;
  VoteSet heard_;
  std::uint32_t periods_ = 0;
  std::uint64_t arrivals_ = 0;
  std::uint64_t futile_attempts_ = 0;
};

}  // namespace conclave
